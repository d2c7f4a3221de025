import type { Instant } from '../machine/time.ts';
import type { NodeTiming } from '../machine/timing.ts';

/** Bounds of the timeout after which a silent coordinator is suspected, in milliseconds. */
export const suspectMinMs = 1_000;
export const suspectMaxMs = 5_000;

/** Heartbeat intervals that must be measured before they replace the default timeout. */
const samplesNeeded = 8;

/** Weight of the newest interval in the running mean and variance. */
const newestSampleWeight = 1 / 16;

/** The timeout is this many standard deviations above the mean interval. */
const deviations = 4;

/** A local timer that fires this late shows that this node was slow, not its coordinator. */
export const timerLateMs = 500;

/** How long the timeout stays doubled after this node ran late: ten heartbeats without lag. */
const lagPenaltyMs = 3_000;

/**
 * Computes the timeout after which a silent coordinator is suspected. Heartbeat intervals are measured, and one far
 * above the typical interval raises suspicion (Hayashibara et al. 2004, the phi accrual failure detector, here as mean
 * and deviation). A node that ran late itself doubles the timeout until it has been on time for a while, because the
 * other nodes were usually fine (Dadgar et al. 2018, Lifeguard).
 */
export class FailureDetector {
  readonly #timing: NodeTiming;
  #mean = 0;
  #variance = 0;
  #samples = 0;
  #heardAt: Instant | null = null;
  #lagPenaltyUntil: number | null = null;
  /** The announced longest time until the next heartbeat when idle; 0 for the normal heartbeat interval. */
  pauseMs = 0;

  constructor(timing: NodeTiming) {
    this.#timing = timing;
  }

  /** How much the announced interval exceeds the normal heartbeat interval. */
  get #extraIntervalMs(): number {
    return Math.max(0, this.pauseMs - this.#timing.heartbeatMs);
  }

  /**
   * Heartbeats in quick succession say nothing about silence and are not sampled. `nextMs` is the interval that this
   * heartbeat announces.
   */
  recordHeartbeat(now: Instant, nextMs = this.pauseMs): void {
    const pauseMs = this.#heardAt === null ? 0 : now - this.#heardAt;
    const sinceDueMs = Math.max(0, pauseMs - this.#extraIntervalMs);
    this.pauseMs = nextMs;
    if (this.#heardAt !== null && pauseMs < this.#timing.heartbeatMs / 2) return;
    const first = this.#heardAt === null;
    this.#heardAt = now;
    if (first) return;
    // Cap the sample: a very long gap is the failure to detect, and must not distort the typical interval.
    const sample = Math.min(sinceDueMs, suspectMaxMs);
    const difference = sample - this.#mean;
    const weight = Math.max(newestSampleWeight, 1 / (this.#samples + 1));
    this.#mean += weight * difference;
    this.#variance = (1 - weight) * (this.#variance + weight * difference * difference);
    this.#samples = Math.min(this.#samples + 1, samplesNeeded * 4);
  }

  /**
   * Discards the samples when the coordinator changes. The gap before the new coordinator's first heartbeat is not
   * sampled.
   */
  reset(): void {
    this.#heardAt = null;
    this.#mean = 0;
    this.#variance = 0;
    this.#samples = 0;
  }

  /** Records that this node's own timers ran late. */
  ranLate(now: Instant): void {
    this.#lagPenaltyUntil = now + lagPenaltyMs;
  }

  /** Returns the current suspicion timeout. */
  timeoutMs(now: Instant): number {
    const { suspectMs } = this.#timing;
    const expectedMaxMs = this.#mean + deviations * Math.sqrt(this.#variance);
    // A default below the minimum, as used in tests, remains the lower bound.
    const atLeast = Math.min(suspectMs, suspectMinMs);
    const measured =
      this.#samples < samplesNeeded ? suspectMs : Math.min(suspectMaxMs, Math.max(atLeast, expectedMaxMs));
    const recentlyLagged = this.#lagPenaltyUntil !== null && now < this.#lagPenaltyUntil;
    return this.#extraIntervalMs + (recentlyLagged ? 2 * measured : measured);
  }
}
