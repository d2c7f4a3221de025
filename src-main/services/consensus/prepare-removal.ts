/** Takes a machine out of the voters before it is removed or leaves (docs/protocols/membership.md). */
import { failureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import { sentences } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { RemovalAttempt, RemovalRefusal, RemovalVerdict } from '../../core/membership/removal-rule.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { pause } from '../common/backoff.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { QuorumRecovery } from '../recovery/quorum-recovery.ts';
import type { Replica } from '../replica/replica.ts';

const pollMs = 100;
/** Short enough for the announcement to be repeated long before it expires. */
const readTimeoutMs = 1_000;

export interface RemovingPeer {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly recovery: Pick<QuorumRecovery, 'votes'>;
  announceRemoval(node: NodeId): void;
  judgeRemoval(attempt: RemovalAttempt): RemovalVerdict;
}

/**
 * Has the target's vote moved to other machines, and waits for that. Returns null if the revocation may be signed now, and
 * otherwise why the swarm still needs the target. Throws `cancelled` if `signal` aborts.
 */
export async function prepareRemoval(peer: RemovingPeer, target: NodeId, signal: AbortSignal): Promise<Failure | null> {
  const refusal = await waitForVerdict(peer, target, signal);
  return refusal && describeRefusal(peer, target, refusal);
}

async function waitForVerdict(peer: RemovingPeer, target: NodeId, signal: AbortSignal): Promise<RemovalRefusal | null> {
  const { clock, replica, recovery } = peer;
  const startedAt = clock.now();
  do {
    peer.announceRemoval(target);
    const read = await replica.readIndex(AbortSignal.timeout(readTimeoutMs));
    const verdict = peer.judgeRemoval({
      target,
      waitedMs: clock.now() - startedAt,
      readSlot: read.ok ? read.value : null,
      lostVotes: recovery.votes.renewed,
    });
    if (verdict.type === 'refuse') return verdict;
    if (verdict.type === 'remove' && !signal.aborted) return null;
  } while (await pause(clock, pollMs, signal));
  throw failureError('cancelled', msg('swarm.removalCancelled'));
}

/** Says why the swarm needs the target, and what to do. */
export function describeRefusal(
  { self, membership }: Pick<RemovingPeer, 'self' | 'membership'>,
  target: NodeId,
  { isOnlyVoter, offline }: RemovalRefusal,
): Failure {
  const nameOf = (node: NodeId): string => nodeRef(membership, node).name;
  const name = nameOf(target);
  const message = msg(isOnlyVoter ? 'swarm.onlyVoter' : 'swarm.neededForMajority', { name });
  if (target === self) return makeFailure('precondition-failed', message, msg('swarm.turnOnOrLeaveAnyway'));
  const remedy =
    offline.length > 0
      ? msg('swarm.turnOnAndRetry', { names: formatNameList(offline.map(nameOf)) })
      : msg('swarm.retryOrLeaveThere', { name });
  const lastResort = msg('swarm.removeAnyway', {
    machine: quoteShellCommand([name]),
    abandoned: quoteShellCommand([...new Set([target, ...offline])].map(nameOf)),
  });
  return makeFailure('precondition-failed', message, sentences(remedy, lastResort));
}
