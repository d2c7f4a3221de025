import type { Lock as LockView } from '../../../shared/contract/locks.ts';
import type { SessionId, NodeId } from '../../../shared/domain/ids.ts';
import { lockStatus } from '../../../shared/domain/lock-status.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { currentWording, parseForcedBy } from '../../../shared/language/stored-text.ts';
import { jobOfClaim, jobsSession } from '../../core/locks/job-waiters.ts';
import type { Lock, LockDelay, LockHolder, LockWaiter } from '../../core/locks/records.ts';
import { isStandbyClaim } from '../../core/locks/local-handoff.ts';
import { parseAttemptOwner } from '../../core/state-machine/apply-locks.ts';
import { isAttemptOwner } from '../../core/tasks/job.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { Replica } from '../replica/replica.ts';

export interface LocksViewDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: Pick<PeerNetwork, 'peers'>;
  readonly replica: Replica;
  readonly hints: Pick<PeerHints, 'leaseLeftMs' | 'absenceOf'>;
}

export const locksView = (peer: LocksViewDependencies): { locks: Unrendered<LockView>[] } => ({
  locks: peer.replica
    .state()
    .locks.list()
    .map((lock) => lockView(peer, lock)),
});

export function lockView(peer: LocksViewDependencies, lock: Lock): Unrendered<LockView> {
  const coordinator = peer.replica.status().coordinator;
  const reachable = new Set([peer.self, ...peer.network.peers().flatMap((link) => (link.connected ? [link.id] : []))]);
  const holderView = (holder: LockHolder): Unrendered<LockView>['holders'][number] => ({
    node: nodeRef(peer.membership, holder.node),
    owner: holder.owner,
    label: holder.label,
    token: holder.token,
    since: holder.since,
    leaseLeftMs: coordinator === null ? null : leaseLeft(peer, holder.session),
    leaseMs: peer.replica.state().sessions.get(holder.session)?.ttlMs ?? 0,
    reachable: reachable.has(holder.node),
    away: peer.hints.absenceOf(holder.node) ?? undefined,
    job: isAttemptOwner(holder.owner) ? parseAttemptOwner(holder.owner).job : undefined,
    mode: holder.mode.type,
    keeps: holder.keeps,
    delayMs: holder.delayMs,
  });
  const holders = lock.holders.map(holderView);
  const used = [...lock.holders, ...lock.waiters, ...lock.delays.map(({ holder }) => holder)].map(({ mode }) => mode);
  const facts = {
    name: lock.name,
    holder: holders[0] ?? null,
    holders,
    permits: used.flatMap((mode) => (mode.type === 'permit' ? mode.permits : []))[0] ?? null,
    delays: lock.delays.map((delay) => ({
      node: nodeRef(peer.membership, delay.holder.node),
      owner: delay.holder.owner,
      token: delay.holder.token,
      at: delay.at,
      delayMs: delay.delayMs,
      leftMs: coordinator === null ? null : delayLeft(peer, lock, delay),
    })),
    ready: reservedPositions(peer, lock),
    waiters: waitersOf(lock).map((waiter) => ({
      node: nodeRef(peer.membership, waiter.node),
      owner: waiter.owner,
      label: waiter.label,
      since: waiter.since,
      mode: waiter.mode.type,
      names: [...waiter.names],
      ...(waiter.session === jobsSession ? { job: jobOfClaim(waiter) } : {}),
    })),
    state: stateOf(lock, coordinator !== null),
    history: lock.history.map((tenure) => ({
      node: nodeRef(peer.membership, tenure.node),
      owner: tenure.owner,
      token: tenure.token,
      grantedAt: tenure.grantedAt,
      endedAt: tenure.endedAt,
      cause: tenure.cause ?? '',
      mode: tenure.mode.type,
      remark: currentWording(tenure.remark),
      ...(tenure.cause === 'forced' ? { forced: parseForcedBy(tenure.remark) } : {}),
    })),
  };
  return { ...facts, status: lockStatus(facts, coordinator !== null, peer.self) };
}

/** The lock's waiters, without the queue positions that machines reserve for clients that may return. */
export const waitersOf = (lock: Lock): readonly LockWaiter[] =>
  lock.waiters.filter((waiter) => !isStandbyClaim(waiter));

function reservedPositions(peer: LocksViewDependencies, lock: Lock): Unrendered<LockView>['ready'] {
  const ready = lock.waiters.filter(isStandbyClaim).map(({ node }) => node);
  return [...new Set(ready)].map((node) => ({
    node: nodeRef(peer.membership, node),
    places: ready.filter((each) => each === node).length,
  }));
}

function stateOf(lock: Lock, hasCoordinator: boolean): Unrendered<LockView>['state'] {
  if (lock.holders.length === 0 && lock.delays.length === 0) return 'free';
  if (!hasCoordinator) return 'uncertain';
  return lock.holders.length > 0 ? 'held' : 'delayed';
}

/** The coordinator counts a lease down. Other machines count from when they applied its renewal, which is never earlier. */
const leaseLeft = (peer: LocksViewDependencies, session: SessionId): number | null =>
  peer.replica.leaseLeftMs(session) ??
  peer.hints.leaseLeftMs(session, peer.replica.state().sessions.get(session)?.ttlMs ?? 0);

/** Only the coordinator counts a lock delay down; null on other machines. */
const delayLeft = (peer: LocksViewDependencies, lock: Lock, { since, delayMs }: LockDelay): number | null =>
  peer.replica.delayLeftMs(lock.name, since, delayMs);
