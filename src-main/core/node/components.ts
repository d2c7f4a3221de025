import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { BullyElection } from '../election/bully.ts';
import { seededRandom, type Random } from '../machine/random.ts';
import { lanTiming, type NodeTiming } from '../machine/timing.ts';
import { PendingRemovals } from '../membership/pending-removals.ts';
import { Replica } from '../paxos/replica.ts';
import { UptimeTracker } from '../ranks/uptime-tracker.ts';
import type { LoggedRequest } from '../state-machine/command.ts';
import { stateDigest } from '../state-machine/state-digest.ts';
import { WaitingNodes } from './waiting-nodes.ts';
import { HeartbeatAudience } from './heartbeat-audience.ts';
import { CommitNotifier } from './commit-notifier.ts';
import { ConsistencyChecker } from './consistency-checker.ts';
import { CoordinatorMonitor } from './coordinator-monitor.ts';
import type { EffectBuffer } from './effect-buffer.ts';
import { supportedLevel } from '../levels/feature-levels.ts';
import { Leadership } from './leadership.ts';
import { ExtendedLeases } from './extended-leases.ts';
import { LeaseExtender } from './lease-extender.ts';
import type { NodeEvent, NodeMessage } from './messages.ts';
import { CoordinatorLoop } from './coordinator-loop.ts';
import { estimateRequestBytes, type NodeOptions } from './options.ts';
import { ProposalQueue } from './proposal-queue.ts';
import { LinearizableReads } from './linearizable-reads.ts';
import { ReplicatedState } from './replicated-state.ts';
import { RequestForwarder } from './request-forwarder.ts';
import { RoleState } from './role-state.ts';

/** The components of a node. */
export interface NodeComponents {
  readonly timing: NodeTiming;
  readonly random: Random;
  readonly replica: Replica<LoggedRequest>;
  readonly replicated: ReplicatedState;
  readonly roleState: RoleState;
  readonly bully: BullyElection;
  readonly duties: CoordinatorMonitor;
  readonly removals: PendingRemovals;
  readonly leaseExtender: LeaseExtender;
  readonly extendedLeases: ExtendedLeases;
  readonly work: CoordinatorLoop;
  readonly requestForwarder: RequestForwarder;
  readonly linearizableReads: LinearizableReads;
  readonly consistencyChecker: ConsistencyChecker;
  readonly leadership: Leadership;
  readonly waitingNodes: WaitingNodes;
  readonly audience: HeartbeatAudience;
  readonly commitNotifier: CommitNotifier;
  readonly evidence: UptimeTracker;
}

interface NodeContext {
  readonly effects: EffectBuffer;
  readonly connected: ReadonlySet<NodeId>;
  readonly members: () => ReadonlySet<NodeId>;
  readonly roleOf: (node: NodeId) => Role | null;
}

/**
 * Creates the components and wires them together. Changing the order of random draws changes the run that a seed
 * produces.
 */
export function createNodeComponents(
  options: NodeOptions,
  { effects, connected, members, roleOf }: NodeContext,
): NodeComponents {
  const { self, supports = supportedLevel } = options;
  const replicated = new ReplicatedState(supports);
  const roleState = new RoleState((event) => effects.emit(event));
  const timing = { ...lanTiming, ...options.timing };
  const random = seededRandom(options.seed);
  const waitingNodes = new WaitingNodes();
  const level = (): number => replicated.state.levels.level;
  const replica: Replica<LoggedRequest> = new Replica(self, estimateRequestBytes, {
    level,
    waits: (now, node) => waitingNodes.waits(now, node),
    pauseMs: (node) => audience.pauseMs(node),
  });
  const audience = new HeartbeatAudience({
    timing,
    connected,
    config: () => replica.config,
    isBelowBase: () => replicated.state.levels.isBelowBase,
    isIdle: () => work.isIdle,
  });
  const bully = new BullyElection(self.node, timing, random);
  const duties = new CoordinatorMonitor(self, timing);
  const removals = new PendingRemovals();
  const proposals = new ProposalQueue(self.node);
  const common = {
    self: self.node,
    retryMs: timing.retryMs,
    replica,
    proposals,
    coordinator: () => roleState.coordinator?.node ?? null,
    send: (to: NodeId, message: NodeMessage) => effects.send(to, message),
    emit: (event: NodeEvent) => effects.emit(event),
  };
  const evidence = new UptimeTracker(self.node, options.evidence);
  const extendedLeases = new ExtendedLeases({
    epoch: () => replica.config?.epoch,
    sessions: () => replicated.state.sessions,
    onExtended: (renewals, sessions) => {
      effects.emit({ type: 'leases-extended', sessions, isBatched: audience.isLarge });
      requestForwarder.onExtended(renewals);
    },
  });
  const leaseExtender = new LeaseExtender({
    ...common,
    monitor: duties,
    state: () => replicated.state,
    send: (to, message) =>
      to === self.node ? extendedLeases.receive(message, replica.committed) : effects.send(to, message),
  });
  const work: CoordinatorLoop = new CoordinatorLoop({
    ...common,
    timing,
    supports,
    duties,
    removals,
    leaseExtender,
    audience,
    state: () => replicated.state,
    members,
    roleOf,
    connected,
    wall: options.wall,
    evidence,
    arm: (timer, afterMs) => effects.arm(timer, afterMs),
  });
  const requestForwarder = new RequestForwarder({
    ...common,
    applied: () => replicated.state.clients,
    locks: () => replicated.state.locks,
    leading: () => replica.phase === 'leading',
    renewalMs: () => audience.renewalMs(bully.pauseMs),
    levels: () => ({ state: replicated.state, members: members() }),
  });
  const linearizableReads = new LinearizableReads({
    ...common,
    firstAttempt: random.below(2 ** 30) * 2 ** 20,
    // A remover reads to learn that its target is no voter, but a stop-sign in flight may be about to make it one.
    isPaused: () => replica.closing && removals.nodes.length > 0,
  });
  const consistencyChecker = new ConsistencyChecker({
    ...common,
    digest: (turn) => stateDigest(replicated.state, turn),
  });
  const leadership = new Leadership({
    ...common,
    timing,
    random,
    bully,
    roleState,
    work,
    requestForwarder,
    linearizableReads,
    consistencyChecker,
    leaseExtender,
    audience,
    connected,
    ranks: () => replicated.state.ranks,
    push: (effect) => effects.push(effect),
    arm: (timer, afterMs) => effects.arm(timer, afterMs),
  });
  const commitNotifier = new CommitNotifier({
    replica,
    waitingNodes,
    audience,
    connected,
    timing,
    isIdle: () => work.isIdle,
    arm: (timer, afterMs) => effects.arm(timer, afterMs),
  });
  return {
    timing,
    random,
    replica,
    replicated,
    roleState,
    bully,
    duties,
    removals,
    leaseExtender,
    extendedLeases,
    work,
    requestForwarder,
    linearizableReads,
    consistencyChecker,
    leadership,
    waitingNodes,
    audience,
    commitNotifier,
    evidence,
  };
}
