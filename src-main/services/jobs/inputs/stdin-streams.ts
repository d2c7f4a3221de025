import { join } from 'node:path';
import { FailureError, fallbackOnFailure, failureError } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { rangeBytesMax } from '../../../formats/job-requests.ts';
import type { RequestOf } from '../../../formats/request-type.ts';
import { requests } from '../../../formats/requests.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { OutputFiles } from '../../../ports/output-files.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import type { Exchange } from '../../common/exchange.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { Replica } from '../../replica/replica.ts';
import { StdinBuffer } from './stdin-buffer.ts';
import { removeFile } from '../../../os/single-files.ts';

/** How long one request waits for more input before it returns empty. */
const longPollMs = 10_000;

export interface StdinStreamsOptions {
  readonly self: NodeId;
  /** A folder per job, removed when the job is forgotten. */
  readonly tailsHome: string;
  readonly replica: Replica;
  readonly outputFiles: OutputFiles;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface StdinChunk {
  readonly bytes: Uint8Array;
  readonly ended: boolean;
  /** The client that supplied the input is gone, because the submitter restarted after the job was submitted. */
  readonly gone: boolean;
}

const emptyChunk: StdinChunk = { bytes: new Uint8Array(0), ended: false, gone: false };

/**
 * Streams standard input to running jobs. The input is stored on the submitter, and workers read it by byte offset, as
 * with output in the other direction.
 */
export class StdinStreams {
  readonly #options: StdinStreamsOptions;
  readonly #buffers = new Map<JobId, StdinBuffer>();

  constructor(options: StdinStreamsOptions) {
    this.#options = options;
    options.rpc.serve(requests.readInput, (request, exchange) => this.#serve(request, exchange));
  }

  /**
   * Yields requests for more input to the client that feeds a local job. The input ends when the client stops
   * listening.
   */
  async *wanted(job: JobId, signal: AbortSignal): AsyncGenerator<number> {
    const input = this.#bufferFor(job);
    if (input === null) throw failureError('not-found', msg('status.takesNoStdin', { job }));
    try {
      yield* input.wanted(signal);
    } finally {
      input.end();
      await this.#forgetEnded();
    }
  }

  /** Appends a chunk from the client that feeds a local job. */
  async feed(job: JobId, part: { readonly offset: number; readonly bytes: Uint8Array; readonly ended: boolean }) {
    const input = this.#bufferFor(job);
    // A job that has ended reads no more input.
    if (input === null) return;
    await input.add(part.offset, part.bytes);
    if (part.ended) input.end();
  }

  /**
   * Yields the whole standard input of an attempt on this machine, fetched from the submitter, until `signal` aborts.
   * Throws `not-found` if the feeding client is gone and unread input was lost with it.
   */
  async *of({ key, submitter }: AttemptWork, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    for (let offset = 0; !signal.aborted;) {
      const part = await this.#options.rpc.retry(requests.readInput, signal, () =>
        this.#fetch(key, submitter, offset, signal),
      );
      if (part === null) return;
      if (part.gone) throw failureError('not-found', msg('status.stdinClosed'));
      offset += part.bytes.length;
      if (part.bytes.length > 0) yield part.bytes;
      if (part.ended) return;
    }
  }

  async #fetch(key: AttemptKey, submitter: NodeId, offset: number, signal: AbortSignal): Promise<StdinChunk | null> {
    if (submitter === this.#options.self) return this.#read(key.job, offset, signal);
    const read = async (exchange: Exchange): Promise<StdinChunk> => {
      await exchange.closeWrite();
      const response = await exchange.read(requests.readInput.response);
      return { ...response, bytes: await exchange.buffer(response.bytes) };
    };
    return this.#options.rpc
      .exchange(requests.readInput, submitter, { key, offset }, signal, read)
      .catch(fallbackOnFailure(null));
  }

  /** Reads from a local job's buffer. Waits up to `longPollMs` for input to arrive. */
  async #read(job: JobId, offset: number, signal: AbortSignal): Promise<StdinChunk> {
    const input = this.#bufferFor(job);
    if (input === null) return { ...emptyChunk, ended: true };
    const timeout = new AbortController();
    const cancel = this.#options.clock.setTimer(longPollMs, () => timeout.abort());
    await input.waitForData(offset, AbortSignal.any([signal, timeout.signal]));
    cancel();
    const { ended, bytes, hasHadSource } = input;
    if (offset >= bytes) return { ...emptyChunk, ended, gone: !hasHadSource && timeout.signal.aborted };
    const piece = await this.#options.outputFiles.read(input.path, offset, Math.min(rangeBytesMax, bytes - offset), 0);
    if (!piece.ok) throw new FailureError(piece.failure);
    return { ...emptyChunk, bytes: piece.value.bytes, ended: ended && piece.value.nextOffset >= bytes };
  }

  /** Answers a worker's request for input, but only if the log shows that the attempt runs on that worker. */
  async #serve({ key, offset }: RequestOf<typeof requests.readInput>, exchange: Exchange): Promise<null | void> {
    const { replica } = this.#options;
    // The worker is often slightly ahead in the log; it will retry.
    const task = replica.hasReached(key) ? replica.state().tasks.task(key.job, key.index) : null;
    const attempt = task?.attempts.find(({ token }) => token === key.token);
    if (attempt?.node !== exchange.peer) return null;
    const part = await this.#read(key.job, offset, new AbortController().signal);
    await exchange.send(requests.readInput.response, { ...part, bytes: part.bytes.length });
    await exchange.write(part.bytes);
  }

  /** Null if the job has ended or was submitted by another machine. */
  #bufferFor(job: JobId): StdinBuffer | null {
    const record = this.#options.replica.state().tasks.job(job);
    if (record === null || record.submitter !== this.#options.self || record.endedAt !== null) return null;
    const existing = this.#buffers.get(job);
    if (existing !== undefined) return existing;
    const input = new StdinBuffer(join(this.#options.tailsHome, String(job), 'stdin'));
    this.#buffers.set(job, input);
    return input;
  }

  async #forgetEnded(): Promise<void> {
    const { tasks } = this.#options.replica.state();
    for (const [job, input] of this.#buffers) {
      if (tasks.job(job)?.endedAt === null) continue;
      this.#buffers.delete(job);
      await removeFile(input.path);
    }
  }
}
