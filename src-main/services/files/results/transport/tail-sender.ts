import { fallbackOnFailure } from '../../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../../../core/tasks/commands.ts';
import { requests } from '../../../../formats/requests.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { OutputFiles } from '../../../../ports/output-files.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { pause } from '../../../common/backoff.ts';
import { KeyedLimiter } from '../../../common/concurrency.ts';
import type { PeerRpc } from '../../../common/peer-rpc.ts';
import { readDroppedOutput, readRemarks, type AttemptFolder } from '../../task-folders/attempt-folder.ts';
import { readLeftoverFiles } from '../../task-folders/leftover-files.ts';
import { markPassedOn } from '../../task-folders/stored-output.ts';
import {
  isWholeOutput,
  tailBytesMax,
  tailMessageBytesMax,
  type Tail,
  type TailText,
} from '../../../../formats/tails.ts';
import { consoleCodePage } from '../../../../windows/code-page.ts';

/** How long a batch waits for the tails of further tasks; `emptyBatchDelayMs` applies if its first tail has no text. */
const batchDelayMs = 200;
const emptyBatchDelayMs = 2_000;
/** Batch limits, which bound memory: `textsMax` tails with text, and `batchMax` tails in total. */
const textsMax = 64;
const batchMax = 512;
const concurrentBatchesMax = 2;
/** The most tails that may wait to be sent. Further ones can only be read from this machine, while it is online. */
const waitingMax = 2_000;

/** How often to check whether an offline submitter is back. */
const awayPollMs = 2_000;

export interface TailSenderOptions {
  readonly self: NodeId;
  readonly outputFiles: OutputFiles;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isAway: (job: JobId) => boolean;
}

interface EndedAttempt {
  readonly key: AttemptKey;
  readonly folder: AttemptFolder | null;
}

interface Batch {
  readonly job: JobId;
  readonly submitter: NodeId;
  readonly ended: EndedAttempt[];
  /** How many of the attempts may have output text. */
  textCount: number;
  readonly cancelTimer: () => void;
}

type KeyedTail = Tail & { readonly key: AttemptKey };

const noText: TailText = { totalBytes: 0, base64: '' };

/**
 * On a worker, sends the tail (the last part) of each finished task's stdout and stderr to its submitter, in batches
 * and in the background. Losing a tail is harmless: the output is then read from this machine.
 */
export class TailSender {
  readonly #options: TailSenderOptions;
  readonly #openBatches = new Map<JobId, Batch>();
  readonly #limiter = new KeyedLimiter(concurrentBatchesMax);
  readonly #stopping = new AbortController();
  #waiting = 0;

  constructor(options: TailSenderOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#stopping.abort('this machine is stopping');
    for (const { cancelTimer } of this.#openBatches.values()) cancelTimer();
  }

  /**
   * Queues an attempt's tail. `folder` is null if there is nothing to read. The tail may wait for a batch if
   * `moreFollow` (other tasks have yet to start, so nobody is waiting for it), or if it is one of many without text.
   */
  send({ key, submitter, taskCount }: AttemptWork, folder: AttemptFolder | null, moreFollow: boolean): void {
    const { self, clock } = this.#options;
    if (submitter === self || this.#waiting >= waitingMax || this.#stopping.signal.aborted) return;
    const { job } = key;
    const batch: Batch = this.#openBatches.get(job) ?? {
      job,
      submitter,
      ended: [],
      textCount: 0,
      cancelTimer: clock.setTimer(folder === null ? emptyBatchDelayMs : batchDelayMs, () => this.#dispatch(batch)),
    };
    this.#openBatches.set(job, batch);
    batch.ended.push({ key, folder });
    this.#waiting++;
    if (folder !== null) batch.textCount += 1;
    const mayWait = moreFollow || (batch.textCount === 0 && taskCount > textsMax);
    if (!mayWait || batch.textCount === textsMax || batch.ended.length === batchMax) this.#dispatch(batch);
  }

  /** Sends all open batches now. */
  flush(): void {
    for (const batch of this.#openBatches.values()) this.#dispatch(batch);
  }

  #dispatch(batch: Batch): void {
    const { job, submitter, ended } = batch;
    batch.cancelTimer();
    this.#openBatches.delete(job);
    void this.#limiter
      .run(submitter, () => this.#sendAll(batch))
      .catch((error: unknown) =>
        this.#options.logger.debug('could not send the end of a task’s output', { job, reason: String(error) }),
      )
      .finally(() => (this.#waiting -= ended.length));
  }

  async #sendAll({ job, submitter, ended }: Batch): Promise<void> {
    const { rpc, clock, isAway } = this.#options;
    const read = await Promise.all(ended.map((attempt) => this.#read(attempt)));
    let tails = read.filter(({ stdout, stderr }) => stdout !== null || stderr !== null);
    while (tails.length > 0) {
      const fitting = firstThatFit(tails);
      const { signal } = this.#stopping;
      const taken = await rpc.retry(requests.storeTails, signal, () => this.#offer(submitter, fitting));
      if (taken !== null) {
        for (const tail of tails.slice(0, taken)) {
          const folder = ended.find(({ key }) => key === tail.key)?.folder ?? null;
          if (folder !== null && isWholeOutput(tail)) await markPassedOn(folder);
        }
        tails = tails.slice(taken);
        continue;
      }

      if (signal.aborted || !isAway(job)) return;
      while (isAway(job)) {
        const hasWaited = await pause(clock, awayPollMs, signal);
        if (!hasWaited) break;
      }
    }
  }

  /** Returns how many tails the submitter accepted; null if the offer should be retried. */
  async #offer(submitter: NodeId, [first, ...more]: readonly KeyedTail[]): Promise<number | null> {
    if (first === undefined) return 0;
    const { rpc } = this.#options;
    const answer = await rpc
      .ask(requests.storeTails, submitter, { ...first, more }, this.#stopping.signal)
      .catch(fallbackOnFailure(null));
    return answer === null || 'again' in answer ? null : 1 + more.length;
  }

  async #read({ key, folder }: EndedAttempt): Promise<KeyedTail> {
    if (folder === null) return { key, stdout: noText, stderr: noText, left: [], isCutOff: false };
    const [stdout, stderr, { left, deleted }, dropped, remarks] = await Promise.all([
      this.#textOf(folder.stdout),
      this.#textOf(folder.stderr),
      readLeftoverFiles(folder),
      readDroppedOutput(folder).catch(fallbackOnFailure(null)),
      readRemarks(folder),
    ]);
    // A stream's file is created with its first byte. With no files at all, it is unknown whether the process ran or
    // its folder was deleted.
    const isUnknown = stdout === noText && stderr === noText && left.length + deleted.length === 0;
    if (isUnknown && remarks === undefined) return { key, stdout: null, stderr: null, left };
    const isCutOff = dropped === null ? undefined : dropped.stdout + dropped.stderr > 0;
    const remarked = stderr && { ...stderr, remarks };
    return { key, stdout, stderr: remarked, left, ...(deleted.length > 0 && { deleted }), isCutOff };
  }

  async #textOf(path: string): Promise<TailText | null> {
    const tail = await this.#options.outputFiles.tail(path, tailBytesMax);
    if (!tail.ok) return tail.failure.code === 'not-found' ? noText : null;
    return {
      totalBytes: tail.value.totalBytes,
      base64: Buffer.from(tail.value.bytes).toString('base64'),
      codePage: consoleCodePage(),
    };
  }
}

/** Returns the longest prefix of `tails` that fits in one message, and at least one tail. */
function firstThatFit(tails: readonly KeyedTail[]): readonly KeyedTail[] {
  let bytes = '"more":[]'.length;
  for (const [index, tail] of tails.entries()) {
    bytes += Buffer.byteLength(JSON.stringify(tail)) + ','.length;
    if (bytes > tailMessageBytesMax) return tails.slice(0, Math.max(1, index));
  }
  return tails;
}
