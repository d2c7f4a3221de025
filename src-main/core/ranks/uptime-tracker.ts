import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { membersMax } from '../machine/limits.ts';
import { instant, type Instant } from '../machine/time.ts';
import type { UptimeRecord } from './uptime-record.ts';
import { topBand, type RankMove, type RankTable } from './rank-table.ts';

const hourMs = 3_600_000;

/** Decay time of past hours: two weeks, so that weekends do not dominate. */
const decayHours = 14 * 24;

/** Hours that this machine must have sampled before it reports any uptime. */
const hoursMin = 2;

/** Hours that this machine must have sampled before it changes ranks: two hours after a start say little about a week. */
const rankingHoursMin = 12;

/**
 * Hours before a machine rates its own uptime. Only it observes itself as sole voter, and within the first day it may
 * still turn out to sleep at night.
 */
const aroundTheClockHours = 24;

/**
 * Hysteresis: an uptime share must pass a band's border by this much, so that a machine on the border does not
 * oscillate.
 */
const margin = 0.03;

/** After sleep, dead connections may still appear open. They have been detected after this long. */
const settleMs = 20_000;

/** Minimum time between samples within an hour; more frequent ones add nothing. */
const sampleIntervalMs = 10_000;

const bands = topBand + 1;

interface ObservedUptime {
  /** Hours in which the machine was online, with older hours decayed. */
  hours: number;
  /** The last calendar hour in which it was seen. */
  last: number;
}

/**
 * Tracks in which calendar hours each machine was online, as observed by this machine while awake. Every machine keeps
 * its own observations, and the coordinator's become ranks. They are saved across restarts; time in which the process
 * did not run counts as asleep. A wrong clock skews them for a while, which costs time and never safety.
 */
export class UptimeTracker {
  readonly #self: NodeId;
  readonly #observed = new Map<NodeId, ObservedUptime>();
  /** The current calendar hour. */
  #hour: number | null = null;
  /** Hours since sampling started, asleep or awake, with older hours decayed. */
  #passed = 0;
  #lastMoveHour: number | null = null;
  #awakeSince: Instant | null = null;
  #sampledAt = Number.NEGATIVE_INFINITY;

  /** `known` is the record saved by the previous run, or null. */
  constructor(self: NodeId, known: UptimeRecord | null = null) {
    this.#self = self;
    if (known === null) return;
    this.#hour = known.hour;
    this.#passed = known.passed;
    for (const { node, hours, last } of known.met) this.#observed.set(node, { hours, last });
    // The record predates the restart, so no ranks move until a sample in another hour.
    this.#lastMoveHour = known.hour;
  }

  /** The record to save for the next run; null before the first sample. */
  get record(): UptimeRecord | null {
    if (this.#hour === null) return null;
    const met = [...this.#observed].map(([node, { hours, last }]) => ({ node, hours, last }));
    return { hour: this.#hour, passed: this.#passed, met };
  }

  /** Called after sleep: sampling pauses until stale connections have been detected. */
  woke(): void {
    this.#awakeSince = null;
  }

  /** Samples the connected machines; call several times an hour. Returns the record to save when a new hour has started. */
  sample(now: Instant, wall: WallTime, connected: Iterable<NodeId>): UptimeRecord | null {
    this.#awakeSince ??= instant(now);
    if (now - this.#awakeSince < settleMs) return null;
    const hour = Math.floor(wall / hourMs);
    const isNewHour = hour !== this.#hour;
    if (!isNewHour && now - this.#sampledAt < sampleIntervalMs) return null;
    this.#sampledAt = now;
    if (isNewHour) this.#advanceHour(hour);
    this.#countHour(this.#self, hour);
    for (const node of connected) this.#countHour(node, hour);
    return isNewHour ? this.record : null;
  }

  /** Hours in which this machine saw `node` online, or was awake itself; 0 until enough hours have been sampled. */
  hoursOf(node: NodeId): number {
    const own = this.#observed.get(this.#self)?.hours ?? 0;
    return own < hoursMin ? 0 : (this.#observed.get(node)?.hours ?? 0);
  }

  /** Returns a move by one band for each machine whose uptime is clearly outside its band. Runs at most once an hour. */
  moves(ranks: RankTable, members: Iterable<NodeId>): readonly RankMove[] {
    if (this.#hour === null || this.#lastMoveHour === this.#hour || this.hoursOf(this.#self) < rankingHoursMin)
      return [];
    this.#lastMoveHour = this.#hour;
    const moves: RankMove[] = [];
    for (const node of members) {
      const share = this.#shareOf(node);
      const band = ranks.bandOf(node);
      if (band < topBand && share >= (band + 1) / bands + margin) moves.push({ node, band: band + 1 });
      else if (band > 0 && share < band / bands - margin && node !== this.#self) moves.push({ node, band: band - 1 });
    }
    return moves;
  }

  /**
   * The fraction of this machine's waking hours in which `node` was online. For this machine itself, the fraction of
   * all hours.
   */
  #shareOf(node: NodeId): number {
    const own = this.hoursOf(this.#self);
    if (node !== this.#self) return this.hoursOf(node) / own;
    return this.#passed < aroundTheClockHours ? 0 : own / this.#passed;
  }

  #advanceHour(hour: number): void {
    // A clock that was set back still starts a new hour.
    const hours = this.#hour === null ? 1 : Math.max(1, hour - this.#hour);
    const decay = Math.exp(-hours / decayHours);
    this.#passed = this.#passed * decay + Math.min(hours, decayHours);
    for (const [node, met] of this.#observed) {
      met.hours *= decay;
      // Not seen for months: the machine may have left, so free its entry.
      if (met.hours < 1 / decayHours) this.#observed.delete(node);
    }
    this.#hour = hour;
  }

  #countHour(node: NodeId, hour: number): void {
    const met = this.#observed.get(node);
    if (met === undefined) {
      if (this.#observed.size < membersMax) this.#observed.set(node, { hours: 1, last: hour });
    } else if (met.last !== hour) {
      met.hours += 1;
      met.last = hour;
    }
  }
}
