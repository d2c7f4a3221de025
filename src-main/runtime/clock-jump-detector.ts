import type { WallTime } from '../../shared/domain/ids.ts';
import type { Instant } from '../core/machine/time.ts';
import type { Clock } from '../ports/clock.ts';

/** How far the monotonic and wall clocks may drift apart between checks before it counts as a jump. */
export const clockJumpMs = 2_000;

/**
 * The interval between checks while idle. Coalesced timers fire at most this late. It must stay well below `timerLateMs`,
 * the timer delay at which a node suspects that it was not running.
 */
export const clockTickMs = 350;

/**
 * Detects that this machine slept, was suspended or had its clock set: the clocks drifted apart, or far more than a
 * tick passed between checks. Checked before any other input is handled (docs/protocols/election.md, rule 5).
 */
export class ClockJumpDetector {
  readonly #clock: Clock;
  #instant: Instant;
  #wall: WallTime;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#instant = clock.now();
    this.#wall = clock.wall();
  }

  /** Whether time jumped since the last call. */
  check(): boolean {
    const instant = this.#clock.now();
    const wall = this.#clock.wall();
    const passedMs = instant - this.#instant;
    const apartMs = Math.abs(wall - this.#wall - passedMs);
    this.#instant = instant;
    this.#wall = wall;
    return apartMs > clockJumpMs || passedMs > clockTickMs + clockJumpMs;
  }
}
