import { setLongTimeout } from '../../../shared/domain/long-timer.ts';

/** A timeout that counts only the time during which a process runs. It starts immediately. */
export class PausableTimeout {
  readonly #onExpired: () => void;
  #leftMs: number;
  #runningSince: number | null = null;
  #cancel: (() => void) | undefined;

  constructor(limitMs: number, onExpired: () => void) {
    this.#leftMs = limitMs;
    this.#onExpired = onExpired;
    this.setRunning(true);
  }

  /** Pauses or resumes the timeout. */
  setRunning(isRunning: boolean): void {
    this.#cancel?.();
    const now = performance.now();
    if (this.#runningSince !== null) this.#leftMs -= now - this.#runningSince;
    this.#runningSince = isRunning ? now : null;
    if (isRunning) this.#cancel = setLongTimeout(this.#onExpired, this.#leftMs);
  }
}
