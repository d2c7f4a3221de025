import type { Clock } from '../ports/clock.ts';

interface PendingTimer {
  readonly due: number;
  readonly fire: () => void;
}

/**
 * Timers for work that can be slightly late. They never wake the process: they fire when the owner calls `fireDue`, at
 * the latest on its next clock tick. On an idle machine a wake-up costs more than the work itself.
 */
export class CoalescedTimers {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #waiting = new Set<PendingTimer>();
  #nextDue = Number.POSITIVE_INFINITY;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Calls `fire` once, in the first `fireDue` at least `afterMs` from now. Returns a cancel function. */
  set(afterMs: number, fire: () => void): () => void {
    const waiting = { due: this.#clock.now() + afterMs, fire };
    this.#waiting.add(waiting);
    this.#nextDue = Math.min(this.#nextDue, waiting.due);
    return () => this.#waiting.delete(waiting);
  }

  /** Fires the due timers in the order in which they were set. */
  fireDue(): void {
    const now = this.#clock.now();
    if (now < this.#nextDue) return;
    const due = [...this.#waiting].filter((waiting) => waiting.due <= now);
    for (const waiting of due) if (this.#waiting.delete(waiting)) waiting.fire();
    this.#nextDue = Math.min(...[...this.#waiting].map((waiting) => waiting.due));
  }
}
