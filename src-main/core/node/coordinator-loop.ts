import { nodeId, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { logsRoles } from '../frozen/levels.ts';
import { instant, type Instant } from '../machine/time.ts';
import type { NodeTiming } from '../machine/timing.ts';
import type { PendingRemovals } from '../membership/pending-removals.ts';
import type { Departure } from '../membership/voter-selection-input.ts';
import type { Replica } from '../paxos/replica.ts';
import { findVoter, type VoterConfig } from '../paxos/voters.ts';
import type { UptimeTracker } from '../ranks/uptime-tracker.ts';
import { withLoggedRanks } from '../ranks/rank-table.ts';
import { isUpkeepOf, isEssential, requiredLevelOf } from '../state-machine/command-table.ts';
import type { LoggedRequest, Request } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';
import type { SchedulerCommand } from '../tasks/commands.ts';
import type { HeartbeatAudience } from './heartbeat-audience.ts';
import { groupCommitMs, allowedDelayOf, type AllowedDelay } from './group-commit.ts';
import type { CoordinatorMonitor, VoterView } from './coordinator-monitor.ts';
import { pendingSlotTimers } from './pending-slot-timers.ts';
import { HandOver, rankHandOverIntervalMs, preferredSuccessor, eligibleSuccessors } from './hand-over.ts';
import type { LeaseExtender } from './lease-extender.ts';
import { LevelRaiser } from './level-raiser.ts';
import type { NodeEvent, NodeMessage, NodeTimer } from './messages.ts';
import type { ProposalQueue } from './proposal-queue.ts';

export interface CoordinatorLoopOptions {
  readonly self: NodeId;
  readonly timing: NodeTiming;
  /** The highest feature level that this version supports. */
  readonly supports: number;
  readonly replica: Replica<LoggedRequest>;
  readonly proposals: ProposalQueue;
  readonly duties: CoordinatorMonitor;
  readonly removals: PendingRemovals;
  readonly leaseExtender: LeaseExtender;
  readonly audience: HeartbeatAudience;
  readonly state: () => SwarmState;
  readonly coordinator: () => NodeId | null;
  readonly members: () => ReadonlySet<NodeId>;
  /** Returns null for a machine that is not known to be a member. */
  readonly roleOf: (node: NodeId) => Role | null;
  readonly connected: ReadonlySet<NodeId>;
  readonly wall: () => WallTime;
  readonly evidence: UptimeTracker;
  readonly send: (to: NodeId, message: NodeMessage) => void;
  readonly emit: (event: NodeEvent) => void;
  readonly arm: (timer: NodeTimer, afterMs: number) => void;
}

/** Review ticks after the last awaited entry until voters, ranks and the feature level are reviewed less often. */
const reviewsUntilIdle = 20;
/** When idle, only one in this many review ticks runs a review. */
const reviewIntervalWhenIdle = 5;

const departureLabels: Readonly<Record<Departure, Text>> = {
  leave: msg('log.leaveSwarm'),
  shutdown: msg('log.shutDown'),
  suspend: 'sleep',
};

/** The coordinator's work: the commands that it proposes on its own, and when pending requests are appended to the log. */
export class CoordinatorLoop {
  readonly #options: CoordinatorLoopOptions;
  readonly #handOver: HandOver;
  readonly #levels: LevelRaiser;
  /** When coordination was last handed to a voter because of its higher rank. */
  #preferredAt: Instant | null = null;
  /** Deadline at which briefly deferrable requests are proposed even if no others have joined them. */
  #groupCommitAt: Instant | null = null;
  /** Whether no client is waiting for the most recently proposed entries. */
  #isIdle = false;
  /** Review ticks since a client last waited for an entry. */
  #idleReviews = 0;
  /** Set while this machine is about to depart. */
  #departure: Departure | null = null;
  #isSeatKept = false;

  constructor(options: CoordinatorLoopOptions) {
    this.#options = options;
    this.#handOver = new HandOver(options.timing.heartbeatMs);
    this.#levels = new LevelRaiser(options.supports);
  }

  /** Called on reaching a phase-1 quorum. Nothing is proposed before the barrier is chosen. */
  startTerm(now: Instant): void {
    const { self, duties, leaseExtender, timing, arm } = this.#options;
    this.#isIdle = false;
    this.#idleReviews = 0;
    duties.beginTerm(now);
    duties.recordDeparture(self, this.#announcedDeparture);
    leaseExtender.startTerm();
    arm('sessions', timing.sessionsMs);
    arm('placement', timing.placementMs);
  }

  /** The target of the hand-over in progress, if any. */
  get successor(): NodeId | null {
    return this.#handOver.successor;
  }

  /** Whether the coordinator has answered this machine's departure: it keeps its seat, and may go. */
  get isSeatKept(): boolean {
    return this.#isSeatKept;
  }

  /** Starts a hand-over to voter `to`, or to the best voter if null. Does nothing if that voter cannot take over now. */
  handOver(now: Instant, to: NodeId | null, reason: Text): void {
    const { self, replica, duties, state } = this.#options;
    const { config, committed } = replica;
    if (config === null || !replica.serving || replica.closing) return;
    const voters = withLoggedRanks(config.voters, state().ranks);
    const eligible = eligibleSuccessors(self, voters, committed, duties.progress).filter(
      (node) => !duties.isDeparting(node),
    );
    const successor = to === null ? eligible[0] : eligible.find((node) => node === to);
    if (successor !== undefined) this.#handOver.start(now, successor, reason);
  }

  /** Announces that this machine is about to depart; null means that it stays or is back. */
  depart(now: Instant, departure: Departure | null): void {
    this.#departure = departure;
    this.#isSeatKept = false;
    this.#announceDeparture(now);
  }

  /** Repeats the announcement until it is acted on, because the coordinator may be changing too. */
  repeatDeparture(now: Instant): void {
    const hasExpired = this.#options.removals.expire(now).includes(this.#options.self);
    if (hasExpired || this.#announcedDeparture !== null) this.#announceDeparture(now);
  }

  /** Announces that this machine is about to remove `node`, or itself. */
  announceRemoval(now: Instant, node: NodeId): void {
    const { self, connected, send } = this.#options;
    for (const peer of connected) send(peer, { type: 'removing', node });
    this.onRemoving(now, self, node);
  }

  /** A machine that is about to be removed loses its vote, and gets none while the announcement counts. */
  onRemoving(now: Instant, from: NodeId, node: NodeId): void {
    const { self, replica, removals, members, roleOf } = this.#options;
    if (!members().has(node) || (from !== node && roleOf(from) !== 'admin')) return;
    removals.record(now, node);
    if (node === self) this.#announceDeparture(now);
    else if (replica.serving) this.reviewVoters(now);
  }

  /** A machine that is being removed says that it leaves, so that it first hands over if it is the coordinator. */
  get #announcedDeparture(): Departure | null {
    return this.#options.removals.has(this.#options.self) ? 'leave' : this.#departure;
  }

  #announceDeparture(now: Instant): void {
    const { self, coordinator, send } = this.#options;
    const to = coordinator();
    if (to === self) this.onDeparting(now, self, this.#announcedDeparture);
    else if (to !== null) send(to, { type: 'departing', departure: this.#announcedDeparture });
  }

  /**
   * Moves a departing voter's seat at once, or tells it that it keeps the seat. Only the coordinator can tell: voters
   * that stop together would each count on the other. If the departing machine is this one, it first hands over
   * coordination.
   */
  onDeparting(now: Instant, node: NodeId, departure: Departure | null): void {
    const { self, duties, replica, proposals, send } = this.#options;
    duties.recordDeparture(node, departure);
    if (departure === null || !replica.serving || replica.config === null) return;
    this.reviewVoters(now);
    if (proposals.wantedVoters !== null || replica.closing) return;
    if (node === self) this.handOver(now, null, msg('log.aboutToDepart', { departure: departureLabels[departure] }));
    if (departure === 'leave' || this.successor !== null) return;
    if (!duties.keepsSeats(now, this.#voterView(replica.config))) return;
    if (node === self) return this.onSeatKept();
    send(node, { type: 'seat-kept' });
  }

  onSeatKept(): void {
    this.#isSeatKept = this.#departure !== null && this.#departure !== 'leave';
  }

  /** Whether no client is waiting for the latest entries, so that the next heartbeat can announce their commit. */
  get isIdle(): boolean {
    return this.#isIdle;
  }

  /** Called before every heartbeat: expires a failed hand-over and proposes the requests deferred until the heartbeat. */
  onBeat(now: Instant): void {
    this.#handOver.expire(now);
    const { audience, replica, proposals } = this.#options;
    // Each round costs every voter some work, so voters' renewals wait for the learners' round; they get no older
    // than the learners' own.
    if (audience.awaitsLearners && proposals.areAllFrom(replica.config?.voters ?? [])) return;
    if (this.#handOver.successor === null && this.#allowedDelay() === 'beat') this.#proposePending(now, true);
  }

  /** Returns the target of the hand-over that was in progress, if any. */
  endTerm(): NodeId | null {
    this.#options.proposals.clear();
    return this.#handOver.end();
  }

  /** Called after this machine slept, which interrupted its observation of the others. */
  woke(): void {
    this.#options.evidence.woke();
    this.endTerm();
  }

  expireSessions(now: Instant): void {
    const { replica, timing, duties, proposals, state, members, arm } = this.#options;
    if (replica.phase !== 'leading') return;
    arm('sessions', timing.sessionsMs);
    if (!replica.serving || replica.quorumAt === null) return;
    for (const expiry of duties.overdueSessions(now, state(), replica.quorumAt)) proposals.addOwn(expiry);
    for (const endTerm of duties.timers.overdue(now, pendingSlotTimers(state(), members()))) proposals.addOwn(endTerm);
  }

  runPeriodicReview(now: Instant): void {
    const { replica, timing, arm } = this.#options;
    if (replica.phase !== 'leading') return;
    arm('placement', timing.placementMs);
    if (!replica.serving) return;
    if (this.#idleReviews++ >= reviewsUntilIdle && this.#idleReviews % reviewIntervalWhenIdle !== 0) return;
    this.reviewVoters(now);
    this.#reviewRanks(now);
    this.#reviewLevel(now);
  }

  #reviewLevel(now: Instant): void {
    const { replica, proposals, state, members, connected } = this.#options;
    const { config } = replica;
    if (config === null) return;
    const raise = this.#levels.due(now, { state: state(), members: members(), config, connected });
    if (raise !== null) proposals.addOwn(raise);
  }

  /** Records which machines are online now. Runs on every node, not only the coordinator. */
  sampleUptime(now: Instant): void {
    const { wall, connected, evidence, emit } = this.#options;
    const counted = evidence.sample(now, wall(), connected);
    if (counted !== null) emit({ type: 'hours-counted', evidence: counted });
  }

  /** Gradually adjusts ranks to the observed uptime, and occasionally hands over to a much higher-ranked voter. */
  #reviewRanks(now: Instant): void {
    const { self, replica, duties, proposals, state, members, evidence } = this.#options;
    const { ranks } = state();
    const moves = evidence.moves(ranks, members());
    if (moves.length > 0) proposals.addOwn({ type: 'ranks-changed', moves });
    const { config } = replica;
    if (config === null || (this.#preferredAt !== null && now - this.#preferredAt < rankHandOverIntervalMs)) return;
    const preferred = preferredSuccessor(self, withLoggedRanks(config.voters, ranks), (node) =>
      duties.steadyMs(now, node),
    );
    if (preferred === null) return;
    this.#preferredAt = now;
    this.handOver(now, preferred, msg('log.preferredCoordinator'));
  }

  assign(command: SchedulerCommand): void {
    const { replica, proposals, state } = this.#options;
    if (requiredLevelOf(command).level > state().levels.level) return;
    if (replica.serving && (!proposals.essentialOnly || isEssential(command))) proposals.addOwn(command);
  }

  #voterView(config: VoterConfig): VoterView {
    const { replica, members, removals, state, evidence } = this.#options;
    return {
      config,
      committed: replica.committed,
      members: members(),
      leaving: removals.nodes,
      ranks: state().ranks,
      hoursOf: (node) => evidence.hoursOf(node),
    };
  }

  reviewVoters(now: Instant): void {
    const { replica, duties, audience, proposals } = this.#options;
    const { config } = replica;
    if (config === null) return;
    const wanted = duties.voters(now, this.#voterView(config));
    // A batched learner may have been silent for seconds, so it must answer a heartbeat before it becomes a voter.
    const unsure = (wanted ?? []).map(({ node }) => node).filter((node) => duties.isOverdue(now, node));
    const joining = unsure.filter((node) => findVoter(config, node) === undefined);
    audience.includeInNextBeat(joining);
    // Review again soon, because their acks stay fresh only briefly.
    if (joining.length > 0) this.#idleReviews = 0;
    proposals.wantedVoters = joining.length > 0 ? null : wanted;
  }

  /** Proposes pending requests as far as the window allows. A change of voters goes first. */
  propose(now: Instant): void {
    if (this.#handOver.successor !== null) return this.#sendTakeOver(now);
    this.#changeVoters(now);
    if (!this.#shouldDefer(now)) this.#proposePending(now, false);
  }

  /**
   * Sends `take-over` once everything in flight is chosen. New requests stay pending, and their senders resend them to
   * the successor.
   */
  #sendTakeOver(now: Instant): void {
    const { replica, send } = this.#options;
    const { ballot } = replica;
    if (replica.inFlight > 0 || ballot === null) return;
    const takeOver = this.#handOver.due(now);
    // The successor starts from its own log, so first send it any entries that were held back.
    if (takeOver !== null) replica.sendHeld(now);
    if (takeOver !== null) send(takeOver.to, { type: 'take-over', ballot, reason: takeOver.reason });
  }

  /** The stop-sign must be the last entry of its ballot: new requests wait until nothing is in flight. */
  #changeVoters(now: Instant): void {
    const { replica, proposals } = this.#options;
    if (proposals.wantedVoters === null || replica.inFlight > 0 || !replica.serving) return;
    this.#setIdle(false);
    replica.changeVoters(now, proposals.wantedVoters);
    proposals.wantedVoters = null;
  }

  /**
   * Group commit: requests that nobody is waiting for are deferred to share the next round of the log, if one comes
   * soon.
   */
  #shouldDefer(now: Instant): boolean {
    const { replica, proposals, arm } = this.#options;
    if (replica.freeSlots <= 0 || proposals.wantedVoters !== null) return true;
    const until = this.#groupCommitAt;
    this.#groupCommitAt = null;
    const allowedDelay = this.#allowedDelay();
    if (allowedDelay !== 'moment') return allowedDelay === 'beat';
    if (until !== null && now >= until) return false;
    if (until === null) arm('group-commit', groupCommitMs);
    this.#groupCommitAt = until ?? instant(now + groupCommitMs);
    return true;
  }

  #allowedDelay(): AllowedDelay {
    const { proposals, state } = this.#options;
    return proposals.allowedDelay(({ command }) => allowedDelayOf(command, state()));
  }

  #proposePending(now: Instant, isBeat: boolean): void {
    const { replica, proposals, leaseExtender, wall } = this.#options;
    if (proposals.hasOnlyRenewals) this.#extendLeases(now, isBeat);
    const renewals = isBeat ? this.#batchedRenewals() : [];
    const requests = renewals.concat(proposals.take(replica.freeSlots - renewals.length));
    if (requests.length === 0) return;
    // A renewal that could not be an extension may already have waited for an election, so its result is not delayed.
    this.#setIdle(isBeat && !leaseExtender.isEnabled);
    const at = wall();
    replica.propose(
      now,
      requests.map((request) => ({ request, at, ...this.#roleOf(request) })),
    );
  }

  /** Renewals that have no other entry to share a disk write with stay out of the log if they can. */
  #extendLeases(now: Instant, isBeat: boolean): void {
    const { replica, proposals, leaseExtender } = this.#options;
    if (!proposals.remove((request) => leaseExtender.extend(now, request))) return;
    this.#setIdle(isBeat && replica.inFlight === 0);
    if (!isBeat) replica.confirm(now);
  }

  /**
   * Only at a heartbeat and with nothing in flight, because only then is the local state the one that the next entry is
   * applied to everywhere.
   */
  #batchedRenewals(): readonly Request[] {
    const { replica, proposals, audience, state } = this.#options;
    const { levels, sessions } = state();
    if (replica.inFlight > 0 || replica.freeSlots <= 0 || levels.isBelowBase) return [];
    return audience.isLarge ? proposals.takeRenewals(sessions) : [];
  }

  /**
   * The commit notice of an awaited entry counts as a heartbeat, so the next heartbeat must follow at the normal
   * interval.
   */
  #setIdle(isIdle: boolean): void {
    const { audience, timing, arm } = this.#options;
    if (this.#isIdle && !isIdle) {
      audience.endIdle();
      arm('heartbeat', timing.heartbeatMs);
    }
    this.#isIdle = isIdle;
    if (!isIdle) this.#idleReviews = 0;
  }

  /** The requester's role. A member that has been removed in the meantime may still release what it holds. */
  #roleOf(request: Request): { readonly role?: Role } {
    const { self, state, roleOf } = this.#options;
    const { client, sequence } = request;
    if (sequence === 0 || isUpkeepOf(self, request) || !logsRoles(state().levels.level)) return {};
    return { role: roleOf(nodeId(client.slice(0, client.indexOf('#')))) ?? 'observer' };
  }
}
