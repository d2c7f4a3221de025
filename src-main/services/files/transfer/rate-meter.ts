import type { LinkRate } from '../../../core/tasks/measurements.ts';

/** The busy time that makes up one sample. The first is shorter, so that a rate is known soon. */
const sampleMs = { first: 200, later: 500 };
const samplesKept = 8;
/** After a pause this long, the next sample replaces the earlier ones. */
const pauseMs = 5_000;

/**
 * Estimates the capacity of a link. As in BBR, that is the highest recent delivery rate: lower samples mean that something
 * other than the link held the data back.
 */
export class RateMeter {
  #samples: readonly number[] = [];
  #sampledAt = -Infinity;
  #bytes = 0;
  #busyMs = 0;

  /** Records that `bytes` were delivered in `busyMs`. Returns whether that completed a sample. */
  add(bytes: number, busyMs: number, now: number): boolean {
    this.#bytes += bytes;
    this.#busyMs += busyMs;
    const isFirst = now - this.#sampledAt > pauseMs;
    if (this.#bytes === 0 || this.#busyMs < sampleMs[isFirst ? 'first' : 'later']) return false;
    const earlierSamples = isFirst ? [] : this.#samples;
    this.#samples = [...earlierSamples, this.#bytes / this.#busyMs].slice(-samplesKept);
    this.#bytes = 0;
    this.#busyMs = 0;
    this.#sampledAt = now;
    return true;
  }

  rate(now: number): LinkRate | null {
    return this.#samples.length === 0 ? null : { bytesPerMs: Math.max(...this.#samples), ageMs: now - this.#sampledAt };
  }
}
