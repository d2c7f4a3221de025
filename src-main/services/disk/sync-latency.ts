import type { Clock } from '../../ports/clock.ts';
import type { Journal } from '../../ports/journal.ts';

/** Size of the sample window: a few seconds under load, a few hours when idle. */
const samplesMax = 512;

export interface SyncTiming {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly worstMs: number;
  readonly writes: number;
}

/** Tracks how long journal writes take to become durable, as seen by the callers that wait for them. */
export class DiskTiming {
  readonly #samplesMs: number[] = [];
  #next = 0;
  #writes = 0;

  record(tookMs: number): void {
    this.#samplesMs[this.#next] = tookMs;
    this.#next = (this.#next + 1) % samplesMax;
    this.#writes += 1;
  }

  /** Returns null before the first write. Sorts the samples, so call it on demand rather than on every write. */
  percentiles(): SyncTiming | null {
    if (this.#samplesMs.length === 0) return null;
    const sorted = [...this.#samplesMs].sort((left, right) => left - right);
    const at = (share: number): number => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
    return { p50Ms: at(0.5), p99Ms: at(0.99), worstMs: at(1), writes: this.#writes };
  }
}

/** Wraps a journal to record the latency of every synced append. */
export function timedJournal(journal: Journal, clock: Clock, timing: DiskTiming): Journal {
  return {
    append(records, options, done) {
      const from = clock.now();
      journal.append(records, options, (failure) => {
        if (options.sync && failure === undefined) timing.record(clock.now() - from);
        done(failure);
      });
    },
    replaceHead: (head, done) => journal.replaceHead(head, done),
    get bytes() {
      return journal.bytes;
    },
    close: () => journal.close(),
  };
}
