import { formatAllowlist, noLimits } from '../../../shared/domain/accept-limits.ts';
import type { Peer, PeersView } from '../../../shared/contract/peers.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { runsTasks } from '../../../shared/domain/member.ts';
import { joined, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Worker } from '../../core/tasks/placement.ts';
import type { MachineReport } from '../../formats/machine-report.ts';
import { findVoter } from '../../core/paxos/voters.ts';
import type { Member, MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import { machineConditions, machineStatus, type MachineFacts } from '../common/machine-status.ts';
import { machineFacts, swarmFacts, type SwarmFacts } from '../jobs/views/machine-facts.ts';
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
  const swarm = swarmFacts(peer);
  const members = peer.membership.members().toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const peers = members.map(async (member) => ({
    ...peerView(peer, member, swarm),
    available: available.has(member.id),
    assigned: await assignedTasks(peer, member.id),
  }));
  return { peers: await Promise.all(peers), versions: versionsView(peer) };
}

function peerView(peer: PeersViewDependencies, member: Member, swarm: SwarmFacts): Unrendered<Peer> {
  const { id } = member;
  const self = id === peer.self;
  const status = peer.replica.status();
  const state = peer.replica.state();
  const session = state.sessions.ofNode(id);
  const link = peer.network.peers().find((other) => other.id === id);
  const online = peer.jobs.view.isConnected(id);
  const voter = status.config === null ? undefined : findVoter(status.config, id);
  const load = peer.hints.load(id);
  const program = state.levels.versionOf(id);
  const facts = state.inventory.attributesOf(id);
  const machine = machineFacts(peer, id, swarm);
  const memoryBytes = session?.capacity.memoryBytes ?? facts?.memoryBytes ?? null;
  const memoryPercent = online ? load?.memoryPercent : undefined;
  const policy = peer.hints.reportOf(id) ?? swarm.workers.get(id);
  return {
    id,
    name: member.name,
    self,
    role: member.role,
    status: machineStatus(machine, peer.clock.wall()),
    managed: peer.hints.isManaged(id),
    state: online ? 'online' : machine.presence === 'never-seen' ? 'never-seen' : 'unreachable',
    away: online ? undefined : (peer.hints.absenceOf(id) ?? undefined),
    voter: voter !== undefined,
    coordinator: status.coordinator === id,
    ...pinAndRank(peer, id),
    os: session?.capacity.os ?? facts?.os ?? '',
    arch: session?.capacity.arch ?? facts?.arch ?? '',
    memoryBytes,
    memoryUsedBytes:
      memoryBytes === null || memoryPercent === undefined ? undefined : Math.round((memoryBytes * memoryPercent) / 100),
    ...attributesView(facts),
    slots: machine.slotsOffered,
    running: machine.slotsUsed,
    load: load?.load ?? null,
    loadAgeMs: peer.hints.loadAgeMs(id),
    version: program?.version ?? '',
    supports: program?.supports ?? null,
    accepts: online ? formatAcceptPolicy(peer, member, machine, policy) : msg('swarm.notHere'),
    rttMs: self ? 0 : peer.hints.roundTripMs(id),
    addresses: self ? [...peer.network.addresses()] : [...(link?.addresses ?? [])],
    ...(link?.via ? { via: nodeRef(peer.membership, link.via) } : {}),
    ...wakeableOf(peer, id),
    committed: self ? status.committed : (peer.replica.progress().get(id) ?? null),
    lastSeen: online ? peer.clock.wall() : peer.hints.lastSeen(id),
    joinedAt: member.joinedAt,
  };
}

/** Omits the Wake-on-LAN hardware addresses, which only the machines that do the waking need. */
function attributesView(facts: MachineAttributes | null): Pick<Unrendered<Peer>, 'facts'> {
  if (facts === null) return {};
  const { wake: _wake, locales: _locales, graphics, tags, vram, ...others } = facts;
  return { facts: { ...others, graphics: [...graphics], tags: [...tags], vram: vram && [...vram] } };
}

function wakeableOf(peer: PeersViewDependencies, node: NodeId): Pick<Unrendered<Peer>, 'wakeable'> {
  if (peer.waker.wakeableOf(node) === null) return {};
  const last = peer.waker.lastOf(node);
  return { wakeable: { wokenAgoMs: last?.agoMs ?? null, times: last?.times ?? 0 } };
}

/** Whose work the machine accepts now, or why it accepts none. */
function formatAcceptPolicy(
  peer: PeersViewDependencies,
  member: Member,
  machine: MachineFacts,
  policy: MachineReport | Worker | undefined,
): Text {
  const [condition] = machineConditions(machine, peer.clock.wall());
  if (condition?.kind === 'too-old' || condition?.kind === 'unavailable') return condition.text;
  if (member.role === 'observer') return msg('placement.runsNoTasks');
  if (policy === undefined || condition?.kind === 'connecting') return msg('swarm.stillConnecting');
  if (condition !== undefined) return machine.tasks > 0 ? msg('machine.noNewWork') : msg('placement.runsNoTasks');
  const { accepts, limits } = policy;
  const names =
    accepts.from === 'listed' ? accepts.members.flatMap((id) => peer.membership.member(id)?.name ?? []) : [];
  if (!runsTasks(member.role) || (accepts.from !== 'everyone' && names.length === 0)) return msg('swarm.ownWorkOnly');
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
