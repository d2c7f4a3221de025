import { FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { notAllowed, workers } from '../../core/state-machine/rights.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';

export interface CallerDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
}

/** The running peer. An observer is refused here, rather than later and one connection at a time by other machines. */
export function requireNonObserver<Peer extends CallerDependencies>(holder: PeerHolder<Peer>, action: string): Peer {
  const peer = requirePeer(holder);
  const refusal = notAllowed(peer.membership.member(peer.self)?.role ?? 'observer', workers(action));
  if (refusal !== null) throw new FailureError(refusal);
  return peer;
}
