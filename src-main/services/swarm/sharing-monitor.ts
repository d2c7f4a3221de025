import {
  noSharingConditions,
  type SharingConditions,
  type Unavailability,
} from '../../../shared/domain/sharing-conditions.ts';
import { unwrapResult, failureError, type FailureError } from '../../../shared/domain/failure.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Clock } from '../../ports/clock.ts';
import type { OwnerActivityProbe } from '../../ports/owner-activity.ts';
import type { PolicyFile } from './owner-policy.ts';
import { WeeklyHours } from '../../formats/weekly-hours.ts';

/** Poll interval while other members' tasks run, so that a returning owner has the machine back within a second. */
const fastPollMs = 500;
const slowPollMs = 15_000;
const minuteMs = 60_000;

export interface SharingMonitorOptions {
  readonly policy: Pick<PolicyFile, 'current'>;
  readonly signs: OwnerActivityProbe;
  readonly clock: Clock;
  /** Whether any task of another member is running here. */
  readonly isShared: () => boolean;
  /** Returns the slots occupied by other members' suspended tasks. */
  readonly slotsHeld: () => number;
}

const undetectableError = (what: Text): FailureError =>
  failureError('precondition-failed', msg('swarm.cannotDetect', { what }), msg('swarm.needsDesktopApp'));

/**
 * Determines whether this machine is currently available for other members' tasks, according to its owner's sharing
 * policy. Polls only if the policy has conditions.
 */
export class SharingMonitor {
  readonly #options: SharingMonitorOptions;
  readonly #listeners = new Set<(rest: Unavailability | null) => void>();
  #unavailability: Unavailability | null = null;
  #polling: Promise<Unavailability | null> | null = null;
  #battery = { isIn: false, askedAt: Number.NEGATIVE_INFINITY };
  #cancelPoll = (): void => undefined;
  #unsubscribe: (() => void) | null = null;
  #isStopped = false;

  constructor(options: SharingMonitorOptions) {
    this.#options = options;
  }

  /** Why the machine is unavailable; null while it is available, provided it accepts work at all. */
  get rest(): Unavailability | null {
    return this.#unavailability;
  }

  /** Slots of suspended tasks, which count as free while the machine is unavailable. */
  get slotsHeld(): number {
    return this.#options.slotsHeld();
  }

  onChange(listener: (rest: Unavailability | null) => void): void {
    this.#listeners.add(listener);
  }

  /** Throws a FailureError if this machine could not enforce the conditions. */
  async check({ hours, onMains, nobodyHere }: SharingConditions): Promise<void> {
    const { signs } = this.#options;
    unwrapResult(WeeklyHours.parse(hours));
    if (onMains && (await signs.isOnBattery()) === null) throw undetectableError(msg('swarm.whetherOnBattery'));
    if (nobodyHere && (await signs.isUserActive()) === null) throw undetectableError(msg('swarm.whetherInUse'));
  }

  /** Re-evaluates the machine's availability now. */
  async refresh(): Promise<Unavailability | null> {
    // Do not reuse a poll in progress: it may have started before the change that prompted this call.
    await this.#polling;
    this.#polling ??= this.#pollOnce().finally(() => (this.#polling = null));
    return this.#polling;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelPoll();
    this.#unsubscribe?.();
  }

  async #pollOnce(): Promise<Unavailability | null> {
    this.#cancelPoll();
    const before = this.#unavailability;
    this.#unavailability = await this.#evaluate();
    if (JSON.stringify(before) !== JSON.stringify(this.#unavailability))
      for (const listener of this.#listeners) listener(this.#unavailability);
    if (!this.#isStopped) this.#schedulePoll();
    return this.#unavailability;
  }

  async #evaluate(): Promise<Unavailability | null> {
    const { signs, clock } = this.#options;
    const when = this.#activePolicy();
    const hours = unwrapResult(WeeklyHours.parse(when.hours));
    const now = clock.wall();
    if (!hours.includes(now)) return { why: 'hours', until: hours.nextStart(now) };
    if (when.onMains && (await this.#isOnBattery())) return { why: 'battery' };
    // If presence cannot be detected, assume that the owner is there.
    return when.nobodyHere && (await signs.isUserActive()) !== false ? { why: 'person' } : null;
  }

  /** The conditions still apply after the machine stops accepting work, as long as other members' tasks are running. */
  #activePolicy(): SharingConditions {
    const { policy, isShared } = this.#options;
    const { accepts, when } = policy.current;
    return accepts.from === 'nobody' && !isShared() ? noSharingConditions : when;
  }

  async #isOnBattery(): Promise<boolean> {
    const { signs, clock } = this.#options;
    if (clock.now() - this.#battery.askedAt >= slowPollMs)
      this.#battery = { isIn: (await signs.isOnBattery()) !== false, askedAt: clock.now() };
    return this.#battery.isIn;
  }

  #schedulePoll(): void {
    const { signs, clock, isShared } = this.#options;
    const { hours, onMains, nobodyHere } = this.#activePolicy();
    if (nobodyHere) this.#unsubscribe ??= signs.follow(() => void this.refresh());
    else {
      this.#unsubscribe?.();
      this.#unsubscribe = null;
    }
    if (hours === '' && !onMains && !nobodyHere) return;
    const isQuick = nobodyHere && this.#unavailability === null && isShared();
    const nextMinuteMs = minuteMs - (clock.wall() % minuteMs);
    const waitMs = isQuick ? fastPollMs : onMains || nobodyHere ? slowPollMs : minuteMs;
    this.#cancelPoll = clock.setTimer(Math.min(waitMs, nextMinuteMs), () => void this.refresh());
  }
}
