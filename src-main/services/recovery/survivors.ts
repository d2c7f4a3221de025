import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { defaultVoterRank } from '../../core/membership/voter-selection.ts';
import type { ReplicaPosition } from '../../core/paxos/journal-replay.ts';
import type { Voter } from '../../core/paxos/voters.ts';
import type { RecoveryOrder } from '../../swarm/recovery-order.ts';
import { isRecord } from '../common/stream-messages.ts';

/** The consensus state that one reachable machine would bring into a new epoch. */
export interface Survivor {
  readonly node: NodeId;
  readonly incarnation: string;
  readonly epochPromised: number;
  /** The opener that the epoch was promised to. Null if none was promised, and from versions that do not report it. */
  readonly epochPromisedTo: string | null;
  readonly epoch: number;
  readonly config: number;
  readonly voters: readonly NodeId[];
  /** The incarnation of each of the `voters`; empty from versions that do not report it. */
  readonly seats: readonly string[];
  readonly committed: Slot;
  readonly votedThrough: Slot;
  /**
   * The recovery orders that the machine knows, unverified. Null if its version does not know or require second
   * signatures.
   */
  readonly orders: readonly unknown[] | null;
}

/** Orders survivors with the most advanced log first. */
export const byMostAdvanced = (left: Survivor, right: Survivor): number =>
  right.epoch - left.epoch ||
  right.config - left.config ||
  right.committed - left.committed ||
  right.votedThrough - left.votedThrough;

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
export const encodeSurvivorStatus = (advance: ReplicaPosition, orders: readonly object[]): object => ({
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

/** Decodes a `status` response. The peer is not trusted, so a malformed one yields null. */
export function readSurvivor(node: NodeId, answer: unknown): Survivor | null {
  if (!isRecord(answer)) return null;
  const { incarnation, epochPromised, epochPromisedTo, epoch, config, voters, committed, votedThrough } = answer;
  const seats = Array.isArray(answer['seats']) ? (answer['seats'] as readonly unknown[]) : [];
  const numbers = [epochPromised, epoch, config, committed, votedThrough];
  if (typeof incarnation !== 'string' || incarnation.length > 200 || !Array.isArray(voters) || voters.length > 16)
    return null;
  if (!numbers.every((value) => typeof value === 'number' && Number.isSafeInteger(value) && value >= 0)) return null;
  const [promised = 0, ownEpoch = 0, configId = 0, done = 0, voted = 0] = numbers as number[];
  return {
    node,
    incarnation,
    epochPromised: promised,
    epochPromisedTo: typeof epochPromisedTo === 'string' ? epochPromisedTo : null,
    epoch: ownEpoch,
    config: configId,
    voters: voters.filter((voter): voter is NodeId => typeof voter === 'string'),
    seats: seats.slice(0, voters.length).filter((seat) => typeof seat === 'string'),
    committed: slot(done),
    votedThrough: slot(voted),
    orders: Array.isArray(answer['orders']) ? answer['orders'] : null,
  };
}
