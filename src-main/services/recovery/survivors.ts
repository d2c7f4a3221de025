import type { NodeId } from '../../../shared/domain/ids.ts';
import { defaultVoterRank } from '../../core/membership/voter-selection.ts';
import type { ReplicaPosition } from '../../core/paxos/journal-replay.ts';
import type { Voter } from '../../core/paxos/voters.ts';
import type { ResponseOf } from '../../formats/request-type.ts';
import type { requests } from '../../formats/requests.ts';
import type { RecoveryOrder } from '../../swarm/recovery-order.ts';

/** The consensus state that one reachable machine would bring into a new epoch. */
export type Survivor = SurvivorStatus & { readonly node: NodeId };
type SurvivorStatus = ResponseOf<typeof requests.recoveryStatus>;

/** Orders survivors with the most advanced log first. */
export const byMostAdvanced = (left: Survivor, right: Survivor): number =>
  right.epoch - left.epoch ||
  right.config - left.config ||
  right.committed - left.committed ||
  right.votedThrough - left.votedThrough;

export interface VoteCount {
  /** The voters, as the most advanced machine knows them. */
  readonly voters: readonly NodeId[];
  /** The unreachable voters, which a recovery would abandon. */
  readonly abandon: readonly NodeId[];
  /** Voters that are reachable but have lost the state directory that held their vote. */
  readonly renewed: readonly NodeId[];
}

/** Finds the voters that cannot vote, given what the reachable machines have answered. */
export function countVotes(survivors: readonly Survivor[]): VoteCount {
  const { voters = [], seats = [] } = survivors.toSorted(byMostAdvanced)[0] ?? {};
  const incarnations = new Map(survivors.map(({ node, incarnation }) => [node, incarnation]));
  const abandon = voters.filter((voter) => !incarnations.has(voter));
  const renewed = voters.filter((voter, at) => {
    const seat = seats[at];
    return seat !== undefined && incarnations.has(voter) && incarnations.get(voter) !== seat;
  });
  return { voters, abandon, renewed };
}

/** The new voters: the machine that opens the epoch, plus two more if there are two. Never exactly two voters. */
export function chooseRecoveryVoters(survivors: readonly Survivor[], opener: NodeId): Voter[] {
  const others = survivors.filter(({ node }) => node !== opener).slice(0, 2);
  const chosen = survivors.filter(
    ({ node }) => node === opener || (others.length === 2 && others.some((o) => o.node === node)),
  );
  return chosen.map(({ node, incarnation }) => ({ node, incarnation, rank: defaultVoterRank }));
}

/**
 * Whether a machine may promise this order's epoch. It may promise again to the same opener, to resume an interrupted
 * opening.
 */
export const mayPromise = (
  { epoch, epochPromised, epochPromisedTo }: Pick<Survivor, 'epoch' | 'epochPromised' | 'epochPromisedTo'>,
  order: RecoveryOrder,
): boolean =>
  order.epoch > epoch &&
  (order.epoch > epochPromised || (order.epoch === epochPromised && epochPromisedTo === order.opener));

/** A machine's response to a `status` request. */
export const encodeSurvivorStatus = (advance: ReplicaPosition, orders: readonly object[]): SurvivorStatus => ({
  incarnation: advance.incarnation,
  epochPromised: advance.epochPromised,
  epochPromisedTo: advance.epochPromisedTo,
  epoch: advance.config?.epoch ?? 0,
  config: advance.config?.id ?? 0,
  voters: advance.config?.voters.map(({ node }) => node) ?? [],
  seats: advance.config?.voters.map((voter) => voter.incarnation) ?? [],
  committed: advance.committed,
  votedThrough: advance.votedThrough,
  orders,
});
