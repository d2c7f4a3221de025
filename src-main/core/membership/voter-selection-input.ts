import type { NodeId } from '../../../shared/domain/ids.ts';
import type { RankPin } from '../ranks/rank-table.ts';

/** Why a machine is about to go offline: permanently, or until it wakes or restarts. */
export type Departure = 'leave' | 'shutdown' | 'suspend';

/** A live machine that could become a voter. */
export interface VoterCandidate {
  readonly node: NodeId;
  readonly incarnation: string;
  readonly rank: number;
  /** The role preference that a user set for the machine. */
  readonly pin: RankPin;
  /** How many slots the machine lags behind the coordinator. */
  readonly lag: number;
  /** How long the machine has answered without a gap, in milliseconds. */
  readonly steadyMs: number;
}

export interface VoterSeat {
  readonly node: NodeId;
  readonly incarnation: string;
  readonly rank: number;
}

export interface VoterSelectionInput {
  readonly self: NodeId;
  readonly seats: readonly VoterSeat[];
  /** The live machines, including this one. */
  readonly candidates: readonly VoterCandidate[];
  readonly isMember: (node: NodeId) => boolean;
  readonly memberCount: number;
  readonly departing: ReadonlyMap<NodeId, Departure>;
  /** How long a machine has been silent, in milliseconds. */
  readonly absentMs: (node: NodeId) => number;
  /**
   * Hours of the last weeks in which this machine saw `node` online; for this machine itself, its hours awake. 0 if
   * unknown.
   */
  readonly hoursOf: (node: NodeId) => number;
  readonly timing: {
    readonly voterSettleMs: number;
    readonly voterSilentMs: number;
    readonly voterStableMs: number;
  };
}
