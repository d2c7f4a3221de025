import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { Ballot } from './ballot.ts';
import type { LogChain } from './hash-chain.ts';
import type { Entry } from './messages.ts';
import type { VoterConfig } from './voters.ts';
import type { LazyText } from '../machine/lazy-text.ts';

/** The records that must survive a crash; nothing else is written to the journal. Replayed in the order written. */
export type PaxosDurableRecord<Payload> =
  | { readonly type: 'promised'; readonly ballot: Ballot }
  | {
      readonly type: 'accepted';
      readonly ballot: Ballot;
      readonly firstSlot: Slot;
      readonly entries: readonly Entry<Payload>[];
    }
  /** Entries known to be chosen, learned from a replica. */
  | { readonly type: 'learned'; readonly firstSlot: Slot; readonly entries: readonly Entry<Payload>[] }
  /** The promise, made to node `to`, to refuse all lower epochs. */
  | { readonly type: 'epoch-promised'; readonly epoch: number; readonly to: NodeId }
  /** Entries of an ended epoch that this machine had and the next epoch lacks. */
  | { readonly type: 'set-aside'; readonly epoch: number; readonly entries: readonly Entry<Payload>[] }
  /** A user has reviewed all set-aside entries. */
  | { readonly type: 'reviewed' }
  /** This node's votes up to this slot are chosen. Written without a barrier. */
  | { readonly type: 'committed'; readonly slot: Slot };

/** Replaces every record about slots up to `slot`. `state` is the serialised state machine. */
export interface Snapshot {
  readonly slot: Slot;
  /** The configuration in force at `slot` + 1. */
  readonly config: VoterConfig;
  readonly state: string | LazyText;
  /** Hash chain of the log up to `slot`; null in a snapshot from an earlier version. */
  readonly chain: LogChain | null;
}
