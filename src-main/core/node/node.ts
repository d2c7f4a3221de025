import { assertNever } from '../../../shared/assert.ts';
import type { LockName, NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import type { MemberRole, Role } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { BullyElection } from '../election/bully.ts';
import type { Machine } from '../machine/protocol-machine.ts';
import type { Random } from '../machine/random.ts';
import { instant, type Instant } from '../machine/time.ts';
import type { NodeTiming } from '../machine/timing.ts';
import type { PendingRemovals } from '../membership/pending-removals.ts';
import { judgeRemoval, type RemovalAttempt, type RemovalVerdict } from '../membership/removal-rule.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { SingleCopyRange } from '../paxos/backup-copies.ts';
import type { Snapshot } from '../paxos/durable-records.ts';
import type { SetAsideEntries } from '../paxos/epochs.ts';
import type { PaxosMessage } from '../paxos/messages.ts';
import type { ReplicaPosition } from '../paxos/journal-replay.ts';
import type { Replica } from '../paxos/replica.ts';
import type { ChosenEntry } from '../paxos/slot-log.ts';
import type { VoterConfig } from '../paxos/voters.ts';
import type { UptimeRecord } from '../ranks/uptime-record.ts';
import type { UptimeTracker } from '../ranks/uptime-tracker.ts';
import type { LoggedRequest } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';
import { nodesAffectedBy } from './affected-nodes.ts';
import type { WaitingNodes } from './waiting-nodes.ts';
import type { HeartbeatAudience } from './heartbeat-audience.ts';
import type { CommitNotifier } from './commit-notifier.ts';
import type { CoordinatorMonitor } from './coordinator-monitor.ts';
import type { Checkpoint } from './checkpoints.ts';
import type { ConsistencyChecker } from './consistency-checker.ts';
import { EffectBuffer } from './effect-buffer.ts';
import type { ExtendedLeases } from './extended-leases.ts';
import type { LeaseExtender } from './lease-extender.ts';
import type { Leadership } from './leadership.ts';
import type { OutdatedVersion } from './level-gate.ts';
import { lockDelayKey } from './pending-slot-timers.ts';
import type { NodeEffect, NodeDurableRecord, NodeInput, NodeMessage, NodeRole, NodeTimer } from './messages.ts';
import type { CoordinatorLoop } from './coordinator-loop.ts';
import type { NodeOptions } from './options.ts';
import { createNodeComponents } from './components.ts';
import type { LinearizableReads } from './linearizable-reads.ts';
import type { ReplicatedState } from './replicated-state.ts';
import type { RequestForwarder } from './request-forwarder.ts';
import type { RoleState, KnownCoordinator } from './role-state.ts';

/** Rounds in which a node's components react to one another within one step. Remaining work waits for the next input. */
const settleRoundsMax = 8;

/**
 * One member of the swarm: election, log, state machine and coordinator logic, composed into one pure state machine. It
 * has no clock, disk or network of its own.
 */
export class NodeMachine implements Machine<NodeInput, NodeEffect> {
  readonly #self: NodeId;
  readonly #timing: NodeTiming;
  readonly #random: Random;
  readonly #replica: Replica<LoggedRequest>;
  readonly #bully: BullyElection;
  readonly #monitor: CoordinatorMonitor;
  readonly #removals: PendingRemovals;
  readonly #leaseExtender: LeaseExtender;
  readonly #extendedLeases: ExtendedLeases;
  readonly #coordinatorLoop: CoordinatorLoop;
  readonly #requestForwarder: RequestForwarder;
  readonly #linearizableReads: LinearizableReads;
  readonly #consistencyChecker: ConsistencyChecker;
  readonly #leadership: Leadership;
  readonly #waitingNodes: WaitingNodes;
  readonly #audience: HeartbeatAudience;
  readonly #commitNotifier: CommitNotifier;
  readonly #uptime: UptimeTracker;
  readonly #connected = new Set<NodeId>();
  #members: ReadonlySet<NodeId>;
  #roles: ReadonlyMap<NodeId, Role>;
  readonly #replicated: ReplicatedState;
  readonly #roleState: RoleState;
  readonly #effects = new EffectBuffer();
  #reportedOutdated = false;

  constructor(options: NodeOptions) {
    const { self, recovered } = options;
    this.#self = self.node;
    this.#roles = rolesOf(options.members);
    this.#members = new Set(this.#roles.keys());
    ({
      timing: this.#timing,
      random: this.#random,
      replica: this.#replica,
      replicated: this.#replicated,
      roleState: this.#roleState,
      bully: this.#bully,
      duties: this.#monitor,
      removals: this.#removals,
      leaseExtender: this.#leaseExtender,
      extendedLeases: this.#extendedLeases,
      work: this.#coordinatorLoop,
      requestForwarder: this.#requestForwarder,
      linearizableReads: this.#linearizableReads,
      consistencyChecker: this.#consistencyChecker,
      leadership: this.#leadership,
      waitingNodes: this.#waitingNodes,
      audience: this.#audience,
      commitNotifier: this.#commitNotifier,
      evidence: this.#uptime,
    } = createNodeComponents(options, {
      effects: this.#effects,
      connected: this.#connected,
      members: () => this.#members,
      roleOf: (node) => this.#roles.get(node) ?? null,
    }));
    const chosen = this.#replica.recover(recovered.snapshot, recovered.facts);
    if (recovered.snapshot !== null) this.#replicated.restore(recovered.snapshot);
    for (const one of chosen) this.#applyOne(one);
  }

  /** The replicated state at `committed`. Read only. */
  get state(): SwarmState {
    return this.#replicated.state;
  }
  /** The commit index: entries up to this slot are chosen and applied. */
  get committed(): Slot {
    return this.#replica.committed;
  }
  get config(): VoterConfig | null {
    return this.#replica.config;
  }
  /** Requests of ended epochs that may be missing from the current one, retained for a user to review. */
  get setAside(): readonly SetAsideEntries<LoggedRequest>[] {
    return this.#replica.setAside;
  }
  /** The log position that this machine would bring into a new epoch. */
  get advance(): ReplicaPosition {
    return this.#replica.advance;
  }
  /** Set once the swarm's feature level exceeds what this version supports. The node then stops participating. */
  get outdated(): OutdatedVersion | null {
    return this.#replicated.outdated;
  }
  get role(): NodeRole {
    return this.#roleState.role;
  }
  get ballot(): Ballot | null {
    return this.#replica.ballot;
  }
  get promised(): Ballot | null {
    return this.#replica.promised;
  }
  get coordinator(): KnownCoordinator | null {
    return this.#roleState.coordinator;
  }
  /** On the coordinator: the committed slot of each machine that answers. */
  get progress(): ReadonlyMap<NodeId, Slot> {
    return this.#monitor.progress;
  }
  /** On a sole voter: the entries that no other disk is known to hold. Null if there are none, or with several voters. */
  get singleCopies(): SingleCopyRange | null {
    return this.#replica.singleCopies;
  }
  /** On a departing voter: whether it keeps its seat, and may go. */
  get isSeatKept(): boolean {
    return this.#coordinatorLoop.isSeatKept;
  }
  /** This machine's latest checkpoint; null before the first. */
  get checkpoint(): Checkpoint | null {
    return this.#consistencyChecker.latest;
  }
  /** The uptime observations so far, to be saved for the next run of the process; null before the first sample. */
  get evidence(): UptimeRecord | null {
    return this.#uptime.record;
  }
  /** Number of this node's requests not yet applied. */
  get outstandingCount(): number {
    return this.#requestForwarder.outstandingCount;
  }

  leaseLeftMs(now: Instant, session: SessionId, ttlMs: number): number | null {
    return this.#roleState.role === 'coordinator' ? this.#monitor.leaseLeftMs(now, session, ttlMs) : null;
  }

  delayLeftMs(now: Instant, name: LockName, since: Slot, delayMs: number): number | null {
    return this.#roleState.role === 'coordinator'
      ? this.#monitor.timers.leftMs(now, lockDelayKey(name, since), delayMs)
      : null;
  }

  /** Whether a removal that was announced with the input `removing` may be signed now. */
  judgeRemoval(attempt: RemovalAttempt): RemovalVerdict {
    return judgeRemoval(attempt, {
      self: this.#self,
      config: this.config,
      committed: this.committed,
      isMember: (node) => this.#members.has(node),
      isConnected: (node) => this.#connected.has(node),
      isLeaving: (node) => this.#removals.has(node),
    });
  }

  /** The records that the journal must hold in addition to the latest snapshot. */
  durableRecords(): readonly NodeDurableRecord[] {
    return this.#replica.durableRecords();
  }

  step(now: Instant, input: NodeInput): readonly NodeEffect[] {
    // A diverged node's state is unreliable, so it no longer responds.
    if (this.#consistencyChecker.diverged !== null) return [];
    if (this.#replicated.outdated !== null) return this.#stopAsOutdated(this.#replicated.outdated);
    // A message from a non-member triggers nothing, not even work that is due.
    if (input.type === 'received' && input.from !== this.#self && !this.#members.has(input.from)) return [];
    this.#bully.checkForLag(now);
    this.#replica.flushDeferredAck();
    switch (input.type) {
      case 'started':
        this.#start(now);
        break;
      case 'received':
        this.#onReceived(now, input.from, input.message);
        break;
      case 'timer':
        this.#onTimer(now, input.timer);
        break;
      case 'peer-connected':
        this.#onPeerConnected(now, input.peer);
        break;
      case 'peer-disconnected':
        this.#connected.delete(input.peer);
        this.#monitor.forget(input.peer);
        this.#waitingNodes.forget(input.peer);
        this.#bully.peerDisconnected(input.peer);
        break;
      case 'members-changed':
        this.#roles = rolesOf(input.members);
        this.#members = new Set(this.#roles.keys());
        break;
      case 'requested':
        this.#requestForwarder.onRequested(now, input.requests);
        break;
      case 'withdraw':
        this.#requestForwarder.withdraw(input.request, input.failure);
        break;
      case 'read-requested':
        for (const id of input.ids) this.#linearizableReads.request(now, id);
        break;
      case 'hand-over':
        this.#coordinatorLoop.handOver(now, input.to, input.reason);
        break;
      case 'woke':
        this.#leadership.onWoke();
        break;
      case 'departing':
        this.#coordinatorLoop.depart(now, input.departure);
        break;
      case 'removing':
        this.#coordinatorLoop.announceRemoval(now, input.node);
        break;
      case 'disk-full':
      case 'disk-ready':
        this.#leadership.onDisk(input.type === 'disk-full');
        break;
      case 'promise-epoch':
        if (this.#replica.promiseEpoch(input.epoch, input.to)) this.#leadership.awaitEpoch();
        break;
      case 'open-epoch':
        this.#replica.openEpoch(now, input.epoch, input.voters, new Set(input.from));
        break;
      case 'reviewed':
        this.#replica.forgetAside();
        break;
      case 'assign':
        this.#coordinatorLoop.assign(input.command);
        break;
      default:
        assertNever(input);
    }
    this.#settle(now);
    if (this.#replicated.outdated !== null) return this.#stopAsOutdated(this.#replicated.outdated);
    this.#stopIfDiverged();
    this.#leaseExtender.advance();
    const copyWaitMs = this.#replica.copyWaitLeftMs(now);
    if (copyWaitMs !== null) this.#effects.arm('copy', copyWaitMs);
    return this.#effects.take();
  }

  #stopIfDiverged(): void {
    if (this.#consistencyChecker.diverged === null) return;
    this.#replica.stepDown();
    this.#leadership.end(msg('log.stateDiverged'));
  }

  /**
   * Drops this step's effects as if the node had crashed before it: data that it cannot fully read must not reach its
   * disk or other nodes. Emits `outdated` once.
   */
  #stopAsOutdated(outdated: OutdatedVersion): readonly NodeEffect[] {
    this.#effects.take();
    if (this.#reportedOutdated) return [];
    this.#reportedOutdated = true;
    this.#replica.stepDown();
    this.#roleState.retire(msg('log.unsupportedFeatures'));
    this.#effects.emit({ type: 'outdated', outdated });
    return this.#effects.take();
  }

  /** The retry timer is always armed, so an input that finds it overdue shows that this node was not running. */
  #armRetry(now: Instant): void {
    const afterMs = this.#timing.retryMs / 4;
    this.#bully.expectTick(now + afterMs);
    this.#effects.arm('retry', afterMs);
  }

  #start(now: Instant): void {
    this.#armRetry(now);
    const config = this.#replica.config;
    if (config !== null) this.#leadership.adoptConfig(config, false);
    this.#leadership.updateRole('started');
  }

  #onPeerConnected(now: Instant, peer: NodeId): void {
    this.#connected.add(peer);
    this.#bully.peerConnected(peer);
    if (this.#roleState.role === 'coordinator')
      this.#replica.heartbeat(now, [peer], instant(now - this.#timing.heartbeatMs));
  }

  #onReceived(now: Instant, from: NodeId, message: NodeMessage): void {
    switch (message.type) {
      case 'pre-vote':
      case 'pre-vote-answer':
      case 'election':
      case 'answer':
        this.#bully.receive(now, from, message);
        break;
      case 'propose':
        this.#waitingNodes.recordRequests(now, from, message.requests, this.#audience.isBatchedLearner(from));
        this.#requestForwarder.onMessage(now, from, message);
        break;
      case 'propose-refused':
        this.#requestForwarder.onMessage(now, from, message);
        break;
      case 'departing':
        this.#coordinatorLoop.onDeparting(now, from, message.departure);
        break;
      case 'removing':
        this.#coordinatorLoop.onRemoving(now, from, message.node);
        break;
      case 'seat-kept':
        if (from === this.coordinator?.node) this.#coordinatorLoop.onSeatKept();
        break;
      case 'read-index':
      case 'read-index-answer':
        this.#waitingNodes.recordRequest(now, from);
        this.#linearizableReads.onMessage(from, message);
        break;
      case 'leases-extended':
        if (from === this.coordinator?.node) this.#extendedLeases.receive(message, this.committed);
        break;
      case 'checkpoint':
      case 'divergence':
        this.#consistencyChecker.onMessage(from, message);
        break;
      case 'take-over':
        this.#leadership.onTakeOver(now, from, message);
        break;
      default:
        this.#onPaxos(now, from, message);
    }
  }

  #onPaxos(now: Instant, from: NodeId, message: PaxosMessage<LoggedRequest>): void {
    if (message.type === 'heartbeat-ack') this.#monitor.recordAck(now, from, message, this.#audience.pauseMs(from));
    if (message.type === 'heartbeat' && message.ballot.epoch >= (this.#replica.config?.epoch ?? 0))
      this.#replicated.observeLevel(message.level);
    this.#replica.receive(now, from, message, this.#leadership.followed(now, from));
  }

  #onTimer(now: Instant, timer: NodeTimer): void {
    switch (timer) {
      case 'suspect':
      case 'election':
        this.#bully.timerFired(now, timer);
        break;
      case 'heartbeat':
        this.#leadership.onHeartbeatTimer(now);
        break;
      case 'retry':
        this.#requestForwarder.sendDue(now);
        if (this.#replica.phase === 'preparing') this.#replica.repeatPrepare(now);
        // Learners take no part in elections, so they detect a silent coordinator here.
        if (this.#bully.hearsCoordinator(now) === null) this.#roleState.clearCoordinator(msg('log.coordinatorSilent'));
        this.#linearizableReads.expire(now);
        this.#pullWithoutCoordinator(now);
        this.#coordinatorLoop.repeatDeparture(now);
        this.#coordinatorLoop.sampleUptime(now);
        this.#replicated.prepareSnapshot();
        this.#armRetry(now);
        break;
      case 'sessions':
        this.#coordinatorLoop.expireSessions(now);
        break;
      case 'placement':
        this.#coordinatorLoop.runPeriodicReview(now);
        break;
      case 'copy':
        this.#replica.stopWaitingForCopies(now);
        break;
      case 'commit-news':
        this.#commitNotifier.notifyOthers(now);
        break;
      case 'crowd-news':
        this.#commitNotifier.notifyLearners(now);
        break;
      case 'group-commit':
        // Nothing to do: the deadline is checked when requests are proposed, which happens after every input.
        break;
      default:
        assertNever(timer);
    }
  }

  /**
   * Without a coordinator, pull entries from a random peer: a stop-sign may have been chosen without this node hearing
   * of it.
   */
  #pullWithoutCoordinator(now: Instant): void {
    if (this.#roleState.coordinator !== null || this.#connected.size === 0) return;
    const peer = [...this.#connected][this.#random.below(this.#connected.size)];
    if (peer !== undefined) this.#replica.pull(now, peer);
  }

  /** Lets the components react to one another until this input has no further consequences. */
  #settle(now: Instant): void {
    for (let round = 0; round < settleRoundsMax; round++) {
      this.#leadership.drainElection(now);
      this.#coordinatorLoop.propose(now);
      this.#linearizableReads.advance(now);
      if (!this.#drainReplica(now)) return;
      if (this.#roleState.role === 'coordinator') this.#commitNotifier.notifyWaiting(now);
    }
  }

  /** Processes the replica's output. Returns whether there was any. */
  #drainReplica(now: Instant): boolean {
    const led = this.#roleState.role === 'coordinator';
    const outcome = this.#replica.take();
    for (const effect of outcome.effects) this.#effects.push(effect);
    // Handle the loss first. Otherwise it would cancel the deferral to the winner and discard what was heard from it.
    if (outcome.attempt === 'lost') this.#leadership.end(msg('log.higherBallot'));
    for (const effect of outcome.effects) {
      if (effect.type === 'send' && effect.message.type === 'promise') this.#bully.deferTo(effect.to);
    }
    if (outcome.heard !== null) this.#leadership.onCoordinatorHeard(now, outcome.heard);
    if (outcome.attempt !== null && outcome.attempt !== 'lost') this.#leadership.onWon(now, outcome.attempt);
    if (outcome.installed !== null) this.#onInstalled(outcome.installed);
    const beforeApplied = this.#effects.end;
    for (const chosen of outcome.chosen) this.#applyOne(chosen, now);
    if (this.#replicated.outdated !== null) return false;
    if (outcome.opened !== null) this.#compact(outcome.opened, beforeApplied);
    const applied = outcome.chosen.length > 0 || outcome.installed !== null;
    this.#afterApply(now, applied, led);
    return applied || outcome.effects.length > 0 || outcome.attempt !== null || outcome.heard !== null;
  }

  #onInstalled(snapshot: Snapshot): void {
    this.#replicated.restore(snapshot);
    if (this.#replicated.outdated !== null) return;
    this.#effects.emit({ type: 'snapshot-taken', snapshot });
    this.#effects.emit({ type: 'state-replaced', slot: snapshot.slot });
    this.#requestForwarder.onStateReplaced();
    this.#requestForwarder.onRenewed(this.state.sessions);
  }

  /** Without `now`, the entry is being replayed at start-up and no event is emitted. */
  #applyOne(chosen: ChosenEntry<LoggedRequest>, now?: Instant): void {
    if (this.#replicated.outdated !== null) return;
    const applied = this.#replicated.apply(chosen);
    const { request } = applied;
    if (request !== null) this.#requestForwarder.settle(request);
    if (now !== undefined) this.#effects.emit({ type: 'applied', slot: chosen.slot, ...applied });
    if (request?.command.type === 'sessions-renewed') this.#requestForwarder.onRenewed(this.state.sessions);
    if (this.#replica.phase === 'leading') this.#waitingNodes.markAffected(nodesAffectedBy(applied.events, this.state));
    this.#extendedLeases.onApplied(chosen.slot);
    this.#consistencyChecker.onApplied(chosen.slot);
  }

  #afterApply(now: Instant, changed: boolean, led: boolean): void {
    this.#leadership.followConfig(led);
    if (!changed) return;
    if (this.#replica.serving) this.#requestForwarder.sendDue(now);
    const { config } = this.#replica;
    if (config !== null && this.#replicated.snapshotDue) this.#compact(config);
  }

  /**
   * `before` is the index of the first of this step's effects that must wait until the snapshot is on disk; by default,
   * only later effects wait.
   */
  #compact(config: VoterConfig, before = this.#effects.end): void {
    const snapshot = {
      slot: this.#replica.committed,
      config,
      ...this.#replicated.toSnapshot(),
      chain: this.#replica.chain,
    };
    this.#replica.compact(snapshot);
    this.#effects.emitAt(before, { type: 'snapshot-taken', snapshot });
  }
}

const rolesOf = (members: readonly MemberRole[]): ReadonlyMap<NodeId, Role> =>
  new Map(members.map(({ id, role }) => [id, role]));

export type { NodeOptions } from './options.ts';

export const createNode = (options: NodeOptions): NodeMachine => new NodeMachine(options);
