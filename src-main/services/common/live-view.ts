import { FailureError, fail } from '../../../shared/domain/failure.ts';
import type { Clock } from '../../ports/clock.ts';

/** Changes within this time share one frame. */
const coalesceMs = 5;
/** Ten frames a second are all an eye can use; whoever waits for a short task gets its few changes at once. */
const frameMs = 100;
const atOnceMax = 5;
/** Leases and ages move without any event. */
const tickMs = 1_000;
const watchersMax = 256;

/** Tells watchers that something they show may have changed: a few times at once, then ten times a second. */
export class Changes {
  readonly #clock: Clock;
  readonly #watchers = new Set<() => void>();
  #sequence = 1;
  #cancel: (() => void) | null = null;
  #cancelTick: (() => void) | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Grows with every frame that differs from the one before. */
  get sequence(): number {
    return this.#sequence;
  }

  stop(): void {
    this.#cancelTick?.();
    this.#cancel?.();
  }

  /** Time goes by only for those who look: a machine that nobody watches is not woken for it. */
  #tick(): void {
    this.#cancelTick = this.#clock.setTimer(tickMs, () => {
      this.changed();
      this.#tick();
    });
  }

  changed(): void {
    if (this.#watchers.size === 0) {
      this.#sequence++;
      return;
    }
    this.#cancel ??= this.#clock.setTimer(coalesceMs, () => {
      this.#cancel = null;
      this.#sequence++;
      for (const wake of [...this.#watchers]) wake();
    });
  }

  /**
   * Yields the view now and after every change, the newest only, until `signal` aborts. Throws `limit-reached`.
   * `isAwaited`: the next frame is one that must not wait for its turn.
   */
  async *watch<View>(
    build: () => View | Promise<View>,
    signal: AbortSignal,
    isAwaited: () => boolean = () => false,
  ): AsyncGenerator<View> {
    if (this.#watchers.size >= watchersMax) {
      throw new FailureError(
        fail('limit-reached', `${watchersMax} live views are open on this machine.`, 'Close some windows or commands.')
          .failure,
      );
    }
    let wake: (() => void) | null = null;
    const onChange = (): void => wake?.();
    this.#watchers.add(onChange);
    if (this.#watchers.size === 1) this.#tick();
    signal.addEventListener('abort', onChange, { once: true });
    const isDue = (): boolean => signal.aborted || isAwaited();
    const pause = (ms: number): Promise<void> =>
      new Promise((resolve) => {
        const cancel = this.#clock.setTimer(ms, resolve);
        wake = () => {
          if (!isDue()) return;
          cancel();
          resolve();
        };
      });
    /** When all frames so far were over if each took its time. */
    let paidUntil = 0;
    try {
      while (!signal.aborted) {
        const shown = this.#sequence;
        yield await build();
        // A change while the reader was busy counts: it gets the newest view at once.
        if (!signal.aborted && this.#sequence === shown) await new Promise<void>((resolve) => (wake = resolve));
        paidUntil = Math.max(paidUntil, this.#clock.now()) + frameMs;
        const early = paidUntil - this.#clock.now() - atOnceMax * frameMs;
        if (early > 0 && !isDue()) await pause(early);
      }
    } finally {
      this.#watchers.delete(onChange);
      if (this.#watchers.size === 0) this.#cancelTick?.();
      signal.removeEventListener('abort', onChange);
    }
  }
}
