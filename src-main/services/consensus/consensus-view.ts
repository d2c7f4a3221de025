import type { ConsensusView, ReplicaView } from '../../../shared/contract/consensus.ts';
import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import { joined, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { countEntries } from '../../core/paxos/epochs.ts';
import { quorumOf, findVoter, type VoterConfig } from '../../core/paxos/voters.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { DiskTiming } from '../disk/sync-latency.ts';
import type { Replica } from '../replica/replica.ts';
import type { QuorumRecovery } from '../recovery/quorum-recovery.ts';
import type { CoordinationHistory } from './coordination-history.ts';
import { divergenceReason, divergenceText, isRecentDivergence } from './divergence-format.ts';
import { waitersOf } from '../locks/locks-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { pinAndRank } from './coordinator-pins.ts';
import { describeLostVotes, recoveriesView } from '../recovery/recovery-view.ts';

export interface ConsensusViewDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: Pick<PeerNetwork, 'peers'>;
  readonly replica: Replica;
  readonly hints: PeerHints;
  readonly coordinationHistory: CoordinationHistory;
  readonly diskTiming: DiskTiming;
  journalBytes(): number;
  readonly recovery: QuorumRecovery;
}

/** Ballot, configuration, replicas and history as this machine knows them. */
export function consensusView(peer: ConsensusViewDependencies): Unrendered<ConsensusView> {
  const { role, coordinator, config, committed, applied, ...known } = peer.replica.status();
  const ballot = known.ballot ?? peer.coordinationHistory.lastBallot;
  const since = peer.hints.coordinatorSince();
  const connected = connectedNodes(peer);
  const ref = (node: NodeId): ReturnType<typeof nodeRef> => nodeRef(peer.membership, node);
  const quorum = quorumView(peer, config, connected);
  return {
    self: ref(peer.self),
    role,
    coordinator: coordinator === null ? null : { node: ref(coordinator), since: since.at, reason: since.reason },
    ballot: ballot === null ? null : { ...ballot, voter: ref(ballot.voter) },
    config:
      config === null
        ? null
        : { epoch: config.epoch, id: config.id, firstSlot: config.firstSlot, voters: config.voters.length },
    quorum,
    replicas: replicasOf(peer, config, connected),
    log: {
      committed,
      applied,
      snapshot: peer.coordinationHistory.snapshot,
      journalBytes: peer.journalBytes(),
      // A swarm of one machine is shown as alone instead.
      singleCopies: peer.membership.members().length > 1 ? known.singleCopies : null,
      comparedSlot: known.comparedSlot,
    },
    divergences: divergencesOf(peer, committed),
    sync: peer.diskTiming.percentiles(),
    waits: coordinator === null ? describeBlockedWork(peer, config, connected) : [],
    recoveries: recoveriesView(peer),
    history: peer.coordinationHistory.events().map((event) => ({
      ...event,
      node: event.node === null ? null : ref(event.node),
    })),
  };
}

function divergencesOf(peer: ConsensusViewDependencies, committed: Slot): Unrendered<ConsensusView>['divergences'] {
  return peer.coordinationHistory
    .divergences()
    .filter((divergence) => isRecentDivergence(divergence, committed))
    .map((divergence) => ({
      node: nodeRef(peer.membership, divergence.node),
      slot: divergence.slot,
      text: divergenceText(divergence, (node) => nodeRef(peer.membership, node).name),
      reason: divergenceReason(divergence),
      settled: divergence.settled,
    }));
}

const connectedNodes = (peer: ConsensusViewDependencies): ReadonlySet<string> =>
  new Set([peer.self, ...peer.network.peers().flatMap((link) => (link.connected ? [link.id] : []))]);

/** Voters in the order of their configuration, then learners by name. */
function replicasOf(
  peer: ConsensusViewDependencies,
  config: VoterConfig | null,
  connected: ReadonlySet<string>,
): Unrendered<ConsensusView>['replicas'] {
  const voters = config?.voters.map((voter) => voter.node) ?? [];
  const learners = peer.membership
    .members()
    .map((member) => member.id)
    .filter((id) => !voters.includes(id))
    .sort((left, right) => (nodeRef(peer.membership, left).name < nodeRef(peer.membership, right).name ? -1 : 1));
  return [...voters, ...learners].map((node) => replicaView(peer, node, config, connected.has(node)));
}

function replicaView(
  peer: ConsensusViewDependencies,
  node: NodeId,
  config: VoterConfig | null,
  reachable: boolean,
): ReplicaView {
  const { committed: here, coordinator } = peer.replica.status();
  const self = node === peer.self;
  const seat = config === null ? undefined : findVoter(config, node);
  const reported = peer.hints.replica(node);
  // The coordinator counts acknowledgements; other machines only have the slot that each replica last reported.
  const counted = peer.replica.progress().get(node);
  const committed = self ? here : (counted ?? reported?.slot ?? null);
  const ageMs = self || counted !== undefined ? 0 : (reported?.ageMs ?? null);
  const own = peer.diskTiming.percentiles();
  return {
    node: nodeRef(peer.membership, node),
    self,
    voter: seat !== undefined,
    coordinator: node === coordinator,
    ...pinAndRank(peer, node),
    incarnation: seat?.incarnation ?? null,
    reachable,
    committed,
    lagEntries: committed === null ? null : countEntries(committed, here, config?.cuts ?? []),
    saidAgeMs: committed === null ? null : ageMs,
    roundTripMs: self ? 0 : peer.hints.roundTripMs(node),
    sync: self ? (own === null ? null : { p50Ms: own.p50Ms, p99Ms: own.p99Ms }) : (reported?.sync ?? null),
    lastSeen: self ? null : peer.hints.lastSeen(node),
  };
}

function quorumView(
  peer: ConsensusViewDependencies,
  config: VoterConfig | null,
  connected: ReadonlySet<string>,
): Unrendered<ConsensusView>['quorum'] {
  if (config === null) return { needed: 1, reachable: 0, mayFail: 0, words: msg('log.votersUnknown') };
  const needed = quorumOf(config);
  const count = config.voters.length;
  const { renewed } = peer.recovery.votes;
  const reachable = config.voters.filter(({ node }) => connected.has(node) && !renewed.includes(node)).length;
  const mayFail = Math.max(0, reachable - needed);
  return {
    needed,
    reachable,
    mayFail,
    words:
      describeLostVotes(peer) ?? describeFaultTolerance(count, reachable, needed, mayFail, soleVoterName(peer, config)),
  };
}

/** The name of the only voter; empty if there are several. */
function soleVoterName(peer: ConsensusViewDependencies, config: VoterConfig): Text {
  const [only] = config.voters;
  if (only === undefined || config.voters.length !== 1) return '';
  const { name } = nodeRef(peer.membership, only.node);
  return pinAndRank(peer, only.node).pin === 'home-base' ? msg('log.homeBase', { name }) : name;
}

function describeFaultTolerance(count: number, reachable: number, needed: number, mayFail: number, lone: Text): Text {
  if (reachable < needed) return msg(count === 1 ? 'log.noQuorumOfOne' : 'log.noQuorum', { reachable, count, needed });
  if (count === 1) return msg('log.singleVoter', { voter: lone });
  const off = count - reachable;
  if (off === 0 && mayFail > 0) return msg('log.votersMayFail', { mayFail, count });
  const offline = off === 1 ? msg('log.oneVoterOffline', { count }) : msg('log.votersOffline', { off, count });
  return mayFail === 0 ? msg('log.noVoterMayFail', { offline }) : msg('log.moreVotersMayFail', { offline, mayFail });
}

/** Sentences that name the missing voters and count the tasks and lock requests blocked meanwhile. */
function describeBlockedWork(
  peer: ConsensusViewDependencies,
  config: VoterConfig | null,
  connected: ReadonlySet<string>,
): Unrendered<ConsensusView>['waits'] {
  if (describeLostVotes(peer) !== null) return [msg('recovery.waitingForMajority')];
  if (config === null) return [msg('log.waitingForState')];
  const missing = config.voters.filter((voter) => !connected.has(voter.node));
  if (config.voters.length - missing.length >= quorumOf(config)) return [msg('log.electing')];
  const { tasks, locks } = peer.replica.state();
  const waitingTasks = tasks.jobs().reduce((sum, job) => sum + job.counts.waiting, 0);
  const waiters = locks.list().reduce((sum, lock) => sum + waitersOf(lock).length, 0);
  const names = missing.map((voter) => nodeRef(peer.membership, voter.node).name);
  const lines = [
    msg(config.voters.length === 1 ? 'log.waitingForOnlyVoter' : 'log.waitingForVoters', {
      names: joined(names, ' or '),
      quorum: quorumOf(config),
    }),
  ];
  if (waitingTasks > 0)
    lines.push(waitingTasks === 1 ? msg('log.oneTaskWaits') : msg('log.tasksWait', { count: waitingTasks }));
  if (waiters > 0) lines.push(waiters === 1 ? msg('log.oneRequestWaits') : msg('log.requestsWait', { count: waiters }));
  return lines;
}
