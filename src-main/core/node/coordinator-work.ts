import { nodeId, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { jointRenewalsLevel, rolesLevel } from '../levels/feature-levels.ts';
import { instant, type Instant } from '../machine/time.ts';
import type { NodeTiming } from '../machine/timing.ts';
import type { Departure } from '../membership/choice.ts';
import type { Replica } from '../paxos/replica.ts';
import { voterIn } from '../paxos/voters.ts';
import type { Evidence } from '../ranks/evidence.ts';
import { ranked } from '../ranks/rank-table.ts';
import type { LoggedRequest, Request } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';
import type { Assignment } from '../tasks/commands.ts';
import type { Audience } from './audience.ts';
import { groupCommitMs, patienceOf, type Patience } from './group-commit.ts';
import type { CoordinatorDuties } from './coordinator-duties.ts';
import { timersIn } from './log-timers.ts';
import { HandOver, preferenceEveryMs, preferredSuccessor, successors } from './hand-over.ts';
import { LevelDuty } from './level-duty.ts';
import type { NodeEvent, NodeMessage, NodeTimer } from './messages.ts';
import type { Proposals } from './proposals.ts';

export interface CoordinatorWorkOptions {
  readonly self: NodeId;
  readonly timing: NodeTiming;
  /** The highest feature level that this program understands. */
  readonly supports: number;
  readonly replica: Replica<LoggedRequest>;
  readonly proposals: Proposals;
  readonly duties: CoordinatorDuties;
  readonly audience: Audience;
  readonly state: () => SwarmState;
  readonly coordinator: () => NodeId | null;
  readonly members: () => ReadonlySet<NodeId>;
  /** Null for a machine that is no member, as far as is known here. */
  readonly roleOf: (node: NodeId) => Role | null;
  readonly connected: ReadonlySet<NodeId>;
  readonly wall: () => WallTime;
  readonly evidence: Evidence;
  readonly send: (to: NodeId, message: NodeMessage) => void;
  readonly emit: (event: NodeEvent) => void;
  readonly arm: (timer: NodeTimer, afterMs: number) => void;
}

/** Looks for work after the last thing that somebody waited for, until who votes and how is looked at more seldom. */
const looksUntilCalm = 20;
/** And then so many looks from one time to the next. */
const looksWhenCalm = 5;

const departureWords: Readonly<Record<Departure, string>> = {
  leave: 'leave the swarm',
  shutdown: 'shut down',
  suspend: 'sleep',
};

/** The coordinator's work: what it proposes of its own accord, and when what waits goes into the log. */
export class CoordinatorWork {
  readonly #options: CoordinatorWorkOptions;
  readonly #handOver: HandOver;
  readonly #levels: LevelDuty;
  /** When a voter of higher rank was last let go ahead. */
  #preferredAt: Instant | null = null;
  /** When what can wait for a moment is proposed without anything else. */
  #groupCommitAt: Instant | null = null;
  /** The entries proposed last are such that nobody waits for them. */
  #calm = false;
  /** Looks for work since somebody waited for an entry. */
  #calmLooks = 0;
  /** This machine is about to go. */
  #departure: Departure | null = null;

  constructor(options: CoordinatorWorkOptions) {
    this.#options = options;
    this.#handOver = new HandOver(options.timing.heartbeatMs);
    this.#levels = new LevelDuty(options.supports);
  }

  /** A phase-1 quorum: the work begins, though nothing is proposed before the barrier. */
  begin(now: Instant): void {
    const { duties, timing, arm } = this.#options;
    this.#calm = false;
    this.#calmLooks = 0;
    duties.beginTerm(now);
    arm('sessions', timing.sessionsMs);
    arm('placement', timing.placementMs);
  }

  /** To whom coordination is being handed over. */
  get successor(): NodeId | null {
    return this.#handOver.successor;
  }

  /** Other voters are wanted, or the stop-sign that names them is on its way. */
  get changingVoters(): boolean {
    const { proposals, replica } = this.#options;
    return proposals.wantedVoters !== null || replica.closing;
  }

  /** Begins a hand-over to this voter, or to the best one. Nothing happens when it cannot take over now. */
  handOver(now: Instant, to: NodeId | null, reason: string): void {
    const { self, replica, duties, state } = this.#options;
    const { config, committed } = replica;
    if (config === null || !replica.serving || replica.closing) return;
    const voters = ranked(config.voters, state().ranks);
    const able = successors(self, voters, committed, duties.progress);
    const successor = to === null ? able[0] : able.find((node) => node === to);
    if (successor !== undefined) this.#handOver.begin(now, successor, reason);
  }

  /** This machine is about to go; null: it stays, or is back. */
  depart(now: Instant, departure: Departure | null): void {
    this.#departure = departure;
    this.#announceDeparture(now);
  }

  /** Said again until somebody acts on it: the coordinator may be changing, too. */
  repeatDeparture(now: Instant): void {
    if (this.#departure !== null) this.#announceDeparture(now);
  }

  #announceDeparture(now: Instant): void {
    const { self, coordinator, send } = this.#options;
    const to = coordinator();
    if (to === self) this.onDeparting(now, self, this.#departure);
    else if (to !== null) send(to, { type: 'departing', departure: this.#departure });
  }

  /** A machine is about to go: its seat moves at once where it can. This one at least stops coordinating. */
  onDeparting(now: Instant, node: NodeId, departure: Departure | null): void {
    const { self, duties, replica, proposals } = this.#options;
    duties.noteDeparture(node, departure);
    if (departure === null || !replica.serving) return;
    this.reviewVoters(now);
    if (node !== self || proposals.wantedVoters !== null) return;
    this.handOver(now, null, `its machine is about to ${departureWords[departure]}`);
  }

  /** Nobody waits for the latest entries: the next heartbeat is soon enough for the news of them. */
  get calm(): boolean {
    return this.#calm;
  }

  /** Before every heartbeat: a hand-over that came to nothing ends, and what waited for this goes with it. */
  onBeat(now: Instant): void {
    this.#handOver.expire(now);
    const { audience, replica, proposals } = this.#options;
    // Each round is a write to the disk of every voter: their renewals share that of the crowd, and grow no older than its own.
    if (audience.awaitsCrowd && proposals.areAllOf(replica.config?.voters ?? [])) return;
    if (this.#handOver.successor === null && this.#patience() === 'beat') this.#proposePending(now, true);
  }

  /** Coordination is over. Answers to whom it was being handed over. */
  end(): NodeId | null {
    this.#options.proposals.clear();
    return this.#handOver.end();
  }

  /** Whatever this machine saw of the others, it was not there for a while. */
  woke(): void {
    this.#options.evidence.woke();
    this.end();
  }

  expireSessions(now: Instant): void {
    const { replica, timing, duties, proposals, state, arm } = this.#options;
    if (replica.phase !== 'leading') return;
    arm('sessions', timing.sessionsMs);
    if (!replica.serving) return;
    for (const expiry of duties.overdueSessions(now, state())) proposals.addOwn(expiry);
    for (const end of duties.timers.overdue(now, timersIn(state()))) proposals.addOwn(end);
  }

  reviewWork(now: Instant): void {
    const { replica, timing, arm } = this.#options;
    if (replica.phase !== 'leading') return;
    arm('placement', timing.placementMs);
    if (!replica.serving) return;
    if (this.#calmLooks++ >= looksUntilCalm && this.#calmLooks % looksWhenCalm !== 0) return;
    this.reviewVoters(now);
    this.#reviewRanks(now);
    this.#reviewLevel(now);
  }

  #reviewLevel(now: Instant): void {
    const { proposals, state, members } = this.#options;
    const raise = this.#levels.due(now, { state: state(), members: members() });
    if (raise !== null) proposals.addOwn(raise);
  }

  /** Whether it coordinates or not: who is there now. */
  lookAround(now: Instant): void {
    const { wall, connected, evidence, emit } = this.#options;
    const counted = evidence.look(now, wall(), connected);
    if (counted !== null) emit({ type: 'hours-counted', evidence: counted });
  }

  /** What was seen of the others becomes their rank, slowly; and somebody who is wanted far more takes over, seldom. */
  #reviewRanks(now: Instant): void {
    const { self, replica, duties, proposals, state, members, evidence } = this.#options;
    const { ranks } = state();
    const moves = evidence.moves(ranks, members());
    if (moves.length > 0) proposals.addOwn({ type: 'ranks-changed', moves });
    const { config } = replica;
    if (config === null || (this.#preferredAt !== null && now - this.#preferredAt < preferenceEveryMs)) return;
    const preferred = preferredSuccessor(self, ranked(config.voters, ranks), (node) => duties.steadyMs(now, node));
    if (preferred === null) return;
    this.#preferredAt = now;
    this.handOver(now, preferred, 'it is wanted more as coordinator');
  }

  assign(assignments: readonly Assignment[]): void {
    const { replica, proposals } = this.#options;
    if (replica.serving && !proposals.essentialOnly) proposals.addOwn({ type: 'tasks-assigned', assignments });
  }

  reviewVoters(now: Instant): void {
    const { replica, duties, audience, proposals, members, state, evidence } = this.#options;
    const { config, committed } = replica;
    if (config === null) return;
    const wanted = duties.voters(now, {
      config,
      committed,
      members: members(),
      ranks: state().ranks,
      hoursOf: (node) => evidence.hoursOf(node),
    });
    // Of the crowd nothing may have been heard for seconds: whoever gets a seat is to answer first.
    const unsure = (wanted ?? []).map(({ node }) => node).filter((node) => duties.isOverdue(now, node));
    const joining = unsure.filter((node) => voterIn(config, node) === undefined);
    audience.invite(joining);
    // Their answers are fresh for a moment only.
    if (joining.length > 0) this.#calmLooks = 0;
    proposals.wantedVoters = joining.length > 0 ? null : wanted;
  }

  /** Proposes what waits, as far as there is room; a change of voters first. */
  propose(now: Instant): void {
    if (this.#handOver.successor !== null) return this.#giveWord(now);
    this.#changeVoters(now);
    if (!this.#awaitsOthers(now)) this.#proposePending(now, false);
  }

  /** New requests wait here and are asked for again by whoever follows; what is in flight is chosen first. */
  #giveWord(now: Instant): void {
    const { replica, send } = this.#options;
    const { ballot } = replica;
    if (replica.inFlight > 0 || ballot === null) return;
    const word = this.#handOver.due(now);
    // Whoever follows begins with what it has: it may have been spared the latest entries.
    if (word !== null) replica.sendHeld(now);
    if (word !== null) send(word.to, { type: 'take-over', ballot, reason: word.reason });
  }

  /** The stop-sign must be the last entry of its ballot: new requests wait until nothing is in flight. */
  #changeVoters(now: Instant): void {
    const { replica, proposals } = this.#options;
    if (proposals.wantedVoters === null || replica.inFlight > 0 || !replica.serving) return;
    this.#become(false);
    replica.changeVoters(now, proposals.wantedVoters);
    proposals.wantedVoters = null;
  }

  /** What nobody is waiting for shares the next round of the log, if there is one soon. */
  #awaitsOthers(now: Instant): boolean {
    const { replica, proposals, arm } = this.#options;
    if (replica.room <= 0 || proposals.wantedVoters !== null) return true;
    const until = this.#groupCommitAt;
    this.#groupCommitAt = null;
    const patience = this.#patience();
    if (patience !== 'moment') return patience === 'beat';
    if (until !== null && now >= until) return false;
    if (until === null) arm('group-commit', groupCommitMs);
    this.#groupCommitAt = until ?? instant(now + groupCommitMs);
    return true;
  }

  #patience(): Patience {
    const { proposals, state } = this.#options;
    return proposals.patience(({ command }) => patienceOf(command, state()));
  }

  #proposePending(now: Instant, calm: boolean): void {
    const { replica, proposals, wall } = this.#options;
    const joint = calm ? this.#jointRenewals() : [];
    const requests = joint.concat(proposals.take(replica.room - joint.length));
    if (requests.length === 0) return;
    this.#become(calm);
    const at = wall();
    replica.propose(
      now,
      requests.map((request) => ({ request, at, ...this.#roleOf(request) })),
    );
  }

  /** Only at a heartbeat and with nothing in flight: then the state here is the one that the next entry meets everywhere. */
  #jointRenewals(): readonly Request[] {
    const { replica, proposals, audience, state } = this.#options;
    const { levels, sessions } = state();
    if (replica.inFlight > 0 || replica.room <= 0 || levels.level < jointRenewalsLevel) return [];
    return audience.isLarge ? proposals.takeRenewals(sessions) : [];
  }

  /** News of entries that somebody waits for is a sign of life, which the next is to follow as soon as usual. */
  #become(calm: boolean): void {
    const { audience, timing, arm } = this.#options;
    if (this.#calm && !calm) {
      audience.endCalm();
      arm('heartbeat', timing.heartbeatMs);
    }
    this.#calm = calm;
    if (!calm) this.#calmLooks = 0;
  }

  /** Of whoever asked. Somebody who was removed meanwhile may still give back what it has. */
  #roleOf({ client, sequence }: Request): { readonly role?: Role } {
    const { state, roleOf } = this.#options;
    if (sequence === 0 || state().levels.level < rolesLevel) return {};
    return { role: roleOf(nodeId(client.slice(0, client.indexOf('#')))) ?? 'observer' };
  }
}
