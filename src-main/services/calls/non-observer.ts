import { FailureError } from '../../../shared/domain/failure.ts';
import { notAllowed, workers } from '../../core/state-machine/rights.ts';
import { requirePeer, type PeerHolder, type RunningPeer } from '../common/running-peer.ts';

/** The running peer. An observer is refused here, rather than later and one connection at a time by other machines. */
export function requireNonObserver(holder: PeerHolder, action: string): RunningPeer {
  const peer = requirePeer(holder);
  const refusal = notAllowed(peer.membership.member(peer.self)?.role ?? 'observer', workers(action));
  if (refusal !== null) throw new FailureError(refusal);
  return peer;
}
