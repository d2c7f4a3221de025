import { ownerOf, type LockName, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import type { SwarmState } from '../state-machine/state.ts';
import type { SlotTimer } from './slot-timers.ts';

export const lockDelayKey = (name: LockName, since: Slot): string => `lock ${since}/${name}`;

/** Membership is not in the log, so a coordinator that has just come back may take this long to learn of a new member. */
const membershipSyncMs = 5_000;

/**
 * Returns the timers that the replicated state is waiting on: lock delays, the locks of former members and delayed queue
 * messages.
 */
export function pendingSlotTimers(state: SwarmState, members: ReadonlySet<NodeId>): readonly SlotTimer[] {
  const { locks, queues } = state;
  const timers = new Map(formerMembersLocks(state, members).map((timer) => [timer.key, timer]));
  for (const { name, delay } of locks.delays()) {
    // Delays of one lock that began at one slot end together, with the longest of them.
    const key = lockDelayKey(name, delay.since);
    const delayMs = Math.max(delay.delayMs, timers.get(key)?.delayMs ?? 0);
    timers.set(key, { key, delayMs, end: { type: 'lock-delay-ended', name, since: delay.since } });
  }
  for (const { queue, since, delayMs } of queues.delays()) {
    const key = `message ${since}/${delayMs}/${queue}`;
    timers.set(key, { key, delayMs, end: { type: 'rest-ended', queue, since, delayMs } });
  }
  return [...timers.values()];
}

/**
 * A lock that outlives its session can be released only by its machine, which a former member no longer can. Such locks
 * are force-released, and so get their lock delay.
 */
function formerMembersLocks(
  { locks, sessions, levels }: SwarmState,
  members: ReadonlySet<NodeId>,
): readonly SlotTimer[] {
  const isGone = (node: NodeId): boolean => !members.has(node) && sessions.ofNode(node) === null;
  return locks
    .claimedBy((session) => isGone(ownerOf(session)))
    .flatMap(({ name, holders }) =>
      holders.flatMap(({ node, token }): SlotTimer[] => {
        if (!isGone(node)) return [];
        const isShared = holders.some((other) => other.token === token && !isGone(other.node));
        // A machine that has yet to be updated may release every holder of the token, so the others must finish first.
        if (isShared && levels.isBelowBase) return [];
        const release = { name, expectedToken: token, by: 'Skein', reason: msgToStore('stored.formerMember') };
        const end = { type: 'lock-force-released', ...release, ...(isShared ? { node } : {}) } as const;
        return [{ key: `former-member/${node}/${token}/${name}`, delayMs: membershipSyncMs, end }];
      }),
    );
}
