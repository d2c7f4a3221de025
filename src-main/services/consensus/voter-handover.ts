import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Departure } from '../../core/membership/voter-selection-input.ts';
import { findVoter } from '../../core/paxos/voters.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { Replica } from '../replica/replica.ts';

/** How often to check whether the handover has completed. */
const pollMs = 50;

/** The parts of the running peer that a handover uses. */
export interface DepartingVoter {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly network: Pick<PeerNetwork, 'peers'>;
  announceDeparture(departure: Departure | null): void;
}

/**
 * Announces this voter's departure and waits up to `withinMs` until nobody needs it for a stop-sign: it is told that it
 * keeps its seat, or the next configuration, without it, has a coordinator. Returns whether that happened. Does not wait
 * if no peer is connected.
 */
export async function handOverVote(
  peer: DepartingVoter,
  { departure, withinMs, clock }: { readonly departure: Departure; readonly withinMs: number; readonly clock: Clock },
): Promise<boolean> {
  if (!isVoter(peer) || !isConnected(peer)) return true;
  peer.announceDeparture(departure);
  const deadline = clock.now() + withinMs;
  while (!peer.replica.status().isSeatKept && !hasCoordinatorWithout(peer, peer.self)) {
    if (clock.now() >= deadline || !isConnected(peer)) return false;
    await new Promise<void>((resolve) => clock.setTimer(pollMs, resolve));
  }
  return true;
}

function isVoter({ self, replica }: DepartingVoter): boolean {
  const { config } = replica.status();
  return config !== null && findVoter(config, self) !== undefined;
}

const isConnected = (peer: DepartingVoter): boolean => peer.network.peers().some((link) => link.connected);

function hasCoordinatorWithout({ replica }: DepartingVoter, node: NodeId): boolean {
  const { config, coordinator, ballot } = replica.status();
  if (config === null || findVoter(config, node) !== undefined) return false;
  return coordinator !== null && ballot?.config === config.id;
}
