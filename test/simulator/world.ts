import { decodeJobDependency } from '../../shared/domain/job-dependencies.ts';
import type { Result } from '../../shared/domain/failure.ts';
import type { JobId, NodeId, Slot } from '../../shared/domain/ids.ts';
import type { MemberRole } from '../../shared/domain/member.ts';
import { english } from '../../shared/language/message.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { NodeEvent, NodeInput, NodeMessage } from '../../src-main/core/node/messages.ts';
import type { Command, CommandResult } from '../../src-main/core/state-machine/command.ts';
import { takeSnapshot } from '../../src-main/core/state-machine/snapshot.ts';
import type { NodeEffect } from '../../src-main/runtime/effect-queue.ts';
import { decodeFrame } from '../../src-main/wire/frame.ts';
import type { Operation } from '../checkers/history.ts';
import { AgreementChecker } from './checkers/agreement.ts';
import { LockOrderChecker } from './checkers/lock-order.ts';
import { MemoryCorruption } from './memory-corruption.ts';
import { BallotChecker, ChosenValueChecker } from './checkers/ballots.ts';
import { DivergenceChecker } from './checkers/divergences.ts';
import { EpochChecker } from './checkers/epochs.ts';
import { ConfigurationChecker } from './checkers/configurations.ts';
import type { AgreedEntry, Checker, NodeRun } from './checkers/checker.ts';
import { FeatureLevelChecker } from './checkers/feature-levels.ts';
import { HistoryChecker } from './checkers/histories.ts';
import { KeyValueChecker } from './checkers/key-values.ts';
import { LockModeChecker } from './checkers/lock-modes.ts';
import { LockUseChecker } from './checkers/lock-uses.ts';
import { LockChecker } from './checkers/locks.ts';
import { QueueChecker } from './checkers/queues.ts';
import { ReadChecker } from './checkers/reads.ts';
import { RequestChecker } from './checkers/requests.ts';
import { PermissionChecker } from './checkers/permissions.ts';
import { VoterRuleChecker } from './checkers/voter-rules.ts';
import { StickinessChecker } from './checkers/coordinator-stickiness.ts';
import { TaskChecker } from './checkers/tasks.ts';
import { SimDiskFaults } from './disk-faults.ts';
import { ForcedRecovery } from './forced-recovery.ts';
import { writeWhileCutOff } from './cut-off-write.ts';
import { EventQueue } from './event-queue.ts';
import { chance, exponential, RandomStreams } from './random-streams.ts';
import { householdOptions, households, type HouseholdRunOptions } from './household-profiles.ts';
import { runHouseholdTimeline, type HouseholdReport } from './household-timeline.ts';
import { SimMachineFaults } from './machine-faults.ts';
import { SimNetworkFaults } from './network-faults.ts';
import { SimNetwork } from './sim-network.ts';
import {
  drawCorruptionOptions,
  drawRecoveryOptions,
  drawOptions,
  drawStormOptions,
  type SimOptions,
} from './options.ts';
import { formatNodeEffect, formatNodeEvent, formatNodeInput } from './format-transcript.ts';
import { SimNode } from './sim-node.ts';
import { Transcript } from './transcript.ts';
import { MembershipFaults } from './membership-faults.ts';
import { LivenessScenarios } from './liveness-scenarios.ts';
import { MixedVersions } from './mixed-versions.ts';
import { VoterRemovals } from './voter-removals.ts';

export interface Violation {
  readonly claim: string;
  readonly detail: string;
  readonly atMs: number;
}

export interface SimulationOutcome {
  readonly seed: number;
  readonly violation: Violation | null;
  /** The availability report of a household run, or null for a random-fault run. */
  readonly household: HouseholdReport | null;
  readonly simulatedMs: number;
  readonly slots: number;
  readonly lines: number;
  readonly hash: string;
  readonly tail: readonly string[];
  /** The clients' operations and their results. */
  readonly history: readonly Operation[];
  /** How many windows of the history were checked for linearizability, and how many of those were undecided. */
  readonly searched: { readonly windows: number; readonly undecided: number };
  /** The number of entries until the memory corruption was detected. Null if undetected, undefined if there was none. */
  readonly foundAfter: number | null | undefined;
  /** The voters were chosen just after most of them lost their disks, so progress was not required. */
  readonly bereft: boolean;
}

/** The name of a household in `household-profiles.ts`, and how long to simulate it. */
export interface HouseholdRun extends HouseholdRunOptions {
  readonly name: string;
}

function profilesOf({ name }: HouseholdRun): NonNullable<(typeof households)[string]> {
  const habits = households[name];
  if (habits === undefined)
    throw new Error(`there is no household "${name}"; there are: ${Object.keys(households).join(', ')}`);
  return habits;
}

/** Deliberately not a divisor of the session renewal interval, or a renewal could be in flight at every poll. */
const pollMs = 1_130;
/**
 * After the fault phase, remaining work must make progress at least this often. This is far above what a healthy
 * network needs.
 */
const stuckMs = 120_000;
/** From this long after the fault phase, no request may time out. */
const recoveryMs = 60_000;
/** Time limit for all remaining work after the fault phase. */
const progressMs = 7_200_000;
/** Replicas converge after this long without renewals. It is well below the session TTL. */
const settleMs = 6_000;

/** `storm` has random faults only, `drill` also forces a new quorum, and `alteration` corrupts one machine's memory. */
type WorldKind = 'storm' | 'drill' | 'alteration';

function optionsOf(forks: RandomStreams, kind: WorldKind): SimOptions {
  switch (kind) {
    case 'storm':
      return drawStormOptions(forks);
    case 'drill':
      return drawRecoveryOptions(forks);
    case 'alteration':
      return drawCorruptionOptions(forks);
  }
}

/** The simulated world of one seed: machines, network, clients, faults and invariant checkers. */
export class World {
  readonly queue = new EventQueue();
  readonly forks: RandomStreams;
  readonly options: SimOptions;
  readonly network: SimNetwork;
  readonly nodes: readonly SimNode[];
  readonly locks: LockChecker;
  readonly lockUses: LockUseChecker;
  readonly keyValues: KeyValueChecker;
  readonly versions: MixedVersions;
  readonly levels: FeatureLevelChecker;
  readonly #seed: number;
  readonly #household: HouseholdRun | null;
  readonly #hasScenario: boolean;
  readonly #transcript: Transcript;
  /** Whether every step is logged. Household runs cover months, so they log steps only when the transcript is printed. */
  readonly #stepsShown: boolean;
  readonly #agreement: AgreementChecker;
  readonly #tasks: TaskChecker;
  readonly #requests: RequestChecker;
  readonly #histories: HistoryChecker;
  readonly #members = new Set<NodeId>();
  readonly #configurations: ConfigurationChecker;
  readonly #membershipFaults: MembershipFaults;
  readonly #voterRemovals: VoterRemovals;
  readonly #networkFaults: SimNetworkFaults;
  readonly #drill: ForcedRecovery | null;
  readonly #corruption: MemoryCorruption | null;
  readonly #divergences: DivergenceChecker;
  readonly #reads: ReadChecker;
  readonly disks: SimDiskFaults;
  readonly #checkers: readonly Checker[];
  #violation: Violation | null = null;
  #isFaultPhase = true;
  #calendarMs = 0;
  #faultsEndedAt = 0;
  /** Machines that stay down after the fault phase: a minority of the voters. */
  readonly #abandoned = new Set<NodeId>();

  constructor(seed: number, print: boolean, household: HouseholdRun | null = null, kind: WorldKind = 'storm') {
    const drill = kind === 'drill';
    this.#seed = seed;
    this.#household = household;
    this.#hasScenario = kind === 'storm' && household === null;
    this.forks = new RandomStreams(seed);
    this.options =
      household === null
        ? optionsOf(this.forks, kind)
        : householdOptions(drawOptions(this.forks), profilesOf(household).length);
    this.#transcript = new Transcript(print);
    this.#stepsShown = print || household === null;
    const reportViolation = (claim: string, detail: string): void => this.reportViolation(claim, detail);
    // A forced recovery discards agreed entries, and a machine with corrupted memory gives wrong replies until it is
    // detected. Checkers that assume one final log therefore report only in plain fault runs.
    const reportIfLogIsFinal = kind === 'storm' ? reportViolation : (): void => undefined;
    this.#agreement = new AgreementChecker(reportIfLogIsFinal, (entry) => this.#agreed(entry));
    this.locks = new LockChecker(reportIfLogIsFinal, this.options.machine.drift, () => this.queue.now);
    this.lockUses = new LockUseChecker(reportIfLogIsFinal, this.options.machine.drift);
    this.keyValues = new KeyValueChecker(reportIfLogIsFinal);
    this.#tasks = new TaskChecker(reportIfLogIsFinal);
    this.#requests = new RequestChecker(reportIfLogIsFinal);
    this.#histories = new HistoryChecker(reportIfLogIsFinal);
    const configurations = new ConfigurationChecker(
      reportViolation,
      () => this.queue.now,
      () => this.members,
    );
    this.#configurations = configurations;
    this.#membershipFaults = new MembershipFaults(this, configurations, this.#members);
    this.#voterRemovals = new VoterRemovals(this, this.#membershipFaults);
    this.#reads = new ReadChecker(reportIfLogIsFinal);
    const versions = new MixedVersions(this);
    this.versions = versions;
    this.levels = new FeatureLevelChecker(reportViolation, versions.foundedLevel, {
      settledMembers: () => this.#membershipFaults.settledMembers,
      supportedBy: (node) => versions.supportedBy(node),
      wasDowngraded: (node) => versions.wasDowngraded(node),
    });
    this.disks = new SimDiskFaults(this, this.#membershipFaults);
    const epochs = new EpochChecker(reportViolation);
    this.#drill = drill ? new ForcedRecovery(this, epochs) : null;
    const divergences = new DivergenceChecker(reportViolation);
    this.#divergences = divergences;
    this.#corruption = kind === 'alteration' ? new MemoryCorruption(this, divergences) : null;
    this.#checkers = drill
      ? [new BallotChecker(reportViolation), divergences, epochs]
      : [
          divergences,
          configurations,
          this.#agreement,
          new BallotChecker(reportViolation),
          new ChosenValueChecker(reportViolation),
          new VoterRuleChecker(reportViolation),
          new StickinessChecker(reportViolation, () => this.queue.now),
          this.locks,
          this.lockUses,
          this.keyValues,
          new QueueChecker(reportIfLogIsFinal),
          new LockModeChecker(reportIfLogIsFinal, this.options.machine.drift),
          new LockOrderChecker(reportIfLogIsFinal),
          this.#tasks,
          this.#requests,
          this.#histories,
          this.levels,
          new PermissionChecker(reportIfLogIsFinal, (node) =>
            this.#membershipFaults.settledMembers.includes(node) ? this.memberRole(node).role : null,
          ),
        ];
    this.network = new SimNetwork(this.queue, this.forks.named('network'), this.options.network, (from, to, frame) => {
      this.#observeFrame(from, to, frame);
    });
    this.nodes = Array.from({ length: this.options.nodes }, (_, index) => new SimNode(this, index));
    for (const node of this.nodes) this.#members.add(node.id);
    this.#networkFaults = new SimNetworkFaults(this);
  }

  /** Runs the fault phase, then the fault-free phase. */
  run(): SimulationOutcome {
    this.#start();
    const { options } = this;
    const householdRun = this.#household;
    const household = householdRun === null ? null : runHouseholdTimeline(this, profilesOf(householdRun), householdRun);
    if (householdRun === null) this.runUntil(options.faultPhaseMs);
    this.#faultsEndedAt = this.queue.now;
    this.#heal();
    this.#finish();
    if (this.#hasScenario) this.#runScenario();
    const searched = this.#violation === null ? this.#histories.check() : { windows: 0, undecided: 0 };
    return {
      seed: this.#seed,
      violation: this.#violation,
      household,
      simulatedMs: this.queue.now,
      slots: this.#agreement.log.length,
      lines: this.#transcript.count,
      hash: this.#transcript.hash,
      tail: this.#transcript.tail(60),
      history: this.#histories.operations,
      searched,
      foundAfter: this.#divergences.foundAfter,
      bereft: this.#configurations.hasLostQuorumUnavoidably,
    };
  }

  /** The swarm's members, as its admins see them. */
  get members(): readonly NodeId[] {
    return [...this.#members];
  }

  memberRole(id: NodeId): MemberRole {
    const { observer } = this.options;
    return { id, role: observer !== null && this.nodes[observer]?.id === id ? 'observer' : 'admin' };
  }

  /** Whether the fault phase is over, after which clients start no new work. */
  get quiet(): boolean {
    return !this.#isFaultPhase;
  }

  reportViolation(claim: string, detail: string): void {
    if (claim === 'progress' && this.#configurations.hasLostQuorumUnavoidably) return;
    this.#violation ??= { claim, detail, atMs: this.queue.now };
    this.log(`VIOLATION ${claim}: ${detail}`);
  }

  /** How far every machine's calendar is ahead of the simulated time. */
  get calendarMs(): number {
    return this.#calendarMs;
  }

  advanceCalendars(byMs: number): void {
    this.#calendarMs += byMs;
  }

  log(text: string): void {
    this.#transcript.line(this.queue.now, text);
  }

  booted(run: NodeRun): void {
    for (const checker of this.#checkers) checker.onBoot?.(run);
  }

  stepped(run: NodeRun, input: NodeInput, effects: readonly NodeEffect[]): void {
    if (this.#stepsShown)
      this.log(`${run.node} ${formatNodeInput(input)} -> ${effects.map(formatNodeEffect).join(' ')}`);
    if (input.type === 'received' && input.from === run.node) this.#sent(run, input.message);
    for (const checker of this.#checkers) checker.onStep?.(run, input, effects);
    this.#networkFaults.pursuit.onStep(effects);
    for (const effect of effects) {
      if (effect.type !== 'emit' || effect.event.type !== 'applied') continue;
      for (const checker of this.#checkers) checker.onApplied?.(run, effect.event);
    }
  }

  logEvent(run: NodeRun, event: NodeEvent): void {
    this.log(`${run.node} ${formatNodeEvent(event)}`);
  }

  onRequest(client: string, sequence: number): void {
    this.#histories.onRequest(client, sequence, this.queue.now);
  }

  /** Records a completed linearizable read of one key. */
  readKey(client: string, key: string, value: string | null, index: number, start: number): void {
    this.#histories.read(client, key, value, index, start, this.queue.now);
  }

  acknowledged(client: string, sequence: number, command: Command, result: Result<CommandResult>): void {
    // A renewal may have no log entry of its own. The lock checker follows those.
    if (command.type !== 'session-renewed' || !result.ok) this.#requests.acknowledged(client, sequence, result);
    if (!result.ok && result.failure.code === 'unsupported-version') this.levels.refused(client, sequence);
    this.#histories.onResponse(client, sequence, result, this.queue.now);
    this.keyValues.acknowledged(client, sequence, result);
    const late =
      !result.ok &&
      (result.failure.code === 'no-coordinator' || english(result.failure.message).startsWith('No answer'));
    if (late && this.#drill === null && !this.#isFaultPhase && this.queue.now > this.#faultsEndedAt + recoveryMs) {
      this.reportViolation('progress', `request ${sequence} of ${client}: ${english(result.failure.message)}`);
    }
  }

  /**
   * Called when a linearizable read starts on a machine. Returns the callback for its result and the slot of the state
   * that was read.
   */
  onReadStart(node: NodeId): (result: Result<Slot>, stateSlot: Slot) => void {
    const floor = this.#agreement.log.length;
    const ended = this.#reads.onReadStart(node, floor);
    return (result, stateSlot) => {
      ended(result, stateSlot);
      if (!result.ok && !this.#isFaultPhase && this.queue.now > this.#faultsEndedAt + recoveryMs)
        this.reportViolation('progress', `a read of ${node}: ${english(result.failure.message)}`);
    };
  }

  /** Gives a stopped machine a new, empty state directory. */
  renew(node: SimNode): void {
    this.#membershipFaults.renew(node, 'wiped');
  }

  restartLater(node: SimNode): void {
    this.queue.after(
      exponential(this.forks.named(`restart/${node.id}/${this.queue.now}`), this.options.machine.downMs),
      () => {
        if (this.#drill?.isGivenUp(node.id) === true) return this.restartLater(node);
        if (!this.#abandoned.has(node.id) && this.#members.has(node.id) && !node.retired) node.start();
      },
    );
  }

  #agreed(entry: AgreedEntry): void {
    for (const checker of this.#checkers) checker.onAgreed?.(entry, this.queue.now);
  }

  #sent(run: NodeRun, message: NodeMessage): void {
    for (const checker of this.#checkers) checker.onSent?.(run, message);
  }

  #observeFrame(from: NodeId, to: NodeId, bytes: Uint8Array): void {
    const run = this.nodes.find((node) => node.id === from)?.run;
    const frame = decodeFrame(bytes);
    if (!frame.ok)
      return this.reportViolation(
        'wire',
        `${from} sends ${to} a frame that nobody can read: ${english(frame.failure.message)}`,
      );
    if (run === null || run === undefined) return;
    for (const message of frame.value.messages) this.#sent(run, message);
  }

  #start(): void {
    this.versions.schedule();
    const [founder, ...others] = this.nodes;
    founder?.foundSwarm();
    founder?.start();
    const joining = this.forks.named('joining');
    for (const node of others) this.queue.after(joining.next() * 10_000, () => node.start());
    new SimMachineFaults(this).schedule();
    this.#networkFaults.schedule();
    this.disks.schedule();
    this.#membershipFaults.schedule();
    this.#voterRemovals.schedule();
    this.#drill?.schedule();
    this.#corruption?.schedule();
  }

  /** Runs `act` at random intervals during the fault phase. A mean of 0 disables it. */
  repeatFault(name: string, meanMs: number, act: (random: ReturnType<RandomStreams['named']>) => void): void {
    if (meanMs === 0) return;
    const random = this.forks.named(`fault/${name}`);
    const next = (): void => {
      this.queue.after(exponential(random, meanMs), () => {
        if (!this.#isFaultPhase) return;
        act(random);
        next();
      });
    };
    next();
  }

  /** Starts the fault-free phase: everything works again, except that in some seeds a minority of the voters stays down. */
  #heal(): void {
    if (this.#violation !== null) return;
    this.#isFaultPhase = false;
    this.log('the storm is over');
    if (this.#drill === null) this.#abandonMinority();
    for (const node of this.nodes) {
      node.clock.wakeNow();
      if (this.#abandoned.has(node.id)) node.stop(true);
    }
    this.network.stopFaults();
    this.disks.heal();
    this.#membershipFaults.heal();
    this.versions.heal();
    this.#drill?.heal();
    for (const node of this.nodes) if (!this.#abandoned.has(node.id)) node.start();
  }

  #abandonMinority(): void {
    const random = this.forks.named('abandon');
    if (!chance(random, 0.3)) return;
    const configs = this.nodes.flatMap((node) => node.machine?.config ?? []);
    const newest = configs.sort((left, right) => right.id - left.id)[0];
    // A configuration that no running node knows of could need any machine, so in that case none stays down.
    if (
      newest === undefined ||
      this.nodes.some((node) => !node.up) ||
      configs.some((config) => config.id !== newest.id)
    )
      return;
    // A voter whose state directory was lost already counts as down.
    for (const voter of newest.voters.slice(0, Math.max(0, this.#membershipFaults.spare)))
      this.#abandoned.add(voter.node);
  }

  #finish(): void {
    const deadline = this.queue.now + progressMs;
    const changesNow = (): number => this.#tasks.changes + this.lockUses.count;
    let changes = changesNow();
    let changedAt = this.queue.now;
    for (let unfinished = this.#unfinished(); unfinished !== null; unfinished = this.#unfinished()) {
      this.runUntil(this.queue.now + pollMs);
      if (this.#violation !== null) return;
      if (changesNow() !== changes) {
        changes = changesNow();
        changedAt = this.queue.now;
      } else if (this.queue.now - changedAt > stuckMs || this.queue.now > deadline) {
        return this.reportViolation(
          'progress',
          `nothing ended for ${stuckMs / 1_000} s after the storm, and ${unfinished}`,
        );
      }
    }
    for (const node of this.nodes) node.client?.stopRenewing();
    this.runUntil(this.queue.now + settleMs);
    // A lock may just have been released, with its entry still in flight.
    for (let polls = 0; polls < 20 && !this.#areReplicasCaughtUp; polls++) this.runUntil(this.queue.now + 250);
    this.#compareReplicas();
  }

  /** The last part of the liveness check, for a swarm that has recovered completely. */
  #runScenario(): void {
    if (this.isBroken || this.#abandoned.size > 0 || this.#configurations.hasLostQuorumUnavoidably) return;
    // Requests may time out again, since the scenario takes the majority away for a while.
    this.#faultsEndedAt = Number.POSITIVE_INFINITY;
    new LivenessScenarios(this, this.#membershipFaults).run();
    writeWhileCutOff(this);
    this.#voterRemovals.dismantle();
  }

  get isBroken(): boolean {
    return this.#violation !== null;
  }

  runUntil(time: number): void {
    while (this.#violation === null && this.queue.next(time));
  }

  isAbandoned(node: NodeId): boolean {
    return this.#abandoned.has(node);
  }

  /** Describes some work that is still unfinished, or returns null if there is none. */
  #unfinished(): string | null {
    const live = this.nodes.filter((node) => node.up);
    const down = this.nodes.find((node) => !node.up && !this.#abandoned.has(node.id));
    if (down !== undefined) return `${down.id} is down`;
    const asking = live.find((node) => node.pendingCount > 0);
    if (asking !== undefined) return `${asking.id} has ${asking.pendingCount} requests unanswered`;
    const waiting = live.find((node) => (node.client?.waitingCount ?? 0) > 0);
    if (waiting !== undefined && this.#drill === null) return `a program of ${waiting.id} waits for a lock`;
    const [first] = live;
    const state = first?.machine?.state;
    if (state === undefined || this.#drill !== null) return null;
    const left = new Set<JobId>();
    for (const job of this.#tasks.accepted) {
      const known = state.tasks.job(job);
      if (known === null) return `job ${job} is unknown to ${first?.id ?? ''}`;
      if (known.endedAt !== null) continue;
      // Machines that lack the executable leave the job to others, which may be down permanently. The same goes for
      // jobs that depend on it.
      const mayRun = ({ id }: SimNode): boolean => !known.lacking.has(id) && this.memberRole(id).role !== 'observer';
      const isLeft = this.#abandoned.size > 0 && !live.some(mayRun);
      const isBehind = known.spec.after?.some((text) => left.has(decodeJobDependency(text)?.job ?? job)) === true;
      if (!isLeft && !isBehind) return `job ${job} is ${known.state}: ${JSON.stringify(known.counts)}`;
      left.add(job);
    }
    const [queued] = state.locks.queuedJobs().filter((job) => !left.has(job));
    if (queued !== undefined) return `job ${queued} has ended, but is in a lock's wait queue`;
    const { level } = this.levels;
    if (this.versions.isUniform && this.#abandoned.size === 0 && level < supportedLevel)
      return `the swarm is still at level ${level}, though every machine supports ${supportedLevel}`;
    return null;
  }

  get #areReplicasCaughtUp(): boolean {
    const slots = this.nodes.flatMap((node) => node.machine?.committed ?? []);
    return slots.every((slot) => slot === slots[0]);
  }

  #compareReplicas(): void {
    const live = this.nodes.flatMap((node) => (node.machine === null ? [] : [{ id: node.id, machine: node.machine }]));
    const [first, ...others] = live;
    if (first === undefined) return;
    const expected = takeSnapshot(first.machine.state);
    for (const other of others) {
      if (other.machine.committed !== first.machine.committed) {
        this.reportViolation(
          'convergence',
          `${first.id} is at slot ${first.machine.committed}, ${other.id} at ${other.machine.committed}`,
        );
      } else if (takeSnapshot(other.machine.state) !== expected) {
        this.reportViolation(
          'convergence',
          `${first.id} and ${other.id} hold different states at slot ${first.machine.committed}`,
        );
      }
    }
  }
}

export const simulate = (seed: number, print = false, household: HouseholdRun | null = null): SimulationOutcome =>
  new World(seed, print, household).run();

/** A run in which machines are given up during the faults and a new quorum is forced; see `forced-recovery.ts`. */
export const simulateDrill = (seed: number, print = false): SimulationOutcome =>
  new World(seed, print, null, 'drill').run();

/** A run in which one machine's memory is corrupted, which must be detected and repaired; see `memory-corruption.ts`. */
export const simulateAlteration = (seed: number, print = false): SimulationOutcome =>
  new World(seed, print, null, 'alteration').run();
