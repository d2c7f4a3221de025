import type { Clock } from '../../ports/clock.ts';

/** One timer shared by many requests: it fires at the earliest time requested since it last fired. */
export class EarliestTimer {
  readonly #clock: Clock;
  readonly #fire: () => void;
  #next: { readonly at: number; readonly cancel: () => void } | null = null;
  #isStopped = false;

  constructor(clock: Clock, fire: () => void) {
    this.#clock = clock;
    this.#fire = fire;
  }

  within(ms: number): void {
    this.#request(ms, 'setTimer');
  }

  /** Like `within`, but may fire earlier, at one of the clock's shared ticks. */
  onTick(withinMs: number): void {
    this.#request(withinMs, 'onTick');
  }

  #request(ms: number, kind: 'setTimer' | 'onTick'): void {
    const at = this.#clock.now() + ms;
    if (this.#isStopped || (this.#next !== null && this.#next.at <= at)) return;
    this.cancel();
    const cancel = this.#clock[kind](ms, () => {
      this.#next = null;
      this.#fire();
    });
    this.#next = { at, cancel };
  }

  cancel(): void {
    this.#next?.cancel();
    this.#next = null;
  }

  /** Cancels the timer and ignores all later requests. */
  stop(): void {
    this.#isStopped = true;
    this.cancel();
  }
}
