import type { NodeId, SessionId, Slot } from '../../shared/domain/ids.ts';
import type { NodeMessage } from '../core/node/messages.ts';
import type { Ballot } from '../core/paxos/ballot.ts';

/** What a voter may pass on for another machine: a sign of life with the entries it tells of, and its answer with a renewal. */
export type Passable = Extract<NodeMessage, { type: 'learn-reply' | 'heartbeat' | 'heartbeat-ack' | 'propose' }>;

/** What one machine has said. */
export interface Parcel {
  readonly from: NodeId;
  readonly messages: readonly Passable[];
}

/** A machine without a seat that has answered, and asks for the renewal of its session. */
export interface TallyLine {
  readonly client: string;
  readonly sequence: number;
  readonly answeredBelow: number;
  readonly renewal: number;
  /** Absent where it is named as the client is. */
  readonly session?: SessionId | undefined;
}

/** Parcels in short: all these machines have the log up to `committed`. */
export interface Tally {
  readonly type: 'tally';
  readonly ballot: Ballot;
  readonly beat: number;
  readonly committed: Slot;
  readonly lines: readonly TallyLine[];
}

/** Messages on their way through a voter. No node sees these, only what is in them. */
export type RelayMessage =
  /** To a voter: the same for each of these machines. */
  | { readonly type: 'pass-on'; readonly to: readonly NodeId[]; readonly messages: readonly Passable[] }
  /** From a voter. */
  | { readonly type: 'passed-on'; readonly parcels: readonly Parcel[] }
  | Tally;

export type WireMessage = NodeMessage | RelayMessage;

/** Machines that one such message names. */
export const relayedMachinesMax = 256;
/** Messages of one machine in it. */
export const relayedMessagesMax = 2;
