import { join } from 'node:path';
import { deferredCancellationsFolder } from '../../../shared/domain/attach.ts';
import { isOutage, toFailure } from '../../../shared/domain/failure.ts';
import { records } from '../../formats/records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { readRecords, StoredRecord } from '../../store/record.ts';

const pollMs = 5_000;

export interface DeferredCancellationsOptions {
  readonly home: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Throws a FailureError. */
  readonly cancel: (job: string, reason: string) => Promise<unknown>;
}

/**
 * Cancels the jobs whose commands, such as `skein run`, were ended while this node was stopped or did not answer. Such a
 * command leaves a file in the home. Without this, its job would go on, or start over, with nobody attached.
 */
export class DeferredCancellations {
  readonly #options: DeferredCancellationsOptions;
  readonly #folder: string;
  #found: ReadonlyMap<string, Buffer | null> = new Map();
  #cancelTick: (() => void) | null = null;
  #isStopped = false;

  constructor(options: DeferredCancellationsOptions) {
    this.#options = options;
    this.#folder = join(options.home, deferredCancellationsFolder);
  }

  /** Separate from `start`, so that the jobs are cancelled before any of their tasks can be assigned again. */
  async load(): Promise<void> {
    const { logger } = this.#options;
    this.#found = await readRecords(records.deferredCancellation, this.#folder, logger).catch(() => new Map());
  }

  start(): void {
    void Promise.all([...this.#found].map(([job, reason]) => this.#cancel(job, reason?.toString() ?? ''))).then(() => {
      if (this.#isStopped) return;
      this.#cancelTick = this.#options.clock.onTick(pollMs, () => void this.load().then(() => this.start()));
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTick?.();
  }

  async #cancel(job: string, reason: string): Promise<void> {
    if (this.#isStopped) return;
    const { cancel, logger } = this.#options;
    const failure = await cancel(job, reason).then(() => null, toFailure);
    // After any other failure, as for a job that no longer exists, there is nothing left to cancel.
    if (failure !== null && isOutage(failure.code)) return;
    await new StoredRecord(records.deferredCancellation, this.#folder, { key: job, logger }).remove();
  }
}
