import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import { majority, voterCounts } from '../machine/quorum.ts';

/**
 * A voter: a machine plus the incarnation of its state directory, so that a machine with a wiped disk is a different
 * voter.
 */
export interface Voter {
  readonly node: NodeId;
  /** Generated when the state directory was created. */
  readonly incarnation: string;
  /** Higher ranks are preferred as coordinator. Fixed within a configuration. */
  readonly rank: number;
}

/** The last valid slot of an epoch that was ended by a forced new quorum. */
export interface EpochCut {
  readonly epoch: number;
  readonly lastSlot: Slot;
}

/** The voter set for a range of the log: from `firstSlot` to the stop-sign that ends it. */
export interface VoterConfig {
  readonly epoch: number;
  readonly id: number;
  readonly firstSlot: Slot;
  readonly voters: readonly Voter[];
  /** The epochs before this one, in order. */
  readonly cuts: readonly EpochCut[];
}

/** Whether a configuration may have these voters: an allowed number of them, and each machine once. */
export const isValidVoterSet = (voters: readonly Voter[]): boolean =>
  voterCounts.includes(voters.length) && new Set(voters.map(({ node }) => node)).size === voters.length;

export const quorumOf = (config: VoterConfig): number => majority(config.voters.length);

export const findVoter = (config: VoterConfig, node: NodeId): Voter | undefined =>
  config.voters.find((voter) => voter.node === node);

export const isVoter = (config: VoterConfig, node: NodeId, incarnation: string): boolean =>
  findVoter(config, node)?.incarnation === incarnation;
