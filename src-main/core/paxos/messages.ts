import type { Slot } from '../../../shared/domain/ids.ts';
import type { Ballot } from './ballot.ts';
import type { LogChain } from './hash-chain.ts';
import type { Voter, VoterConfig } from './voters.ts';

/** The contents of a log slot. `Payload` belongs to the state machine and is opaque to Paxos. */
export type Entry<Payload> =
  | { readonly type: 'payload'; readonly payload: Payload }
  /** Fills a gap that a new coordinator found. */
  | { readonly type: 'no-op' }
  /** The barrier entry of a new coordinator's ballot. The coordinator serves requests once it is chosen. */
  | { readonly type: 'open'; readonly ballot: Ballot }
  /**
   * A stop-sign ends its configuration; the next one starts at the following slot with its own ballots (Stoppable
   * Paxos, 2008).
   */
  | { readonly type: 'stop-sign'; readonly voters: readonly Voter[] };

export interface Vote<Payload> {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly entry: Entry<Payload>;
}

export type RefusalReason =
  /** A higher ballot was promised. */
  | 'lower-ballot'
  /** The acceptor still hears from a live coordinator (leader stickiness). */
  | 'coordinator-alive'
  /** The acceptor's log has not reached the slot: it is catching up. */
  | 'behind'
  /** The configuration of the ballot has ended. */
  | 'stopped'
  /** The acceptor is not a voter in the ballot's configuration. */
  | 'not-a-voter';

/** The Multi-Paxos messages, named as in "Paxos Made Simple" (2001), plus those that disseminate chosen entries. */
export type PaxosMessage<Payload> =
  | {
      readonly type: 'prepare';
      readonly ballot: Ballot;
      readonly fromSlot: Slot;
      /** The ballot of the coordinator that handed over to this candidate; null in a normal election. */
      readonly leave: Ballot | null;
    }
  /** Carries every vote above the sender's own commit index. */
  | {
      readonly type: 'promise';
      readonly ballot: Ballot;
      readonly committed: Slot;
      readonly votes: readonly Vote<Payload>[];
    }
  | {
      readonly type: 'refuse';
      readonly ballot: Ballot;
      readonly reason: RefusalReason;
      readonly promised: Ballot | null;
      readonly committed: Slot;
    }
  | {
      readonly type: 'accept';
      readonly ballot: Ballot;
      readonly firstSlot: Slot;
      readonly entries: readonly Entry<Payload>[];
      readonly committed: Slot;
    }
  /** This acceptor's votes in `ballot` for these slots are on its disk. */
  | { readonly type: 'accepted'; readonly ballot: Ballot; readonly firstSlot: Slot; readonly lastSlot: Slot }
  /** A heartbeat, which also announces a phase-1 quorum. `beat` numbers the heartbeats for read and quorum checks. */
  | {
      readonly type: 'heartbeat';
      readonly ballot: Ballot;
      readonly committed: Slot;
      readonly beat: number;
      /** The sender's feature level. A receiver that does not support it must stop, however far its own log is. */
      readonly level: number;
      /** The longest gap until the receiver's next heartbeat when idle; absent for the normal interval. */
      readonly pauseMs?: number | undefined;
    }
  /**
   * `incarnation` identifies the answering state directory. A voter seat is offered to this incarnation, not to one
   * recorded in a session.
   */
  | {
      readonly type: 'heartbeat-ack';
      readonly ballot: Ballot;
      readonly beat: number;
      readonly committed: Slot;
      readonly incarnation: string;
      /**
       * Whether the sender counts towards a quorum: it has promised no higher ballot and is a voter in that
       * configuration.
       */
      readonly seated: boolean;
    }
  /** Asks any replica for chosen entries from a slot on. */
  | { readonly type: 'learn-request'; readonly fromSlot: Slot }
  | {
      readonly type: 'learn-reply';
      readonly firstSlot: Slot;
      readonly entries: readonly Entry<Payload>[];
      readonly committed: Slot;
    }
  /**
   * The reply when the requested entries are compacted: the part at `offsetChars` of the snapshot that covers slots up
   * to `slot`.
   */
  | {
      readonly type: 'snapshot-part';
      readonly slot: Slot;
      readonly config: VoterConfig;
      readonly chain: LogChain | null;
      readonly offsetChars: number;
      readonly totalChars: number;
      readonly text: string;
    }
  /**
   * Sent to the node that opens a new epoch, once the promise to refuse lower epochs is on disk. Carries the sender's
   * commit index and votes.
   */
  | {
      readonly type: 'epoch-promise';
      readonly epoch: number;
      readonly committed: Slot;
      readonly votes: readonly Vote<Payload>[];
    }
  | { readonly type: 'snapshot-request'; readonly slot: Slot; readonly offsetChars: number };
