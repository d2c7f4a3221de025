import type { Result } from '../../../shared/domain/failure.ts';
import type { LockName, NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import type { OutdatedVersion } from '../../core/node/level-gate.ts';
import type { NodeEvent, NodeRole } from '../../core/node/messages.ts';
import type { Ballot } from '../../core/paxos/ballot.ts';
import type { SingleCopyRange } from '../../core/paxos/backup-copies.ts';
import type { VoterConfig } from '../../core/paxos/voters.ts';
import type { Command, CommandResult } from '../../core/state-machine/command.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { ProposeOptions } from '../../runtime/request-tracker.ts';

/**
 * A timeout that never expires, for commands that must not be proposed twice: a second `session-opened` would count its
 * lease from a later time than the swarm does, and a second report would look stale.
 */
export const noTimeoutMs = 1e12;

export type { ProposeOptions };

/** This machine's copy of the replicated state, and the interface for changing it. */
export interface Replica {
  readonly self: NodeId;
  /** The state as applied on this machine. Do not keep it across an event: a snapshot may replace it entirely. */
  state(): SwarmStateView;
  /** Whether this machine has applied the entry that assigned the attempt. Another machine may be slightly ahead. */
  hasReached(attempt: AttemptKey): boolean;
  status(): ReplicaStatus;
  /**
   * Returns the result of applying the command, which takes effect at most once however often it is resent. A refusal
   * is returned as a failure. Only after `unknown-outcome` and `cancelled` may the command still take effect.
   */
  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>>;
  /**
   * For a linearizable read, `await readIndex()` and then call `state()` synchronously: the state then holds everything
   * that completed before the call. Fails with `no-coordinator`, `timed-out`, `limit-reached` or `cancelled`; the state
   * can then still be read, but may be stale.
   */
  readIndex(signal?: AbortSignal): Promise<Result<Slot>>;
  /** On the coordinator, the slot that each responding machine has reached. Empty on other machines. */
  progress(): ReadonlyMap<NodeId, Slot>;
  /** On the coordinator, the time left of a session's lease. Null on other machines. */
  leaseLeftMs(session: SessionId): number | null;
  /** On the coordinator, the time left of the delay of a lock that was lost at slot `since`. Null on other machines. */
  delayLeftMs(name: LockName, since: Slot, delayMs: number): number | null;
  /** Subscribes to events, delivered in log order after they are applied. Returns a function that unsubscribes. */
  onEvent(listener: (event: NodeEvent) => void): () => void;
  /** Like `onEvent`, for every log that holds jobs. Slots and sessions in these events may belong to a job log. */
  onJobEvent(listener: (event: NodeEvent) => void): () => void;
}

export interface ReplicaStatus {
  readonly role: NodeRole;
  readonly coordinator: NodeId | null;
  readonly ballot: Ballot | null;
  readonly config: VoterConfig | null;
  readonly committed: Slot;
  readonly applied: Slot;
  /** On a departing voter, whether it keeps its seat and may go. */
  readonly isSeatKept: boolean;
  /** On a sole voter, the entries that no other disk is known to hold. Null if there are none, and on any other machine. */
  readonly singleCopies: SingleCopyRange | null;
  /** The slot at which log and state were last compared with other machines; null before the first checkpoint. */
  readonly comparedSlot: Slot | null;
  /**
   * Set if the swarm's feature level is too new for this version of Skein, which then no longer takes part. Normally
   * null.
   */
  readonly outdated: OutdatedVersion | null;
}
