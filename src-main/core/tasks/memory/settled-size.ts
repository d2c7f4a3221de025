import type { JobPeak } from './job-peak.ts';
import { lightTaskBytes } from './peak-history.ts';

/** How long a task must stay small: after its own peak, and if that may be still to come. */
const quietMs = { afterPeak: 30_000, beforePeak: 600_000 };
/** A task is small below this share of what it is charged. */
const smallShare = 0.75;
const margin = 1.1;

/** Notices when a running task has long used less memory than is set aside for it. */
export class SettledSize {
  /** What to charge the task instead of its peak; null if it may need that again. */
  bytes: number | null = null;
  #quiet: { readonly since: number; readonly bytes: number } | null = null;
  #grewAt: number;

  constructor(now: number) {
    this.#grewAt = now;
  }

  /** Whether it has stopped growing, whatever its size. */
  isSteady(now: number): boolean {
    return this.bytes !== null || now - this.#grewAt >= quietMs.beforePeak;
  }

  measured(
    now: number,
    { bytes, peakBytes, job }: { readonly bytes: number; readonly peakBytes: number; readonly job: JobPeak },
    plannedBytes: number,
  ): void {
    if (this.bytes !== null && bytes > this.bytes) {
      // Tasks that come back to their peak get longer before the next one is believed.
      const isBack = bytes > smallShare * plannedBytes;
      job.comebacks += Number(isBack);
      this.bytes = isBack ? null : margin * bytes;
      this.#grewAt = now;
    }
    if (bytes > smallShare * (this.bytes ?? plannedBytes)) this.#quiet = null;
    else if (this.#quiet === null || bytes > this.#quiet.bytes)
      this.#quiet = { since: now, bytes: margin * bytes + lightTaskBytes };
    const hasPeaked = peakBytes > smallShare * job.likelyBytes && bytes < smallShare * peakBytes;
    const waitMs = Math.min(quietMs.beforePeak, hasPeaked ? quietMs.afterPeak * 4 ** job.comebacks : Infinity);
    if (this.#quiet === null || now - this.#quiet.since < waitMs) return;
    this.bytes = Math.min(this.#quiet.bytes, plannedBytes);
    this.#quiet = null;
  }
}
