import { failureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Call } from '../../api/service-interfaces.ts';
import type { Clock } from '../../ports/clock.ts';
import { requirePeer, type PeerHolder } from './peer-holder.ts';
import type { Frame, Provenance } from './provenance.ts';

/** Changes within this interval are coalesced into one frame. */
const coalesceMs = 5;
/**
 * Ten frames a second are enough for a display. A short burst is allowed so that a caller waiting for a quick task sees
 * its changes immediately.
 */
const frameMs = 100;
const burstFramesMax = 5;
/** Views are refreshed at this interval because leases and ages change without any event. */
const tickMs = 1_000;
/** A view that is costly to build, such as one of thousands of jobs, gets fewer frames and at most this share of the time. */
const buildShareMax = 0.025;
/** With many watchers each gets fewer frames, at most 200 a second in all, so that they leave the node time for its work. */
const frameMsPerWatcher = 5;
/** Several for each client that may wait. */
export const watchersMax = 4_096;

/** Notifies live views that their data may have changed, rate-limited to ten frames a second after an initial burst. */
export class ChangeNotifier {
  readonly #clock: Clock;
  readonly #watchers = new Set<() => void>();
  #sequence = 1;
  #cancel: (() => void) | null = null;
  #cancelTick: (() => void) | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A counter that increases whenever views may have changed. */
  get sequence(): number {
    return this.#sequence;
  }

  frame<View>(provenance: Provenance, view: View): Frame<View> {
    return { sequence: this.#sequence, provenance, view };
  }

  stop(): void {
    this.#cancelTick?.();
    this.#cancel?.();
  }

  /** Ticks only while there are watchers, so that an unobserved machine is not woken up. */
  #tick(): void {
    this.#cancelTick = this.#clock.onTick(tickMs, () => {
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
   * Yields the view now and after every change, skipping intermediate states, until `signal` aborts. Throws
   * `limit-reached`. If `isAwaited` returns true, the next frame bypasses the rate limit.
   */
  async *watch<View>(
    build: () => View | Promise<View>,
    signal: AbortSignal,
    isAwaited: () => boolean = () => false,
    leastMs = frameMs,
  ): AsyncGenerator<View> {
    if (this.#watchers.size >= watchersMax) {
      throw failureError('limit-reached', msg('node.tooManyViews', { max: watchersMax }), msg('node.closeViews'));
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
    /** The rate limiter's virtual time: when the frames sent so far would end if each lasted its interval. */
    let nextFrameAt = 0;
    try {
      while (!signal.aborted) {
        const shown = this.#sequence;
        const startedAt = this.#clock.now();
        const view = await build();
        const ownMs = Math.min(tickMs, Math.max(leastMs, (this.#clock.now() - startedAt) / buildShareMax));
        const intervalMs = Math.max(ownMs, this.#watchers.size * frameMsPerWatcher);
        yield view;
        // If a change happened while the reader was busy, do not wait for another.
        if (!signal.aborted && this.#sequence === shown) await new Promise<void>((resolve) => (wake = resolve));
        nextFrameAt = Math.max(nextFrameAt, this.#clock.now()) + intervalMs;
        const early = nextFrameAt - this.#clock.now() - burstFramesMax * frameMs;
        if (early > 0 && !isDue()) await pause(early);
      }
    } finally {
      this.#watchers.delete(onChange);
      if (this.#watchers.size === 0) this.#cancelTick?.();
      signal.removeEventListener('abort', onChange);
    }
  }
}

/** The two procedures of a list. Without a swarm, `list` fails and `watch` goes on. */
export const listAndWatch = <View>(
  holder: PeerHolder<unknown>,
  changes: ChangeNotifier,
  build: () => View | Promise<View>,
) => ({
  list: async (): Promise<View> => {
    requirePeer(holder);
    return build();
  },
  watch: ({ signal }: Call) => changes.watch(build, signal),
});

/** The frames of a view with long texts, which is sent again only if it or its consistency has changed. */
export const watchIfChanged = <View>(
  changes: ChangeNotifier,
  build: () => Frame<View> | Promise<Frame<View>>,
  signal: AbortSignal,
): AsyncGenerator<Frame<View>> =>
  skipUnchanged(changes.watch(build, signal), ({ provenance, view }) => [provenance.consistency, view]);

/** Drops each frame whose content equals that of the frame before it. */
export async function* skipUnchanged<Frame>(
  frames: AsyncIterable<Frame>,
  contentOf: (frame: Frame) => unknown,
): AsyncGenerator<Frame> {
  let before = '';
  for await (const frame of frames) {
    const now = JSON.stringify(contentOf(frame));
    if (now !== before) yield frame;
    before = now;
  }
}
