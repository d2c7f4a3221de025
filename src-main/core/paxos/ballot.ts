import { compareText, type NodeId } from '../../../shared/domain/ids.ts';

/**
 * A Paxos ballot, ordered by swarm epoch, configuration, round, rank and voter. Ballots are unique: a voter never
 * reuses a round, because it persists its own promise first.
 */
export interface Ballot {
  /** Incremented only by a forced quorum recovery. */
  readonly epoch: number;
  /** The configuration whose voters may promise this ballot. */
  readonly config: number;
  readonly round: number;
  readonly rank: number;
  readonly voter: NodeId;
}

export function compareBallots(left: Ballot, right: Ballot): number {
  return (
    left.epoch - right.epoch ||
    left.config - right.config ||
    left.round - right.round ||
    left.rank - right.rank ||
    compareText(left.voter, right.voter)
  );
}

export const sameBallot = (left: Ballot | null, right: Ballot | null): boolean =>
  left === right || (left !== null && right !== null && compareBallots(left, right) === 0);

export const formatBallot = (ballot: Ballot): string =>
  `${ballot.epoch}.${ballot.config}.${ballot.round}.${ballot.rank}.${ballot.voter.slice(-6)}`;
