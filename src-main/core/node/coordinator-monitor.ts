import type { NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import { LivenessTracker } from '../membership/liveness-tracker.ts';
import type { VoterCandidate, Departure, VoterSeat, VoterSelectionInput } from '../membership/voter-selection-input.ts';
import { chooseVoters, defaultVoterRank, mayDepartWithSeat } from '../membership/voter-selection.ts';
import type { Instant } from '../machine/time.ts';
import type { NodeTiming } from '../machine/timing.ts';
import { findVoter, type VoterConfig } from '../paxos/voters.ts';
import { withLoggedRanks, type RankTable } from '../ranks/rank-table.ts';
import type { Command } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';
import { SlotTimers } from './slot-timers.ts';

interface WatchedSession {
  renewal: number;
  /**
   * When this coordinator applied that renewal, extended the lease, or started its term. Expiry is counted from here, so
   * it errs on the late side.
   */
  since: Instant;
  expiryProposedAt: Instant | null;
  /** Whether that renewal may have been logged before this term. */
  readonly isInherited: boolean;
}

export interface VoterView {
  readonly config: VoterConfig;
  readonly committed: Slot;
  readonly members: ReadonlySet<NodeId>;
  /** The machines whose removal has been announced. */
  readonly leaving: readonly NodeId[];
  readonly ranks: RankTable;
  readonly hoursOf: (node: NodeId) => number;
}

/** A session expiry that has not been applied within this time is proposed again. */
const expiryRepeatMs = 2_000;

/**
 * Monitoring that only the coordinator does: it detects expired sessions and decides which machines should vote. It
 * only produces proposals; none of its state is authoritative.
 */
export class CoordinatorMonitor {
  readonly #self: { readonly node: NodeId; readonly incarnation: string };
  readonly #sessions = new Map<SessionId, WatchedSession>();
  /** Timers for lock delays, the locks of former members and delayed queue messages. */
  readonly timers = new SlotTimers();

  readonly #timing: NodeTiming;
  readonly #liveness: LivenessTracker;

  readonly #departing = new Map<NodeId, Departure>();

  constructor(self: { readonly node: NodeId; readonly incarnation: string }, timing: NodeTiming) {
    this.#self = self;
    this.#timing = timing;
    this.#liveness = new LivenessTracker(timing.quorumMs);
  }

  /**
   * A new coordinator gives every session a full lease, so expiry can be late but never early (Gray and Cheriton 1989,
   * section 5).
   */
  beginTerm(now: Instant): void {
    this.#sessions.clear();
    this.timers.beginTerm();

    this.#liveness.startTerm(now);
    // Machines that are still departing repeat the announcement. Those that have returned told an earlier coordinator.
    this.#departing.clear();
  }

  /** `pauseMs`: how much longer than a voter the machine may stay silent. */
  recordAck(
    now: Instant,
    node: NodeId,
    answer: { readonly committed: Slot; readonly incarnation: string },
    pauseMs = 0,
  ): void {
    // A departing machine that answers after a gap is back. Until then it counts as gone, however soon it left.
    if (this.#liveness.recordAck(now, node, answer, pauseMs)) this.#departing.delete(node);
  }

  /** Whether the machine has been silent for longer than a voter may be, even if that is allowed for a learner. */
  isOverdue(now: Instant, node: NodeId): boolean {
    return this.#liveness.isOverdue(now, node);
  }

  forget(peer: NodeId): void {
    this.#liveness.markDisconnected(peer);
  }

  /** Records that a machine is about to depart, or with null that it stays after all. */
  recordDeparture(node: NodeId, departure: Departure | null): void {
    if (departure === null) this.#departing.delete(node);
    else this.#departing.set(node, departure);
  }

  isDeparting(node: NodeId): boolean {
    return this.#departing.has(node);
  }

  /** How long a machine has answered without a gap; null if it is not live. */
  steadyMs(now: Instant, node: NodeId): number | null {
    return this.#liveness.steadyMs(now, node);
  }

  /** The committed slot of each machine that answers heartbeats. */
  get progress(): ReadonlyMap<NodeId, Slot> {
    return this.#liveness.progress;
  }

  /**
   * Restarts the count of a lease, unless an expiry may already be on its way, which only a logged renewal cancels. That
   * includes an earlier coordinator's: its vote can survive this term unseen and be proposed again in the next.
   */
  extendLease(now: Instant, { id, renewal }: { readonly id: SessionId; readonly renewal: number }): boolean {
    // Only `overdueSessions` starts to watch a session, because it is sure to see the state after the barrier.
    if (!this.#sessions.has(id)) return false;
    const watched = this.#watch(now, id, renewal);
    if (watched.isInherited || watched.expiryProposedAt !== null) return false;
    watched.since = now;
    return true;
  }

  /**
   * Returns conditional expiry commands for sessions whose lease has run out on this clock. `quorumAt` is when the latest
   * heartbeat that a quorum answered was sent.
   */
  overdueSessions(now: Instant, state: SwarmState, quorumAt: Instant): Command[] {
    const expiries: Command[] = [];
    for (const session of state.sessions.list()) {
      const watched = this.#watch(now, session.id, session.renewal);
      const mayPropose = watched.expiryProposedAt === null || now - watched.expiryProposedAt > expiryRepeatMs;
      if (now - watched.since <= session.ttlMs || !mayPropose) continue;
      // A deposed coordinator may have learned this renewal from its successor, whose extensions it cannot see.
      if (quorumAt <= watched.since) continue;
      watched.expiryProposedAt = now;
      expiries.push({ type: 'session-expired', session: session.id, renewal: session.renewal });
    }
    // Every live session is watched at this point, so any extra entries belong to ended sessions.
    if (this.#sessions.size > state.sessions.size)
      for (const id of this.#sessions.keys()) if (state.sessions.get(id) === null) this.#sessions.delete(id);
    return expiries;
  }

  #watch(now: Instant, session: SessionId, renewal: number): WatchedSession {
    const known = this.#sessions.get(session);
    if (known?.renewal === renewal) return known;
    const fresh = { renewal, since: now, expiryProposedAt: null, isInherited: known === undefined };
    this.#sessions.set(session, fresh);
    return fresh;
  }

  /**
   * Returns the milliseconds left of a session's lease by this coordinator's clock; null for sessions not yet
   * monitored.
   */
  leaseLeftMs(now: Instant, session: SessionId, ttlMs: number): number | null {
    const watched = this.#sessions.get(session);
    return watched === undefined ? null : Math.max(0, ttlMs - (now - watched.since));
  }

  /** Returns the voters that the swarm should have, or null if no change is needed. */
  voters(now: Instant, view: VoterView): readonly VoterSeat[] | null {
    return chooseVoters(this.#selectionInput(now, view));
  }

  /** Whether the voters that stop or sleep keep their seats, so that they have nothing to wait for. */
  keepsSeats(now: Instant, view: VoterView): boolean {
    const input = this.#selectionInput(now, view);
    return chooseVoters(input) === null && mayDepartWithSeat(input);
  }

  #selectionInput(now: Instant, view: VoterView): VoterSelectionInput {
    const heard = this.#liveness.liveNodes(now).filter(({ node }) => node !== this.#self.node);
    const own = { ...this.#self, committed: view.committed, steadyMs: Number.POSITIVE_INFINITY };
    const candidates: VoterCandidate[] = [own, ...heard].map(({ node, incarnation, committed, steadyMs }) => ({
      node,
      incarnation,
      rank: view.ranks.rankOf(node) ?? findVoter(view.config, node)?.rank ?? defaultVoterRank,
      pin: view.ranks.pinOf(node),
      lag: view.committed - committed,
      steadyMs,
    }));
    return {
      self: this.#self.node,
      seats: withLoggedRanks(view.config.voters, view.ranks),
      candidates,
      isMember: (node) => view.members.has(node),
      memberCount: view.members.size,
      departing: new Map([...this.#departing, ...view.leaving.map((node) => [node, 'leave'] as const)]),
      absentMs: (node) => this.#liveness.absentMs(now, node),
      hoursOf: view.hoursOf,
      timing: this.#timing,
    };
  }
}
