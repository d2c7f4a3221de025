import type { NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import type { MemberRole } from '../../../shared/domain/member.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { ElectionMessage } from '../election/messages.ts';
import type { Departure } from '../membership/voter-selection-input.ts';
import type { Effect } from '../machine/effect.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { PaxosDurableRecord, Snapshot } from '../paxos/durable-records.ts';
import type { PaxosMessage } from '../paxos/messages.ts';
import type { Victory } from '../paxos/replica-outcome.ts';
import type { Voter, VoterConfig } from '../paxos/voters.ts';
import type { CommandResult, LoggedRequest, Request } from '../state-machine/command.ts';
import type { UptimeRecord } from '../ranks/uptime-record.ts';
import type { StateEvent } from '../state-machine/events.ts';
import type { SchedulerCommand } from '../tasks/commands.ts';
import type { Checkpoint, Divergence } from './checkpoints.ts';
import type { OutdatedVersion } from './level-gate.ts';

/**
 * A member forwards its requests to the coordinator. The only reply is a refusal; on success the member sees them
 * applied in its own log.
 */
export type ProposalMessage =
  | { readonly type: 'propose'; readonly requests: readonly Request[] }
  | {
      readonly type: 'propose-refused';
      readonly sequences: readonly number[];
      readonly failure: Failure;
      /** The node that the sender believes is the coordinator. */
      readonly coordinator: NodeId | null;
    };

/**
 * Tells the coordinator that the sender is departing, so that its voter seat can be reassigned. Null withdraws the
 * announcement.
 */
export interface DepartingMessage {
  readonly type: 'departing';
  readonly departure: Departure | null;
}

/** The coordinator's answer to a voter that stops or sleeps: the voters stay as they are, and it need not wait. */
interface SeatKeptMessage {
  readonly type: 'seat-kept';
}

/** Tells every member that the sender is about to remove `node`, or itself, so that this machine stops being a voter. */
interface RemovingMessage {
  readonly type: 'removing';
  readonly node: NodeId;
}

/** A member asks the coordinator for its commit index, for linearizable reads. Each attempt has its own number. */
export type ReadMessage =
  | { readonly type: 'read-index'; readonly attempt: number }
  /** Every write that was complete when the attempt arrived is at or below `slot`. Null if the sender cannot answer. */
  | { readonly type: 'read-index-answer'; readonly attempt: number; readonly slot: Slot | null };

/** The coordinator's answer to the session renewals that got no log entry. */
export interface LeasesExtendedMessage {
  readonly type: 'leases-extended';
  readonly epoch: number;
  readonly slot: Slot;
  /** The latest such renewal of each session, or 0, in the order of the sessions at `slot`. */
  readonly renewals: readonly number[];
}

/** The coordinator of this ballot permits one voter to prepare even though the coordinator is alive. */
export interface TakeOverMessage {
  readonly type: 'take-over';
  readonly ballot: Ballot;
  /** For display only. */
  readonly reason: Text;
}

/** Messages that compare the machines' checkpoints. */
export type ComparisonMessage =
  /**
   * To the coordinator: the sender's checkpoint. From the coordinator: one whose hash chain has an earlier origin than
   * the receiver's.
   */
  | { readonly type: 'checkpoint'; readonly checkpoint: Checkpoint }
  /** From the coordinator: the receiver's checkpoint differs from this one, which a majority has if `settled` is true. */
  | { readonly type: 'divergence'; readonly checkpoint: Checkpoint; readonly settled: boolean };

export type NodeMessage =
  | ElectionMessage
  | PaxosMessage<LoggedRequest>
  | ProposalMessage
  | DepartingMessage
  | SeatKeptMessage
  | RemovingMessage
  | ReadMessage
  | LeasesExtendedMessage
  | TakeOverMessage
  | ComparisonMessage;

export type NodeDurableRecord = PaxosDurableRecord<LoggedRequest>;

export type NodeTimer =
  | 'heartbeat'
  | 'suspect'
  | 'election'
  | 'retry'
  | 'sessions'
  | 'placement'
  | 'copy'
  | 'commit-news'
  | 'crowd-news'
  | 'group-commit';

/** The durable state that a node loads at startup. */
export interface RecoveredNodeData {
  /** The latest snapshot; a founder's first one is at slot 0, a joiner has none. */
  readonly snapshot: Snapshot | null;
  /** Every durable record after the snapshot, in the order written. */
  readonly facts: readonly NodeDurableRecord[];
}

export type NodeInput =
  | { readonly type: 'started' }
  | { readonly type: 'received'; readonly from: NodeId; readonly message: NodeMessage }
  | { readonly type: 'timer'; readonly timer: NodeTimer }
  | { readonly type: 'peer-connected'; readonly peer: NodeId }
  /** A closed connection is a strong hint that the peer is gone. */
  | { readonly type: 'peer-disconnected'; readonly peer: NodeId }
  /** The signed membership set known to this node. Messages from other machines are ignored. */
  | { readonly type: 'members-changed'; readonly members: readonly MemberRole[] }
  /** Requests of this node's own services, in order. Those of one event-loop turn are batched on their way to the log. */
  | { readonly type: 'requested'; readonly requests: readonly Request[] }
  /** Refuses a request of this node with `failure`, unless it has been handed to a coordinator. */
  | { readonly type: 'withdraw'; readonly request: Request; readonly failure: Failure }
  /** Linearizable reads of this node's own services; every id is new. Those of one event-loop turn share a round. */
  | { readonly type: 'read-requested'; readonly ids: readonly number[] }
  /** Hands coordination to voter `to`, or to the best voter if null. Ignored unless this node is the coordinator. */
  | { readonly type: 'hand-over'; readonly to: NodeId | null; readonly reason: string }
  /** The clock jumped or the machine slept, so all knowledge of other nodes is stale. */
  | { readonly type: 'woke' }
  /** This machine is about to go offline, permanently or temporarily. Null means that it stays or is back. */
  | { readonly type: 'departing'; readonly departure: Departure | null }
  /** This machine is about to remove `node`, or itself. Must be repeated until the revocation is signed. */
  | { readonly type: 'removing'; readonly node: NodeId }
  /** The disk is full. Until `disk-ready`, only essential commands are admitted and another node should coordinate. */
  | { readonly type: 'disk-full' }
  | { readonly type: 'disk-ready' }
  /**
   * A user ordered a new epoch: refuse lower epochs from now on, and send this node's log to `to`, which opens the
   * epoch.
   */
  | { readonly type: 'promise-epoch'; readonly epoch: number; readonly to: NodeId }
  /** Opens `epoch` with these voters, once every machine in `from` has promised the epoch to this one. */
  | {
      readonly type: 'open-epoch';
      readonly epoch: number;
      readonly voters: readonly Voter[];
      readonly from: readonly NodeId[];
    }
  /** A user has reviewed the set-aside requests, which can now be discarded. */
  | { readonly type: 'reviewed' }
  /** Proposes a decision of the scheduler. Ignored unless this node is the coordinator. */
  | { readonly type: 'assign'; readonly command: SchedulerCommand };

export type NodeRole = 'learner' | 'voter' | 'candidate' | 'coordinator';

export type NodeEvent =
  /** An entry took effect at `slot`. `request` is null for barriers, stop-signs and no-ops. */
  | {
      readonly type: 'applied';
      readonly slot: Slot;
      readonly request: Request | null;
      readonly result: CommandResult;
      readonly events: readonly StateEvent[];
    }
  /** The state was replaced by a snapshot at `slot`. Anything derived from events must be re-read from the state. */
  | { readonly type: 'state-replaced'; readonly slot: Slot }
  /**
   * A request of this node took effect without an entry of its own being applied here: before an installed snapshot, or as
   * a batched or unlogged renewal.
   */
  | { readonly type: 'request-answered'; readonly request: Request; readonly result: CommandResult }
  | { readonly type: 'request-refused'; readonly sequence: number; readonly failure: Failure }
  /** These sessions were renewed without a log entry. `isBatched`: the swarm is large and renews at the coordinator's pace. */
  | { readonly type: 'leases-extended'; readonly sessions: readonly SessionId[]; readonly isBatched: boolean }
  /** The state now includes every write that was complete when the read was requested, and possibly later ones. */
  | { readonly type: 'read-ready'; readonly id: number; readonly slot: Slot }
  | { readonly type: 'read-failed'; readonly id: number; readonly failure: Failure }
  | { readonly type: 'role-changed'; readonly role: NodeRole; readonly ballot: Ballot | null; readonly reason: Text }
  /** `coordinator` is null if none is heard. */
  | {
      readonly type: 'coordinator-changed';
      readonly coordinator: NodeId | null;
      readonly ballot: Ballot | null;
      readonly reason: Text;
      /** Set on the node that won. */
      readonly victory?: Victory;
    }
  /**
   * A machine, possibly this one, has a different log or state than others. If it is this one and the divergence is
   * settled, this node has stopped and must rejoin as a new incarnation from the others' data.
   */
  | { readonly type: 'diverged'; readonly divergence: Divergence }
  /** The swarm's feature level is above what this version supports. The node has stopped and leaves its disk untouched. */
  | { readonly type: 'outdated'; readonly outdated: OutdatedVersion }
  | { readonly type: 'config-changed'; readonly config: VoterConfig }
  /** A new hour has started, and the uptime observations should be saved for the next run of the process. */
  | { readonly type: 'hours-counted'; readonly evidence: UptimeRecord }
  /** Compaction: this snapshot now replaces the log up to its slot. */
  | { readonly type: 'snapshot-taken'; readonly snapshot: Snapshot };

export type NodeEffect = Effect<NodeId, NodeMessage, NodeDurableRecord, NodeEvent, NodeTimer>;
