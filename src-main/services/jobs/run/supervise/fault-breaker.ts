import { backoffMs } from '../../../../../shared/domain/backoff.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import type { Instant } from '../../../../core/machine/time.ts';
import type { Clock } from '../../../../ports/clock.ts';

const faultPause = { firstMs: 2_000, longestMs: 30_000 };
/** A fault that has not recurred for this long is no longer shown. */
const shownMs = 10 * 60_000;

/**
 * A circuit breaker: after a fault of its own, such as a failing disk, this machine takes no tasks for a growing time.
 */
export class LocalFaultBreaker {
  readonly #clock: Clock;
  readonly #changed: () => void;
  #lastFault: { readonly message: Text; readonly at: Instant } | null = null;
  #pauseCount = 0;
  #cancelPause: (() => void) | null = null;

  constructor(clock: Clock, changed: () => void) {
    this.#clock = clock;
    this.#changed = changed;
  }

  get isPaused(): boolean {
    return this.#cancelPause !== null;
  }

  /** The last fault's message; null once a task has run to completion again. */
  get message(): Text | null {
    return this.#lastFault !== null && this.#clock.now() - this.#lastFault.at < shownMs
      ? this.#lastFault.message
      : null;
  }

  record(message: Text): void {
    this.#lastFault = { message, at: this.#clock.now() };
    if (this.isPaused) return;
    this.#pauseCount += 1;
    this.#cancelPause = this.#clock.setTimer(backoffMs(faultPause, this.#pauseCount), () => {
      this.#cancelPause = null;
      this.#changed();
    });
    this.#changed();
  }

  /** Call when a task has run to completion. Resets the backoff, unless a pause is in progress. */
  clear(): void {
    if (!this.isPaused) {
      this.#lastFault = null;
      this.#pauseCount = 0;
    }
  }

  stop(): void {
    this.#cancelPause?.();
  }
}
