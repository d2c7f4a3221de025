import type { NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import { Attendance } from '../membership/attendance.ts';
import type { Candidate, Departure, Seat } from '../membership/choice.ts';
import { chooseVoters, newSeatRank } from '../membership/voter-choice.ts';
import type { Instant } from '../machine/time.ts';
import type { NodeTiming } from '../machine/timing.ts';
import { voterIn, type VoterConfig } from '../paxos/voters.ts';
import { ranked, type RankTable } from '../ranks/rank-table.ts';
import type { Command } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';
import { SlotTimers } from './slot-timers.ts';

interface WatchedSession {
  renewal: number;
  /** When this coordinator applied that renewal, or began its term: expiry is counted from here, late rather than early. */
  since: Instant;
  expiryProposedAt: Instant | null;
}

/** A session expiry that has not been applied after this is proposed again. */
const expiryRepeatMs = 2_000;

/**
 * What only the coordinator does: it watches the clock for overdue sessions and keeps the
 * right machines among the voters. All of it ends in proposals; nothing here is truth.
 */
export class CoordinatorDuties {
  readonly #self: { readonly node: NodeId; readonly incarnation: string };
  readonly #sessions = new Map<SessionId, WatchedSession>();
  /** Of lost locks, and of messages that rest. */
  readonly timers = new SlotTimers();

  readonly #timing: NodeTiming;
  readonly #attendance: Attendance;

  readonly #departing = new Map<NodeId, Departure>();

  constructor(self: { readonly node: NodeId; readonly incarnation: string }, timing: NodeTiming) {
    this.#self = self;
    this.#timing = timing;
    this.#attendance = new Attendance(timing.quorumMs);
  }

  /** A new coordinator gives every session a full lease: it can only err late (Gray and Cheriton 1989, section 5). */
  beginTerm(now: Instant): void {
    this.#sessions.clear();
    this.timers.beginTerm();

    this.#attendance.begin(now);
    // Whoever is still going says so again; who has come back since told an earlier coordinator.
    this.#departing.clear();
  }

  /** `pauseMs`: how much longer than a voter the machine may stay silent. */
  noteAnswer(
    now: Instant,
    node: NodeId,
    answer: { readonly committed: Slot; readonly incarnation: string },
    pauseMs = 0,
  ): void {
    // It said that it would go, and was away: it is back. Until then its seat stays given up, however soon it went.
    if (this.#attendance.note(now, node, answer, pauseMs)) this.#departing.delete(node);
  }

  /** It may stay silent for so long, but a voter might not. */
  isOverdue(now: Instant, node: NodeId): boolean {
    return this.#attendance.isOverdue(now, node);
  }

  forget(peer: NodeId): void {
    this.#attendance.forget(peer);
  }

  /** A machine says that it is about to go, or that it stays after all. */
  noteDeparture(node: NodeId, departure: Departure | null): void {
    if (departure === null) this.#departing.delete(node);
    else this.#departing.set(node, departure);
  }

  /** For how long a machine has answered without a gap; null for one that is not heard. */
  steadyMs(now: Instant, node: NodeId): number | null {
    return this.#attendance.steadyMs(now, node);
  }

  /** How far each machine that answers heartbeats has the log. */
  get progress(): ReadonlyMap<NodeId, Slot> {
    return this.#attendance.progress;
  }

  /** Conditional expiries of sessions whose time is over by this clock. */
  overdueSessions(now: Instant, state: SwarmState): Command[] {
    const expiries: Command[] = [];
    for (const session of state.sessions.list()) {
      const watched = this.#watch(now, session.id, session.renewal);
      const again = watched.expiryProposedAt === null || now - watched.expiryProposedAt > expiryRepeatMs;
      if (now - watched.since <= session.ttlMs || !again) continue;
      watched.expiryProposedAt = now;
      expiries.push({ type: 'session-expired', session: session.id, renewal: session.renewal });
    }
    // All that are alive are watched now: any more have ended.
    if (this.#sessions.size > state.sessions.size)
      for (const id of this.#sessions.keys()) if (state.sessions.get(id) === null) this.#sessions.delete(id);
    return expiries;
  }

  #watch(now: Instant, session: SessionId, renewal: number): WatchedSession {
    const known = this.#sessions.get(session);
    if (known?.renewal === renewal) return known;
    const fresh = { renewal, since: now, expiryProposedAt: null };
    this.#sessions.set(session, fresh);
    return fresh;
  }

  /** Milliseconds left of a session's lease by this coordinator's clock; null for sessions it has not watched yet. */
  leaseLeftMs(now: Instant, session: SessionId, ttlMs: number): number | null {
    const watched = this.#sessions.get(session);
    return watched === undefined ? null : Math.max(0, ttlMs - (now - watched.since));
  }

  /** Which voters the swarm should have, or null when it has them. */
  voters(
    now: Instant,
    view: {
      readonly config: VoterConfig;
      readonly committed: Slot;
      readonly members: ReadonlySet<NodeId>;
      readonly ranks: RankTable;
      readonly hoursOf: (node: NodeId) => number;
    },
  ): readonly Seat[] | null {
    const heard = this.#attendance.heard(now).filter(({ node }) => node !== this.#self.node);
    const own = { ...this.#self, committed: view.committed, steadyMs: Number.POSITIVE_INFINITY };
    const candidates: Candidate[] = [own, ...heard].map(({ node, incarnation, committed, steadyMs }) => ({
      node,
      incarnation,
      rank: view.ranks.rankOf(node) ?? voterIn(view.config, node)?.rank ?? newSeatRank,
      pin: view.ranks.pinOf(node),
      lag: view.committed - committed,
      steadyMs,
    }));
    return chooseVoters({
      self: this.#self.node,
      seats: ranked(view.config.voters, view.ranks),
      candidates,
      isMember: (node) => view.members.has(node),
      departing: this.#departing,
      absentMs: (node) => this.#attendance.absentMs(now, node),
      hoursOf: view.hoursOf,
      timing: this.#timing,
    });
  }
}
