import type { Instant } from '../../../core/machine/time.ts';
import type { Clock } from '../../../ports/clock.ts';

const firstPauseMs = 2_000;
const pauseMsMax = 30_000;
/** A fault that has not recurred for this long is no longer shown. */
const shownMs = 10 * 60_000;

/** A circuit breaker: after a fault of its own, such as a failing disk, this machine takes no tasks for a growing time. */
export class LocalFaultBreaker {
  readonly #clock: Clock;
  readonly #changed: () => void;
  #last: { readonly message: string; readonly at: Instant } | null = null;
  #pauseMs = firstPauseMs;
  #cancelPause: (() => void) | null = null;

  constructor(clock: Clock, changed: () => void) {
    this.#clock = clock;
    this.#changed = changed;
  }

  get isPaused(): boolean {
    return this.#cancelPause !== null;
  }

  /** The last fault's message; null once a task has run to completion again. */
  get message(): string | null {
    return this.#last !== null && this.#clock.now() - this.#last.at < shownMs ? this.#last.message : null;
  }

  record(message: string): void {
    this.#last = { message, at: this.#clock.now() };
    if (this.isPaused) return;
    this.#cancelPause = this.#clock.setTimer(this.#pauseMs, () => {
      this.#cancelPause = null;
      this.#changed();
    });
    this.#pauseMs = Math.min(2 * this.#pauseMs, pauseMsMax);
    this.#changed();
  }

  clear(): void {
    if (!this.isPaused) [this.#last, this.#pauseMs] = [null, firstPauseMs];
  }

  stop(): void {
    this.#cancelPause?.();
  }
}
