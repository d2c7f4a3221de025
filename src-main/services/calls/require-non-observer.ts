import { FailureError, storedFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { checkPermission, workersMay } from '../../core/state-machine/permissions.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';

export interface CallerDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
}

/**
 * Returns the running peer, or throws if it is an observer. Other machines would otherwise refuse it later, one
 * connection at a time.
 */
export function requireNonObserver<Peer extends CallerDependencies>(holder: PeerHolder<Peer>, action: Text): Peer {
  const peer = requirePeer(holder);
  const refusal = checkPermission(peer.membership.member(peer.self)?.role ?? 'observer', workersMay(action));
  if (refusal !== null) throw new FailureError(storedFailure(refusal));
  return peer;
}
