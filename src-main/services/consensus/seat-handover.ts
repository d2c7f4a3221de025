import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Departure } from '../../core/membership/choice.ts';
import { voterIn } from '../../core/paxos/voters.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { Replica } from '../log/replica.ts';

/** Between looks at whether the seat has another holder. */
const lookMs = 50;

/** What a hand-over looks at and says. */
interface DepartingPeer {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly network: Pick<PeerNetwork, 'peers'>;
  announceDeparture(departure: Departure | null): void;
}

/**
 * Says goodbye while it can still be heard and waits, at most `withinMs`, until the others go on without this seat:
 * the next configuration has a coordinator, so nobody will ask this machine for the stop-sign any more.
 * Answers whether they do. A machine that nobody hears, or whose single vote stays where it is, does not wait: it
 * coordinates itself, so it knows at once whether somebody awake inherits the vote.
 */
export async function handOverSeat(
  peer: DepartingPeer,
  { departure, withinMs, clock }: { readonly departure: Departure; readonly withinMs: number; readonly clock: Clock },
): Promise<boolean> {
  if (!hasSeat(peer) || !isHeard(peer)) return true;
  peer.announceDeparture(departure);
  if (departure !== 'leave' && keepsSingleVote(peer)) return true;
  const deadline = clock.now() + withinMs;
  while (!goesOnWithout(peer, peer.self)) {
    if (clock.now() >= deadline || !isHeard(peer)) return false;
    await new Promise<void>((resolve) => clock.setTimer(lookMs, resolve));
  }
  return true;
}

function hasSeat({ self, replica }: DepartingPeer): boolean {
  const { config } = replica.status();
  return config !== null && voterIn(config, self) !== undefined;
}

function keepsSingleVote({ replica }: DepartingPeer): boolean {
  const { config, changingVoters } = replica.status();
  return config?.voters.length === 1 && !changingVoters;
}

const isHeard = (peer: DepartingPeer): boolean => peer.network.peers().some((link) => link.connected);

function goesOnWithout({ replica }: DepartingPeer, node: NodeId): boolean {
  const { config, coordinator, ballot } = replica.status();
  if (config === null || voterIn(config, node) !== undefined) return false;
  return coordinator !== null && ballot?.config === config.id;
}
