import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import { sameBallot, type Ballot } from '../paxos/ballot.ts';

/** The part of the replica that a ReadIndex round uses. */
export interface ReadableReplica {
  readonly committed: Slot;
  readonly ballot: Ballot | null;
  /** Whether the barrier entry of this coordinator's ballot is chosen. */
  readonly serving: boolean;
  /** The latest heartbeat that a quorum of voters has acknowledged under this coordinator's ballot. */
  readonly confirmedBeat: number;
  /** Sends a new heartbeat to all voters and returns its number. */
  confirm(now: Instant): number;
}

export interface ReadIndexReply {
  readonly to: NodeId;
  readonly attempt: number;
  /** The read index; null if this node cannot serve the read. */
  readonly slot: Slot | null;
}

interface Round {
  readonly ballot: Ballot | null;
  readonly beat: number;
  readonly index: Slot;
  readonly attempts: ReadonlyMap<NodeId, number>;
}

/**
 * The coordinator's part in linearizable reads (ReadIndex; Ongaro 2014, section 6.4): it records its commit index and
 * then confirms, with a heartbeat sent after the request arrived, that no quorum follows a higher ballot. Before its
 * own-ballot barrier the commit index may miss what earlier coordinators had chosen, so requests wait for the barrier.
 * Many requests share one round, and one round runs at a time. Each node has at most one attempt pending.
 */
export class ReadIndexRounds {
  #waiting = new Map<NodeId, number>();
  #round: Round | null = null;

  /** A node's later attempt replaces its earlier one, which the node no longer waits for. */
  ask(from: NodeId, attempt: number): void {
    this.#waiting.set(from, attempt);
  }

  /** Finishes the current round if it is confirmed, and starts the next if requests are waiting. */
  advance(now: Instant, replica: ReadableReplica): ReadIndexReply[] {
    if (!replica.serving) return [];
    const answers = this.#takeConfirmed(replica);
    if (this.#round !== null || this.#waiting.size === 0) return answers;
    const attempts = this.#waiting;
    const index = replica.committed;
    this.#waiting = new Map();
    this.#round = { ballot: replica.ballot, beat: replica.confirm(now), index, attempts };
    // A single voter is a quorum by itself.
    return [...answers, ...this.#takeConfirmed(replica)];
  }

  #takeConfirmed(replica: ReadableReplica): ReadIndexReply[] {
    const round = this.#round;
    if (round === null) return [];
    // Heartbeats are numbered within a ballot, so a round from another ballot must be repeated.
    if (!sameBallot(round.ballot, replica.ballot)) {
      this.#waiting = new Map([...round.attempts, ...this.#waiting]);
      this.#round = null;
      return [];
    }
    if (replica.confirmedBeat < round.beat) return [];
    this.#round = null;
    return [...round.attempts].map(([to, attempt]) => ({ to, attempt, slot: round.index }));
  }

  /** Called when coordination ends. Returns replies that tell the waiting nodes to ask elsewhere. */
  end(): ReadIndexReply[] {
    const attempts = [...(this.#round?.attempts ?? []), ...this.#waiting];
    this.#round = null;
    this.#waiting = new Map();
    return attempts.map(([to, attempt]) => ({ to, attempt, slot: null }));
  }
}
