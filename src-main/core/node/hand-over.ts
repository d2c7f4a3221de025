import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { Instant } from '../machine/time.ts';
import type { Voter } from '../paxos/voters.ts';
import { rankPerBand } from '../ranks/rank-table.ts';

/** If the successor has not shown a higher ballot within this time, the coordinator resumes. */
export const handOverTimeoutMs = 1_000;

/** A successor may be this many entries behind; it catches up in its phase 1. */
const lagMax = 250;

interface PendingHandOver {
  readonly to: NodeId;
  readonly reason: Text;
  readonly since: Instant;
  sentAt: Instant | null;
}

/**
 * Leadership transfer, the only way in which a live coordinator is replaced (Ongaro 2014, section 3.10). The
 * coordinator stops proposing, lets the entries in flight be chosen, then names the voter that may prepare.
 */
export class HandOver {
  readonly #repeatMs: number;
  #pending: PendingHandOver | null = null;

  /** An unanswered `take-over` message is resent after `repeatMs`. */
  constructor(repeatMs: number) {
    this.#repeatMs = repeatMs;
  }

  /** The target of the hand-over; null if none is in progress. */
  get successor(): NodeId | null {
    return this.#pending?.to ?? null;
  }

  /** Does nothing if a hand-over is already in progress. */
  start(now: Instant, to: NodeId, reason: Text): void {
    this.#pending ??= { to, reason, since: now, sentAt: null };
  }

  /** Returns the `take-over` to send once nothing is in flight, or null if one was sent recently. */
  due(now: Instant): { readonly to: NodeId; readonly reason: Text } | null {
    const pending = this.#pending;
    if (pending === null) return null;
    if (pending.sentAt !== null && now - pending.sentAt < this.#repeatMs) return null;
    pending.sentAt = now;
    return pending;
  }

  /** Abandons a hand-over that has timed out, so that the coordinator resumes. */
  expire(now: Instant): void {
    if (this.#pending !== null && now - this.#pending.since >= handOverTimeoutMs) this.#pending = null;
  }

  /** Called when coordination ends. Returns the target of the hand-over in progress, if any. */
  end(): NodeId | null {
    const to = this.successor;
    this.#pending = null;
    return to;
  }
}

/** Returns the voters that could take over now, best first: by rank, then by log progress. */
export function eligibleSuccessors(
  self: NodeId,
  voters: readonly Voter[],
  committed: Slot,
  progress: ReadonlyMap<NodeId, Slot>,
): readonly NodeId[] {
  const progressOf = (node: NodeId): number => progress.get(node) ?? Number.NEGATIVE_INFINITY;
  return voters
    .filter(({ node }) => node !== self && committed - progressOf(node) <= lagMax)
    .sort((left, right) => right.rank - left.rank || progressOf(right.node) - progressOf(left.node))
    .map(({ node }) => node);
}

/**
 * To be preferred as coordinator, a voter must outrank the current one by this many bands and have been steady for
 * `preferredSteadyMs`.
 */
const preferredBands = 2;
const preferredSteadyMs = 30 * 60_000;

/** Minimum time between hand-overs because of rank, since each leaves the swarm briefly without a coordinator. */
export const rankHandOverIntervalMs = 3_600_000;

/**
 * Returns the voter that should coordinate instead of this one, or null. Usually the current coordinator is good
 * enough.
 */
export function preferredSuccessor(
  self: NodeId,
  voters: readonly Voter[],
  steadyMs: (node: NodeId) => number | null,
): NodeId | null {
  const own = voters.find(({ node }) => node === self)?.rank ?? 0;
  const [best] = voters
    .filter(
      ({ node, rank }) => rank >= own + preferredBands * rankPerBand && (steadyMs(node) ?? 0) >= preferredSteadyMs,
    )
    .sort((left, right) => right.rank - left.rank);
  return best?.node ?? null;
}
