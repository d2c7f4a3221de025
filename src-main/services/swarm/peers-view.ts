import { formatAllowlist, noLimits } from '../../../shared/domain/accept-limits.ts';
import type { Peer, PeersView } from '../../../shared/contract/peers.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { joined, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Capacity } from '../../core/state-machine/command.ts';
import { findVoter } from '../../core/paxos/voters.ts';
import type { Member, MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import { formatUnavailability } from '../common/unavailability.ts';
import { pinAndRank } from '../consensus/coordinator-pins.ts';
import type { Replica } from '../replica/replica.ts';
import type { HintExchange } from './peer-hints.ts';
import { versionsView } from './version-messages.ts';
import type { Waker } from './waker.ts';
import { assignedTasks, availableWorkers, type MachineWorkDependencies } from '../jobs/views/machine-work.ts';

export interface PeersViewDependencies extends MachineWorkDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: PeerNetwork;
  readonly replica: Replica;
  readonly hints: HintExchange;
  readonly waker: Waker;
}

export async function peersView(peer: PeersViewDependencies): Promise<Unrendered<PeersView>> {
  const available = new Set(availableWorkers(peer).map(({ node }) => node));
  const peers = peer.membership.members().map(async (member) => ({
    ...peerView(peer, member),
    available: available.has(member.id),
    assigned: await assignedTasks(peer, member.id),
  }));
  return { peers: await Promise.all(peers), versions: versionsView(peer) };
}

function peerView(peer: PeersViewDependencies, member: Member): Unrendered<Peer> {
  const { id } = member;
  const self = id === peer.self;
  const status = peer.replica.status();
  const state = peer.replica.state();
  const session = state.sessions.ofNode(id);
  const link = peer.network.peers().find((other) => other.id === id);
  const online = self || link?.connected === true;
  const voter = status.config === null ? undefined : findVoter(status.config, id);
  const load = peer.hints.load(id);
  const program = state.levels.versionOf(id);
  const facts = state.inventory.attributesOf(id);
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
    ...attributesView(facts),
    slots: session?.capacity.slots ?? null,
    running: online ? Math.min(session?.capacity.slots ?? 0, state.tasks.takenOn(id).slots) : 0,
    load: load?.load ?? null,
    loadAgeMs: peer.hints.loadAgeMs(id),
    version: program?.version ?? '',
    supports: program?.supports ?? null,
    accepts: !online
      ? msg('swarm.notHere')
      : session === null
        ? msg('swarm.stillConnecting')
        : formatAcceptPolicy(peer, id, session.capacity),
    rttMs: self ? 0 : peer.hints.roundTripMs(id),
    addresses: self ? [...peer.network.addresses()] : [...(link?.addresses ?? [])],
    ...(link?.via ? { via: nodeRef(peer.membership, link.via) } : {}),
    ...wakeableOf(peer, id),
    committed: self ? status.committed : (peer.replica.progress().get(id) ?? null),
    lastSeen: online ? Date.now() : peer.hints.lastSeen(id),
    joinedAt: member.joinedAt,
  };
}

/** Omits the Wake-on-LAN hardware addresses, which only the machines that do the waking need. */
function attributesView(facts: MachineAttributes | null): Pick<Unrendered<Peer>, 'facts'> {
  if (facts === null) return {};
  const { wake: _wake, graphics, tags, vram, ...others } = facts;
  return { facts: { ...others, graphics: [...graphics], tags: [...tags], vram: vram && [...vram] } };
}

function wakeableOf(peer: PeersViewDependencies, node: NodeId): Pick<Unrendered<Peer>, 'wakeable'> {
  if (peer.waker.wakeableOf(node) === null) return {};
  const last = peer.waker.lastOf(node);
  return { wakeable: { wokenAgoMs: last?.agoMs ?? null, times: last?.times ?? 0 } };
}

function formatAcceptPolicy(peer: PeersViewDependencies, node: NodeId, capacity: Capacity): Text {
  const { accepts, limits, slots } = capacity;
  if (slots === 0) return msg('placement.runsNoTasks');
  const unavailability = peer.hints.unavailabilityOf(node);
  if (unavailability !== null) return formatUnavailability(unavailability, Date.now());
  if (accepts.from === 'nobody') return msg('swarm.ownWorkOnly');
  const names = accepts.from === 'everyone' ? [] : accepts.members.map((id) => nodeRef(peer.membership, id).name);
  const only = limits === undefined || limits.only.length === 0 ? 'work' : formatAllowlist(limits.only);
  const { cores, memoryBytes, asks } = limits ?? noLimits;
  return joined(
    [
      msg('swarm.acceptsFrom', { what: only, members: names.join(', ') || msg('swarm.everyMember') }),
      ...(cores === undefined ? [] : [cores === 1 ? msg('swarm.atMostOneCore') : msg('swarm.atMostCores', { cores })]),
      ...(memoryBytes === undefined ? [] : [msg('swarm.atMostMemory', { memory: byteAmount(memoryBytes) })]),
      ...(asks ? [msg('swarm.afterApproval')] : []),
    ],
    ', ',
  );
}
