import { failureOf } from '../../shared/contract/client.ts';
import type { Frame, Provenance } from '../../shared/contract/common-schemas.ts';
import { backoffMs } from '../../shared/domain/backoff.ts';
import type { Failure } from '../../shared/domain/failure.ts';

/** Opens the streaming call, which ends when the signal aborts. */
export type OpenFrames<View> = (signal: AbortSignal) => Promise<AsyncIterable<Frame<View>>>;

const resubscribe = { firstMs: 500, longestMs: 15_000 };
/** A frame that renders faster than this needs no pause after it. */
const quickMs = 8;
const idleFactor = 2;
/** A longer time was not spent on drawing: the timer was throttled, or the machine slept. */
const drawingMsMax = 250;
const never = new AbortController().signal;

/**
 * Mirrors one live view of the node process, which is authoritative. Each frame holds the whole view, so a skipped
 * sequence number loses nothing. A number that goes backwards means that the order broke, and the view resubscribes.
 */
export class LiveView<View> {
  /** The latest view, or null before the first frame. It is replaced as a whole, so it need not be deeply reactive. */
  view = $state.raw<View | null>(null);
  provenance = $state.raw<Provenance | null>(null);
  /** The monotonic time, in milliseconds, at which the displayed frame arrived. */
  receivedAtMs = $state(0);
  failure = $state.raw<Failure | null>(null);
  /** The number of frames received while the view was paused. */
  heldBack = $state(0);

  /** The newest frame that arrived while another was rendering. Older ones are skipped. */
  #next: Frame<View> | null = null;
  #isDrawing = false;
  #paused = false;
  #pending: Frame<View> | null = null;
  #sequence = -1;
  #abort: AbortController | null = null;
  #failures = 0;
  readonly #wait: (ms: number, signal: AbortSignal) => Promise<void>;

  constructor(wait: (ms: number, signal: AbortSignal) => Promise<void> = waitFor) {
    this.#wait = wait;
  }

  /** Subscribes to the view, replacing any existing subscription. */
  follow(open: OpenFrames<View>): Promise<void> {
    this.stop();
    const abort = new AbortController();
    this.#abort = abort;
    return this.#run(open, abort.signal);
  }

  stop(): void {
    this.#abort?.abort();
    this.#abort = null;
  }

  /** Clears the view before it follows something else. */
  clear(): void {
    this.view = null;
    this.provenance = null;
    this.failure = null;
    this.#pending = null;
    this.#next = null;
    this.heldBack = 0;
  }

  setPaused(paused: boolean): void {
    this.#paused = paused;
    if (paused || this.#pending === null) return;
    const frame = this.#pending;
    this.#pending = null;
    this.heldBack = 0;
    this.#show(frame);
  }

  async #run(open: OpenFrames<View>, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        this.#sequence = -1;
        for await (const frame of await open(signal)) {
          if (signal.aborted) return;
          if (!this.#receive(frame)) break;
        }
      } catch (error) {
        if (signal.aborted) return;
        this.failure = failureOf(error);
        this.#failures += 1;
      }
      if (!signal.aborted) await this.#wait(backoffMs(resubscribe, this.#failures + 1), signal);
    }
  }

  /** Returns false if the sequence number went backwards, since later frames may then not be newer. */
  #receive(frame: Frame<View>): boolean {
    if (frame.sequence <= this.#sequence) {
      this.#failures += 1;
      return false;
    }
    this.#sequence = frame.sequence;
    this.#failures = 0;
    if (this.#paused && this.view !== null) {
      this.#pending = frame;
      this.heldBack += 1;
    } else {
      this.#next = frame;
      if (!this.#isDrawing) void this.#draw();
    }
    return true;
  }

  async #draw(): Promise<void> {
    this.#isDrawing = true;
    for (let frame = this.#next; frame !== null; frame = this.#next) {
      this.#next = null;
      const startedAt = performance.now();
      this.#show(frame);
      await this.#wait(0, never);
      // Pause to read the frames that arrived meanwhile, or a slow page would fall further and further behind.
      const tookMs = Math.min(drawingMsMax, performance.now() - startedAt);
      if (tookMs > quickMs) await this.#wait(idleFactor * tookMs, never);
    }
    this.#isDrawing = false;
  }

  #show(frame: Frame<View>): void {
    this.view = frame.view;
    this.provenance = frame.provenance;
    this.receivedAtMs = performance.now();
    this.failure = null;
  }
}

/** Resolves after the time or at once when the signal aborts; it never rejects. */
export function waitFor(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const finish = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', finish);
      resolve();
    };
    const timer = setTimeout(finish, ms);
    signal.addEventListener('abort', finish);
  });
}

/** Resolves once the page is visible, or the signal aborts. */
export function untilPageVisible(page: Document, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (page.hidden && !signal.aborted) return;
      page.removeEventListener('visibilitychange', check);
      signal.removeEventListener('abort', check);
      resolve();
    };
    page.addEventListener('visibilitychange', check);
    signal.addEventListener('abort', check);
    check();
  });
}
