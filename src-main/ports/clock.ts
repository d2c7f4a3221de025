import type { WallTime } from '../../shared/domain/ids.ts';
import type { Instant } from '../core/machine/time.ts';

/** This machine's clocks and timers. */
export interface Clock {
  /** Monotonic time within this process. May or may not advance while the machine sleeps. */
  now(): Instant;
  /** Wall-clock time, for display and for detecting clock jumps. May jump in either direction. */
  wall(): WallTime;
  /** Calls `fire` once, no earlier than `afterMs` from now and never synchronously. Returns a cancel function. */
  setTimer(afterMs: number, fire: () => void): () => void;
  /**
   * Like `setTimer`, but may fire earlier, at a tick that it shares with other callers. For polls: waking up costs more
   * than most of them do. A poll that renews itself keeps its interval.
   */
  onTick(withinMs: number, fire: () => void): () => void;
}
