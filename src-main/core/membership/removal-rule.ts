import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import { majority } from '../machine/quorum.ts';

/** How long a removal waits for the vote to move, while a majority of the voters is connected. */
export const voteMoveMs = 8_000;
/** How long it waits otherwise, in case the voters are only just connecting. */
export const votersConnectMs = 3_000;

/** A removal that this machine has announced, but not signed yet. */
export interface RemovalAttempt {
  readonly target: NodeId;
  readonly waitedMs: number;
  /** The result of a linearizable read that started after the announcement; null if there is none. */
  readonly readSlot: Slot | null;
  /** Voters that are connected, but have lost the state directory that held their vote. */
  readonly lostVotes: readonly NodeId[];
}

/** What the removing machine knows of the swarm. */
export interface RemovalView {
  readonly self: NodeId;
  /** Null until this machine has received the log. */
  readonly config: { readonly firstSlot: Slot; readonly voters: readonly { readonly node: NodeId }[] } | null;
  readonly committed: Slot;
  readonly isMember: (node: NodeId) => boolean;
  readonly isConnected: (node: NodeId) => boolean;
  /** Whether the machine's own removal has been announced. */
  readonly isLeaving: (node: NodeId) => boolean;
}

export interface RemovalRefusal {
  readonly type: 'refuse';
  readonly isOnlyVoter: boolean;
  /** The voters that are not connected, which may include the target. */
  readonly offline: readonly NodeId[];
}

export type RemovalVerdict = { readonly type: 'remove' | 'wait' } | RemovalRefusal;

/** Whether so many voters have been removed that the rest can never be a majority. */
export const isMajorityRemoved = (voters: readonly NodeId[], isMember: (node: NodeId) => boolean): boolean =>
  voters.length > 0 && voters.filter(isMember).length < majority(voters.length);

/**
 * Decides whether a machine may be removed now, or leave (docs/protocols/membership.md). The others ignore it from then
 * on, its votes included, so it first has to stop being a voter. If its vote does not move in time, it may go only if a
 * majority of the voters remains.
 */
export function judgeRemoval(attempt: RemovalAttempt, view: RemovalView): RemovalVerdict {
  const { target, waitedMs, readSlot, lostVotes } = attempt;
  const { self, config, committed } = view;
  if (config === null) {
    // Even a machine without the log may be about to get the vote, until its announcement has arrived.
    if (target === self) return { type: waitedMs < votersConnectMs ? 'wait' : 'remove' };
    return waitedMs < voteMoveMs ? { type: 'wait' } : { type: 'refuse', isOnlyVoter: false, offline: [] };
  }
  const voters = config.voters.map(({ node }) => node);
  const isVoter = voters.includes(target);
  const isConfirmed = readSlot !== null && readSlot >= config.firstSlot;
  if (isConfirmed && !isVoter) return { type: 'remove' };

  const needed = majority(voters.length);
  const isOnline = (node: NodeId): boolean => node === self || view.isConnected(node);
  const able = voters.filter((node) => view.isMember(node) && !lostVotes.includes(node));
  const hasMajority = able.filter(isOnline).length >= needed;
  if (waitedMs < (hasMajority ? voteMoveMs : votersConnectMs)) return { type: 'wait' };
  // Only a forced new quorum helps this swarm, with or without the target.
  if (!isConfirmed && able.length < needed) return { type: 'remove' };

  // Offline voters do not count, since they may have made the target the only voter without this machine's knowledge.
  // A machine would know that of itself, so it may leave a swarm that is waiting for its voters anyway.
  const countsOffline = target === self && !hasMajority;
  const remaining = able.filter(
    (node) => node !== target && !view.isLeaving(node) && (countsOffline || isOnline(node)),
  );
  // Until the voters have chosen an entry, the target may be the only one to know that they are the voters.
  const hasBegun = committed >= config.firstSlot;
  if (hasBegun && (!isVoter || remaining.length >= needed)) return { type: 'remove' };
  return {
    type: 'refuse',
    isOnlyVoter: isVoter && voters.length === 1,
    offline: able.filter((node) => !isOnline(node)),
  };
}
