import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LogChunk } from '../../../../shared/contract/task-output.ts';
import { FailureError, unwrapResult } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Role } from '../../../../shared/domain/member.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { findAttemptByKey, mayReadJob } from '../../../core/tasks/job.ts';
import { rangeBytesMax } from '../../../formats/job-requests.ts';
import type { RequestOf } from '../../../formats/request-type.ts';
import { requests } from '../../../formats/requests.ts';
import { isWholeOutput, type TailText } from '../../../formats/tails.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { OutputFiles } from '../../../ports/output-files.ts';
import type { ProcessRunner } from '../../../ports/process-runner.ts';
import { KeyedLimiter } from '../../common/concurrency.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import {
  attemptFolder,
  attemptFolderName,
  readDroppedOutput,
  readRemarks,
  type AttemptFolder,
} from '../../files/task-folders/attempt-folder.ts';
import { deletedBytes } from '../../files/task-folders/deleted-output.ts';
import type { TailStore } from '../../files/results/transport/tail-store.ts';
import { readLeftoverFiles, type DiscardedChanges } from '../../files/task-folders/leftover-files.ts';
import type { Replica } from '../../replica/replica.ts';
import type { Exchange } from '../../common/exchange.ts';
import { LongPolls, type OutputPoll } from './long-polls.ts';
import { toLogChunk, tailPiece, type LogEncoding, type OutputRange } from './output-chunks.ts';
import { consoleCodePage, decodeOutput } from '../../../windows/code-page.ts';

const waitMsMax = 20_000;
/** A quarter of the streams that a connection allows. Opening one too many fails, as if the worker were unreachable. */
const readsPerWorkerMax = 64;
/** Enough of stderr to contain the last lines of an error. */
const stderrTailBytes = 4_096;

/** The `order` file records the order in which a process wrote to stdout and stderr. The stored output of earlier releases may lack it. */
export type OutputFile = 'stdout' | 'stderr' | 'order';

export interface PieceRequest {
  readonly stream: OutputFile;
  readonly offset: number;
  readonly bytesMax: number;
  readonly waitMs: number;
  /** Stops waiting as soon as the other stream has bytes after this offset. */
  readonly otherOffset?: number | undefined;
  /** Backpressure: nothing after `offset` may be dropped before this reader has it, so the process blocks instead. */
  readonly hold: boolean;
}

export interface LogRequest extends PieceRequest {
  readonly stream: 'stdout' | 'stderr';
  readonly encoding: LogEncoding;
}

export interface OutputReaderOptions {
  readonly self: NodeId;
  readonly attemptsHome: string;
  readonly replica: Replica;
  readonly roleOf: (node: NodeId) => Role | null;
  /** When this machine last left this swarm; null if it never has. */
  readonly departedAt: number | null;
  readonly tails: TailStore;
  readonly outputFiles: OutputFiles;
  readonly runner: Pick<ProcessRunner, 'acknowledgeOutput'>;
  readonly rpc: PeerRpc;
  readonly logger: Logger;
}

/**
 * Reads task output by byte offset from the worker, and falls back to the locally retained tail if the worker is
 * unreachable or has deleted the output.
 */
export class OutputReader {
  readonly #options: OutputReaderOptions;
  readonly #remoteReads = new KeyedLimiter(readsPerWorkerMax);
  readonly #longPolls = new LongPolls();

  constructor(options: OutputReaderOptions) {
    this.#options = options;
    options.rpc.serve(requests.readOutput, (request, exchange) => this.#serve(request, exchange));
  }

  /** Reads one stream. The worker is not asked for short output that it has already sent here. */
  async read(key: AttemptKey, node: NodeId, request: LogRequest, signal: AbortSignal): Promise<LogChunk> {
    const whole = node === this.#options.self ? null : await this.#wholeTailOf(key, request.stream);
    if (whole !== null) return toLogChunk(tailPiece(whole, withinLimits(request)), request, 'tail');
    const { piece, source } = await this.readPieceOrTail(key, node, request, signal);
    return toLogChunk(piece, request, source);
  }

  /** Reads from the machine that ran the attempt, or else from the locally retained tail. */
  async readPieceOrTail(
    key: AttemptKey,
    node: NodeId,
    request: PieceRequest & Pick<LogRequest, 'stream'>,
    signal: AbortSignal,
  ): Promise<{ readonly piece: OutputRange; readonly source: LogChunk['source'] }> {
    const bounded = withinLimits(request);
    try {
      const piece = await this.readPiece(key, node, bounded, signal);
      // Attempts that ran on this machine have no retained tail.
      const mayBeInTail = piece.ended && piece.bytes.length === 0 && node !== this.#options.self;
      const tail = mayBeInTail ? ((await this.#tailOf(key))?.[bounded.stream] ?? null) : null;
      const lacksRemarks = tail?.remarks !== undefined && piece.remarks === undefined;
      return tail !== null && (tail.totalBytes > piece.totalBytes || lacksRemarks)
        ? { piece: tailPiece(tail, bounded), source: 'tail' }
        : { piece, source: 'worker' };
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      const tail = (await this.#tailOf(key))?.[bounded.stream] ?? null;
      if (tail !== null) return { piece: tailPiece(tail, bounded), source: 'tail' };
      // While the attempt runs, the worker may come back. Once it has ended, the output counts as lost.
      return { piece: emptyPieceAt(bounded.offset, this.#attempt(key)?.endedAt !== null), source: 'none' };
    }
  }

  /** The end of an attempt's stderr and Skein's remarks, from the locally retained tail if there is one. */
  async stderrTail(
    key: AttemptKey,
    node: NodeId,
    signal: AbortSignal,
  ): Promise<{ readonly text: string } & Pick<OutputRange, 'remarks'>> {
    const tail = (await this.#tailOf(key))?.stderr ?? null;
    if (tail !== null) {
      const bytes = Buffer.from(tail.base64, 'base64').subarray(-stderrTailBytes);
      return { text: decodeOutput(bytes, tail.codePage), remarks: tail.remarks };
    }
    const range = { stream: 'stderr', offset: 0, bytesMax: stderrTailBytes, waitMs: 0, hold: false } as const;
    const first = await this.readPiece(key, node, range, signal);
    const offset = first.totalBytes - stderrTailBytes;
    const end = offset <= 0 ? first : await this.readPiece(key, node, { ...range, offset }, signal);
    return { text: decodeOutput(Buffer.from(end.bytes), end.codePage), remarks: end.remarks };
  }

  /** The paths of files that an attempt of a local job created but no output pattern matched. */
  async uncollectedFiles(attempt: Pick<AttemptKey, 'job' | 'index' | 'attempt'>): Promise<DiscardedChanges> {
    const tail = await this.#options.tails.get(attempt);
    if (tail) return { left: tail.left, deleted: tail.deleted ?? [] };
    // Attempts that ran on this machine have no retained tail.
    return readLeftoverFiles(attemptFolder(this.#options.attemptsHome, attempt));
  }

  /** Reads from the machine that ran the attempt, or what it has passed on. Throws a FailureError if it cannot be reached. */
  readPiece(key: AttemptKey, node: NodeId, request: PieceRequest, signal: AbortSignal): Promise<OutputRange> {
    const isLocal = node === this.#options.self;
    const copy = isLocal ? null : this.#options.tails.wholeOutputOf(this.#storedKey(key));
    if (copy !== null && existsSync(copy.root)) return this.#readCopy(key, copy, request);
    const read = (waitMs: number, stop: AbortSignal): Promise<OutputRange> =>
      isLocal
        ? this.#readLocal(key, { ...request, waitMs })
        : this.#readRemote(key, node, { ...request, waitMs }, stop);
    // A permit must be released without anyone's help: a piece is buffered whole, however slowly its caller consumes
    // it, and a long poll takes no permit, since a silent task would hold it.
    const readSoon = (waitMs: number, stop: AbortSignal): Promise<OutputRange> =>
      isLocal ? read(waitMs, stop) : this.#remoteReads.run(node, () => read(waitMs, stop));
    if (request.waitMs === 0 || this.#hasEnded(key)) return readSoon(request.waitMs, signal);
    const { stream, offset, otherOffset, bytesMax, waitMs, hold } = request;
    const poll: OutputPoll = {
      key: [attemptFolderName(key), key.token, stream, offset, otherOffset, bytesMax, waitMs, hold].join(),
      worker: isLocal ? null : node,
      readLong: (stop) => read(waitMs, stop),
      readNow: (stop) => readSoon(0, stop),
      pause: (ms, stop) => this.#pauseWhileRunning(key, Math.min(ms, waitMs), stop),
    };
    return this.#longPolls.run(poll, signal);
  }

  async #pauseWhileRunning(key: AttemptKey, ms: number, signal: AbortSignal): Promise<void> {
    if (this.#hasEnded(key)) return;
    const ended = new AbortController();
    const unsubscribe = this.#options.replica.onJobEvent(() => {
      if (this.#hasEnded(key)) ended.abort();
    });
    await sleep(ms, null, { signal: AbortSignal.any([signal, ended.signal]) }).catch(() => null);
    unsubscribe();
  }

  async #readCopy(
    key: AttemptKey,
    copy: AttemptFolder,
    { stream, offset, bytesMax }: PieceRequest,
  ): Promise<OutputRange> {
    const read = await this.#options.outputFiles.read(pathOf(copy, stream), offset, bytesMax, 0);
    const isEmpty = !read.ok && read.failure.code === 'not-found';
    const piece = isEmpty ? emptyPieceAt(offset, true) : unwrapResult(read);
    const ended = piece.offset + piece.bytes.length >= piece.totalBytes;
    const droppedBytes = ended && stream !== 'order' ? (await readDroppedOutput(copy))[stream] : 0;
    const tail = await this.#tailOf(key);
    const remarks = ended && stream === 'stderr' ? tail?.stderr?.remarks : undefined;
    return { ...piece, ended, droppedBytes, codePage: tail?.stdout?.codePage, remarks };
  }

  async #readLocal(key: AttemptKey, request: PieceRequest): Promise<OutputRange> {
    const folder = attemptFolder(this.#options.attemptsHome, key);
    const range = await this.#readFile(key, folder, request);
    const remarks = range.ended && request.stream === 'stderr' ? await readRemarks(folder) : undefined;
    return remarks === undefined ? range : { ...range, remarks };
  }

  async #readFile(key: AttemptKey, folder: AttemptFolder, request: PieceRequest): Promise<OutputRange> {
    // Checked before reading the file, so that `ended` is never reported while bytes are still to be written.
    const endedBefore = this.#hasEnded(key);
    const stopWaiting = new AbortController();
    // Stop waiting when the attempt ends without writing anything more.
    const unsubscribe = this.#options.replica.onJobEvent(() => {
      if (this.#hasEnded(key)) stopWaiting.abort();
    });
    const path = pathOf(folder, request.stream);
    const { outputFiles, runner } = this.#options;
    if (request.hold && !endedBefore) runner.acknowledgeOutput(path, request.offset);
    const waitMs = endedBefore ? 0 : request.waitMs;
    if (waitMs > 0 && request.otherOffset !== undefined) {
      const other = pathOf(folder, request.stream === 'stdout' ? 'stderr' : 'stdout');
      void outputFiles.read(other, request.otherOffset, 1, waitMs, stopWaiting.signal).then(() => stopWaiting.abort());
    }
    const piece = await outputFiles
      .read(path, request.offset, request.bytesMax, waitMs, stopWaiting.signal)
      .finally(() => {
        unsubscribe();
        stopWaiting.abort();
      });

    if (!piece.ok) {
      if (endedBefore && this.#mayBeDeletedOnDeparture(key, folder)) throw new FailureError(piece.failure);
      // The file does not exist if the process wrote nothing, or if its output has since been deleted.
      const deleted =
        endedBefore && request.stream !== 'order'
          ? await deletedBytes(this.#options.attemptsHome, attemptFolderName(key), request.stream)
          : 0;
      return { ...emptyPieceAt(request.offset, endedBefore), droppedBytes: Math.max(0, deleted - request.offset) };
    }
    const { offset, bytes, totalBytes, nextOffset } = piece.value;
    const ended = endedBefore && nextOffset >= totalBytes;
    return {
      offset,
      bytes,
      totalBytes,
      ended,
      codePage: consoleCodePage(),
      droppedBytes: ended && request.stream !== 'order' ? (await readDroppedOutput(folder))[request.stream] : 0,
    };
  }

  #readRemote(key: AttemptKey, node: NodeId, request: PieceRequest, signal: AbortSignal): Promise<OutputRange> {
    return this.#options.rpc.exchange(
      requests.readOutput,
      node,
      { ...request, key, raw: true },
      signal,
      async (exchange) => {
        await exchange.closeWrite();
        const { bytes, dropped, ...range } = await exchange.read(requests.readOutput.response);
        return {
          ...range,
          droppedBytes: dropped,
          bytes: await exchange.buffer(bytes),
        };
      },
    );
  }

  /** Answers another machine's request for output. */
  async #serve({ key, ...request }: RequestOf<typeof requests.readOutput>, exchange: Exchange): Promise<null | void> {
    const job = this.#options.replica.state().tasks.job(key.job);
    if (job === null || !mayReadJob(job, exchange.peer, this.#options.roleOf(exchange.peer))) return null;
    const { bytes, droppedBytes: dropped, ...range } = await this.#readLocal(key, withinLimits(request));
    await exchange.send(requests.readOutput.response, { ...range, dropped, bytes: bytes.length });
    await exchange.write(bytes);
  }

  #attempt(key: AttemptKey): Attempt | null {
    const task = this.#options.replica.state().tasks.task(key.job, key.index);
    return findAttemptByKey(task, key) ?? null;
  }

  #tailOf(key: AttemptKey): ReturnType<TailStore['get']> {
    return this.#options.tails.get(this.#storedKey(key));
  }

  /** The retained tail of a stream, if the attempt has ended and the worker has nothing more. */
  async #wholeTailOf(key: AttemptKey, stream: LogRequest['stream']): Promise<TailText | null> {
    const tail = this.#hasEnded(key) ? await this.#tailOf(key) : null;
    return tail?.isCutOff === false && isWholeOutput(tail) ? tail[stream] : null;
  }

  /** A machine that has joined again cannot tell the output that it deleted on leaving from none. */
  #mayBeDeletedOnDeparture(key: AttemptKey, folder: AttemptFolder): boolean {
    const { departedAt } = this.#options;
    const assignedAt = this.#attempt(key)?.assignedAt ?? Infinity;
    return departedAt !== null && assignedAt < departedAt && !existsSync(folder.root);
  }

  #storedKey(key: AttemptKey): AttemptKey {
    return { ...key, attempt: this.#attempt(key)?.number ?? key.attempt };
  }

  #hasEnded(key: AttemptKey): boolean {
    const attempt = this.#attempt(key);
    return attempt === null || attempt.endedAt !== null;
  }
}

export function pathOf(folder: AttemptFolder, file: OutputFile): string {
  return file === 'order' ? `${folder.stdout}.order` : folder[file];
}

const emptyPieceAt = (offset: number, ended: boolean): OutputRange => ({
  offset,
  bytes: new Uint8Array(0),
  totalBytes: offset,
  ended,
  droppedBytes: 0,
});

const withinLimits = <Request extends PieceRequest>(request: Request): Request => ({
  ...request,
  bytesMax: Math.min(request.bytesMax, rangeBytesMax),
  waitMs: Math.min(Math.max(0, request.waitMs), waitMsMax),
});
