import { choiceWords, noLimits } from '../../../shared/domain/accept-limits.ts';
import type { Peer, PeersView } from '../../../shared/contract/peers.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { MachineFacts } from '../../../shared/domain/machine-facts.ts';
import { bytesText } from '../../../shared/domain/sizes.ts';
import type { Capacity } from '../../core/state-machine/command.ts';
import { voterIn } from '../../core/paxos/voters.ts';
import type { Member, MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/names.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import { restWords } from '../common/rest-words.ts';
import { pinAndRank } from '../consensus/pins.ts';
import type { Replica } from '../log/replica.ts';
import type { Hints } from './hints.ts';
import { versionsView } from './version-words.ts';
import type { Waker } from './waker.ts';

export interface PeersViewDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: PeerNetwork;
  readonly replica: Replica;
  readonly hints: Hints;
  readonly waker: Waker;
}

export const peersView = (peer: PeersViewDependencies): PeersView => ({
  peers: peer.membership.members().map((member) => peerView(peer, member)),
  versions: versionsView(peer),
});

function peerView(peer: PeersViewDependencies, member: Member): Peer {
  const { id } = member;
  const self = id === peer.self;
  const status = peer.replica.status();
  const state = peer.replica.state();
  const session = state.sessions.ofNode(id);
  const link = peer.network.peers().find((other) => other.id === id);
  const online = self || link?.connected === true;
  const voter = status.config === null ? undefined : voterIn(status.config, id);
  const load = peer.hints.load(id);
  const program = state.levels.programOf(id);
  const facts = state.inventory.factsOf(id);
  return {
    id,
    name: member.name,
    self,
    role: member.role,
    state: online ? 'online' : session !== null || peer.hints.lastSeen(id) !== null ? 'unreachable' : 'never-seen',
    away: online ? undefined : (peer.hints.absenceOf(id) ?? undefined),
    voter: voter !== undefined,
    coordinator: status.coordinator === id,
    ...pinAndRank(peer, id),
    os: session?.capacity.os ?? facts?.os ?? '',
    arch: session?.capacity.arch ?? facts?.arch ?? '',
    memoryBytes: session?.capacity.memoryBytes ?? facts?.memoryBytes ?? null,
    ...factsView(facts),
    slots: session?.capacity.slots ?? null,
    running: Math.min(session?.capacity.slots ?? 0, state.tasks.takenOn(id).slots),
    load: load?.load ?? null,
    loadAgeMs: peer.hints.loadAgeMs(id),
    version: program?.version ?? '',
    supports: program?.supports ?? null,
    accepts: session === null ? 'not here' : acceptWords(peer, id, session.capacity),
    rttMs: self ? 0 : peer.hints.roundTripMs(id),
    addresses: self ? [...peer.network.addresses()] : [...(link?.addresses ?? [])],
    ...(link?.via ? { via: nodeRef(peer.membership, link.via) } : {}),
    ...wakeableOf(peer, id),
    committed: self ? status.committed : (peer.replica.progress().get(id) ?? null),
    lastSeen: online ? Date.now() : peer.hints.lastSeen(id),
    joinedAt: member.joinedAt,
  };
}

/** Hardware addresses are nobody's business but of those that wake a machine. */
function factsView(facts: MachineFacts | null): Pick<Peer, 'facts'> {
  if (facts === null) return {};
  const { wake: _wake, graphics, tags, ...others } = facts;
  return { facts: { ...others, graphics: [...graphics], tags: [...tags] } };
}

function wakeableOf(peer: PeersViewDependencies, node: NodeId): Pick<Peer, 'wakeable'> {
  if (peer.waker.wakeableOf(node) === null) return {};
  const last = peer.waker.lastOf(node);
  return { wakeable: { wokenAgoMs: last?.agoMs ?? null, times: last?.times ?? 0 } };
}

function acceptWords(peer: PeersViewDependencies, node: NodeId, capacity: Capacity): string {
  const { accepts, limits, slots } = capacity;
  if (slots === 0) return 'runs no tasks';
  const rest = peer.hints.restOf(node);
  if (rest !== null) return restWords(rest, Date.now());
  if (accepts.from === 'nobody') return 'only its own work';
  const names = accepts.from === 'everyone' ? [] : accepts.members.map((id) => nodeRef(peer.membership, id).name);
  const only = limits === undefined || limits.only.length === 0 ? 'work' : choiceWords(limits.only);
  const { cores, memoryBytes, asks } = limits ?? noLimits;
  return [
    `${only} of ${names.join(', ') || 'every member'}`,
    ...(cores === undefined ? [] : [cores === 1 ? 'at most 1 core' : `at most ${cores} cores`]),
    ...(memoryBytes === undefined ? [] : [`at most ${bytesText(memoryBytes)} of memory`]),
    ...(asks ? ['once its owner says yes'] : []),
  ].join(', ');
}
