import { setLongTimeout } from '../../../shared/domain/long-timer.ts';

/** The time for which a program may run. It begins to count at once. */
export class RunningLimit {
  readonly #onOver: () => void;
  #leftMs: number;
  #countsFrom: number | null = null;
  #cancel: (() => void) | undefined;

  constructor(limitMs: number, onOver: () => void) {
    this.#leftMs = limitMs;
    this.#onOver = onOver;
    this.count(true);
  }

  /** Whether time counts from now on. */
  count(isRunning: boolean): void {
    this.#cancel?.();
    const now = performance.now();
    if (this.#countsFrom !== null) this.#leftMs -= now - this.#countsFrom;
    this.#countsFrom = isRunning ? now : null;
    if (isRunning) this.#cancel = setLongTimeout(this.#onOver, this.#leftMs);
  }
}
