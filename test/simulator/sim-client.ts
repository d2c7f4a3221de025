import {
  contentHash,
  lockName,
  type FencingToken,
  type LockName,
  type NodeId,
  type SessionId,
  type Slot,
} from '../../shared/domain/ids.ts';
import type { Result } from '../../shared/domain/failure.ts';
import { jobPriorities, type AttemptOutcome, type JobSpec, type PlacementPolicy } from '../../shared/domain/task.ts';
import { dependencyConditions } from '../../shared/domain/job-dependencies.ts';
import type { NodeEvent } from '../../src-main/core/node/messages.ts';
import type { NodeMachine } from '../../src-main/core/node/node.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import { rankPins } from '../../src-main/core/ranks/rank-table.ts';
import type { Command, CommandResult } from '../../src-main/core/state-machine/command.ts';
import type { StateEvent } from '../../src-main/core/state-machine/events.ts';
import { taskRulesOf } from '../../src-main/core/state-machine/rules-in-force.ts';
import type { AttemptKey } from '../../src-main/core/tasks/commands.ts';
import { attemptOwner } from '../../src-main/core/tasks/job.ts';
import type { Clock } from '../../src-main/ports/clock.ts';
import type { ReadIndex } from '../../src-main/runtime/read-index.ts';
import type { RequestTracker } from '../../src-main/runtime/request-tracker.ts';
import { jobLock } from './checkers/histories.ts';
import { ReturningLockClients } from './returning-lock-clients.ts';
import { between, chance, exponential, pick } from './random-streams.ts';
import { drawnKey, drawTransaction, KvFollower } from './kv-client.ts';
import { MixedLockClient } from './mixed-lock-client.ts';
import { QueueClient } from './queue-client.ts';
import type { SimNode } from './sim-node.ts';
import { SimScheduler } from './sim-scheduler.ts';
import type { World } from './world.ts';

export const sessionTtlMs = 20_000;
const requestTimeoutMs = 30_000;
/** Effectively no timeout: wait for as long as the process lives. */
const untilAnsweredMs = 1e12;
/** The commands that the services let the node withdraw. */
const clientWrites: ReadonlySet<Command['type']> = new Set([
  'kv-transacted',
  'messages-put',
  'messages-retried',
  'queue-purged',
  'job-submitted',
  'rank-pinned',
]);
const unfinishedJobsMax = 12;
const manifest = contentHash('ab'.repeat(32));
/** A dummy signature. The log requires one but does not verify it. */
const signature = 'cd'.repeat(64);

interface ClientOptions {
  readonly node: SimNode;
  readonly world: World;
  readonly clock: Clock;
  readonly requests: RequestTracker;
  readonly reads: ReadIndex;
  readonly machine: NodeMachine;
  /** The highest feature level that the node's version supports. */
  readonly supports: number;
  readonly firstSession: SessionId;
}

const attemptName = (key: AttemptKey): string => `${key.job}.${key.index}#${key.attempt}`;

/** Simulates the users and services of one machine: keeps a session, takes locks, submits jobs and runs assigned tasks. */
export class SimClient {
  readonly #options: ClientOptions;
  readonly #random: Random;
  readonly #kvRandom: Random;
  readonly #renewals: Random;
  readonly #repeats: Random;
  readonly #priorities: Random;
  readonly #assigners: Random;
  readonly #locks: MixedLockClient;
  readonly #queueRandom: Random;
  readonly #queues: QueueClient;
  readonly #contentionRandom: Random;
  readonly #returningClients: ReturningLockClients;
  readonly #clientName: string;
  #session: SessionId;
  #open = false;
  #renewal = 0;
  /** When the pending renewal was sent, or null if none is pending. */
  #renewingSince: number | null = null;
  #owner = 0;
  #readKeys = 0;
  #attempts = new Map<string, AttemptKey>();
  #renews = true;
  /** Set while renewals are deliberately withheld until the session is about to expire, or just has. */
  #isRenewingLate = false;
  readonly #follower: KvFollower;
  readonly #scheduler: SimScheduler;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#session = options.firstSession;
    this.#clientName = options.firstSession;
    this.#random = options.world.forks.named(`client/${options.firstSession}`);
    this.#kvRandom = options.world.forks.named(`kv/${options.firstSession}`);
    this.#repeats = options.world.forks.named(`repeats/${options.firstSession}`);
    this.#priorities = options.world.forks.named(`priorities/${options.firstSession}`);
    this.#assigners = options.world.forks.named(`assigners/${options.firstSession}`);
    this.#renewals = options.world.forks.named(`renewals/${options.firstSession}`);
    this.#locks = new MixedLockClient({
      random: options.world.forks.named(`lock-kinds/${options.firstSession}`),
      machine: options.machine,
      session: () => this.#session,
      ask: (command, answer) => this.#request(command, answer, untilAnsweredMs),
      later: (delayMs, act) => this.#later(delayMs, act),
    });
    this.#queueRandom = options.world.forks.named(`queues/${options.firstSession}`);
    this.#queues = new QueueClient({
      node: options.node.id,
      random: this.#queueRandom,
      session: () => this.#session,
      ask: (command) => this.#request(command),
      later: (delayMs, act) => this.#later(delayMs, act),
    });
    this.#contentionRandom = options.world.forks.named(`comings/${options.firstSession}`);
    this.#returningClients = new ReturningLockClients({
      random: this.#contentionRandom,
      clock: options.clock,
      machine: options.machine,
      uses: options.world.lockUses,
      session: () => (this.#open ? this.#session : null),
      ask: (command, answer) => this.#request(command, answer, untilAnsweredMs),
      isLive: () => options.node.client === this,
      isQuiet: () => options.world.quiet,
    });
    this.#scheduler = new SimScheduler({
      ...options,
      self: options.node.id,
      propose: (command) =>
        command.type === 'tasks-assigned' || command.type === 'job-lock-queued'
          ? options.node.input({ type: 'assign', command })
          : this.#request(command),
    });
    this.#follower = new KvFollower(options.world, options.firstSession, options.machine);
  }

  get #node(): NodeId {
    return this.#options.node.id;
  }

  /** The number of this machine's clients that are waiting for a lock. */
  get waitingCount(): number {
    return this.#returningClients.waitingCount;
  }

  start(): void {
    this.#openSession();
    this.#every(sessionTtlMs / 4, () => this.renew());
    const { work } = this.#options.world.options;
    this.#atRandomIntervals(work.lockEveryMs, () => this.#requestLock());
    this.#atRandomIntervals(work.jobEveryMs, () => this.#submitJob());
    this.#atRandomIntervals(work.kvEveryMs, () => this.#changeKeys(), this.#kvRandom);
    this.#atRandomIntervals(work.lockEveryMs, () => this.#locks.requestLocks(), this.#kvRandom);
    this.#atRandomIntervals(work.kvEveryMs, () => this.#queues.act(), this.#queueRandom);
    if (work.lateRenewalEveryMs > 0)
      this.#atRandomIntervals(work.lateRenewalEveryMs, () => this.#renewLate(), this.#renewals);
    if (work.returningClientsEveryMs > 0)
      this.#atRandomIntervals(
        work.returningClientsEveryMs,
        () => this.#returningClients.startClients(),
        this.#contentionRandom,
      );
    if (work.pinEveryMs > 0) this.#atRandomIntervals(work.pinEveryMs, () => this.#pin());
    if (work.readEveryMs > 0) this.#atRandomIntervals(work.readEveryMs, () => this.read());
  }

  /** Pins a machine's rank, as its owner would. */
  pin(node: NodeId, pin: (typeof rankPins)[number]): void {
    this.#request({ type: 'rank-pinned', node, pin, by: this.#node });
  }

  /** Changes the rank pin of a random machine. */
  #pin(): void {
    const { world } = this.#options;
    const node = pick(this.#random, world.nodes).id;
    this.pin(node, pick(this.#random, rankPins));
  }

  /** Starts one to three linearizable reads at once, so that they sometimes share a heartbeat round. */
  read(): void {
    const { machine, reads, world } = this.#options;
    for (let left = 1 + this.#random.below(3); left > 0; left--) {
      const ended = world.onReadStart(this.#node);
      const key = drawnKey(++this.#readKeys);
      const start = world.queue.now;
      reads.submit((result) => {
        ended(result, machine.committed);
        const value = machine.state.kv.get(key)?.value ?? null;
        if (result.ok) world.readKey(this.#clientName, key, value, machine.committed, start);
      });
    }
  }

  /** Whether a renewal is pending and not overdue. For idle learners this is nearly always true. */
  get isRenewing(): boolean {
    return this.#renewingSince !== null && this.#options.clock.now() - this.#renewingSince < sessionTtlMs / 4;
  }

  /** Submits a command of a scripted scenario. */
  submit(command: Command): void {
    this.#request(command);
  }

  /** Calls `confirmed` if a linearizable read succeeds. */
  confirmCoordinator(confirmed: (slot: Slot) => void): void {
    this.#options.reads.submit((result) => {
      if (result.ok) confirmed(result.value);
    });
  }

  resumeRenewing(): void {
    this.#renews = true;
    this.renew();
  }

  stopRenewing(): void {
    this.#renews = false;
  }

  onEvent(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#resyncFromState();
    if (event.type === 'state-replaced' || event.type === 'applied') this.#follower.poll();
    if (event.type === 'applied') for (const change of event.events) this.#onChange(change);
    this.#scheduler.onEvent(event);
    this.#returningClients.onEvent(event);
    this.#queues.onEvent(event);
  }

  #onChange(change: StateEvent): void {
    if (!('session' in change) || change.session !== this.#session) {
      if (change.type === 'attempt-ended') this.#attempts.delete(attemptName(change.key));
      return;
    }
    switch (change.type) {
      case 'attempt-assigned':
        this.#startAttempt(change.key);
        break;
      case 'attempt-ended':
        this.#attempts.delete(attemptName(change.key));
        break;
      case 'session-ended':
        this.#reopen();
        break;
      default:
    }
  }

  /** Installing a snapshot skips events, so catch up from the state instead. */
  #resyncFromState(): void {
    const { state } = this.#options.machine;
    if (this.#open && state.sessions.get(this.#session) === null) this.#reopen();
    const live = state.tasks.openOn(this.#node);
    const names = new Set(live.map(({ key }) => attemptName(key)));
    for (const name of [...this.#attempts.keys()]) if (!names.has(name)) this.#attempts.delete(name);
    for (const { key, ...attempt } of live) {
      const session = this.#session;
      if (!this.#attempts.has(attemptName(key))) {
        if (attempt.session === session) this.#startAttempt(key);
        else if (attempt.state === 'unknown') this.#finish(key, session, { type: 'lost' });
      } else if (attempt.state === 'unknown')
        this.#request({ type: 'attempts-progressed', session, changes: [{ ...key, state: 'running' }] });
    }
  }

  #every(periodMs: number, act: () => void): void {
    this.#options.clock.setTimer(periodMs, () => {
      act();
      this.#every(periodMs, act);
    });
  }

  #atRandomIntervals(meanMs: number, act: () => void, random = this.#random): void {
    this.#options.clock.setTimer(exponential(random, meanMs), () => {
      if (!this.#options.world.quiet && this.#open) act();
      this.#atRandomIntervals(meanMs, act, random);
    });
  }

  #later(delayMs: number, act: () => void): void {
    this.#options.clock.setTimer(delayMs, act);
  }

  #request(
    command: Command,
    answer: (result: Result<CommandResult>) => void = () => undefined,
    timeoutMs = requestTimeoutMs,
  ): void {
    const { requests, world } = this.#options;
    const numbering = { sequence: 0 };
    this.#numbering = numbering;
    requests.submit(command, { timeoutMs, isWithdrawable: clientWrites.has(command.type) }, (result) => {
      world.acknowledged(this.#clientName, numbering.sequence, command, result);
      answer(result);
    });
  }
  #numbering = { sequence: 0 };

  /** Receives the sequence number of the request that is being submitted. */
  numbered(sequence: number): void {
    this.#numbering.sequence = sequence;
    this.#options.world.onRequest(this.#clientName, sequence);
    this.#options.world.keyValues.onRequest(this.#clientName, sequence);
  }

  #openSession(): void {
    const session = this.#session;
    const { supports, world } = this.#options;
    const isObserver = world.memberRole(this.#node).role === 'observer';
    const program = { version: `0.${supports}`, supports };
    const capacity = {
      slots: 2,
      os: 'linux',
      arch: 'x64',
      memoryBytes: 8_000_000_000,
      accepts: { from: isObserver ? ('nobody' as const) : ('everyone' as const) },
    };
    this.#request(
      { type: 'session-opened', session, node: this.#node, name: this.#node, ttlMs: sessionTtlMs, capacity, program },
      (result) => {
        if (session !== this.#session) return;
        this.#open = result.ok;
        if (result.ok) this.#returningClients.onTrusted();
        else this.#later(1_000, () => this.#reopen());
        if (result.ok) this.#resyncFromState();
      },
    );
  }

  #reopen(): void {
    this.#open = false;
    this.#renewal = 0;

    this.#session = this.#options.node.nextSession();
    this.#openSession();
  }

  renew(): void {
    if (!this.#open || !this.#renews || this.#isRenewingLate) return;
    this.#renewal += 1;
    const session = this.#session;
    const since = (this.#renewingSince = this.#options.clock.now());
    const acknowledged = this.#options.world.locks.onRenewalSent(session, this.#renewal, this.#options.machine);
    this.#request({ type: 'session-renewed', session, renewal: this.#renewal }, (result) => {
      if (result.ok) acknowledged();
      if (this.#renewingSince === since) this.#renewingSince = null;
      // The session may have ended before its opening was acknowledged.
      const isOver = !result.ok && this.#options.machine.state.sessions.get(session) === null;
      if (isOver && this.#open && session === this.#session) this.#reopen();
    });
  }

  /** Renews now, and again at about the moment when the coordinator considers the session expired, or an election later. */
  #renewLate(): void {
    if (this.#isRenewingLate) return;
    this.renew();
    this.#isRenewingLate = true;
    this.#later(
      sessionTtlMs + between(this.#renewals, -200, this.#options.world.options.isMostlyIdle ? 5_000 : 600),
      () => {
        this.#isRenewingLate = false;
        this.renew();
      },
    );
  }

  #requestLock(): void {
    const { work } = this.#options.world.options;
    const drawn = lockName(`lock-${this.#random.below(work.lockNames)}`);
    const name = work.lockedJobShare > 0 && this.#owner % 3 === 0 ? jobLock : drawn;
    const session = this.#session;
    const owner = `client:${++this.#owner}`;
    const wait = chance(this.#random, 0.7);
    const heldMs = exponential(this.#random, 1_500);
    const command: Command = { type: 'lock-requested', name, session, owner, label: 'edits', wait };
    // Only a queued request can be abandoned, so never give up before the reply.
    this.#request(
      command,
      (result) => {
        if (!result.ok) return;
        if (result.value.type === 'lock-granted') this.#hold(name, session, result.value.token, heldMs);
        else this.#waitForLock(name, session, owner, heldMs);
      },
      untilAnsweredMs,
    );
  }

  /** Polls the local replica for the grant, and gives up after a while. */
  #waitForLock(name: LockName, session: SessionId, owner: string, heldMs: number, pollsLeft = 40): void {
    if (session !== this.#session) return;
    const holder = this.#options.machine.state.locks.holderOf(name, { session, owner });
    if (holder !== null) this.#hold(name, session, holder.token, heldMs);
    else if (pollsLeft === 0) this.#abandon(name, session, owner);
    else this.#later(250, () => this.#waitForLock(name, session, owner, heldMs, pollsLeft - 1));
  }

  #abandon(name: LockName, session: SessionId, owner: string): void {
    this.#request({ type: 'lock-abandoned', name, session, owner });
  }

  #hold(name: LockName, session: SessionId, token: FencingToken, heldMs: number): void {
    const { world } = this.#options;
    if (!world.locks.fencedWrite(name, session, token)) return;
    if (heldMs > 200) this.#later(200, () => this.#hold(name, session, token, heldMs - 200));
    else this.#request({ type: 'lock-released', name, session, token });
  }

  #changeKeys(): void {
    this.#request(drawTransaction(this.#kvRandom, this.#node, this.#session, this.#options.machine));
  }

  #submitJob(): void {
    const { work } = this.#options.world.options;
    let unfinished = 0;
    for (const job of this.#options.machine.state.tasks.jobs()) if (job.endedAt === null) unfinished += 1;
    // Users stop adding work to a long queue. Without this limit, the fault-free phase would only drain the backlog.
    if (unfinished >= unfinishedJobsMax) return;
    const lock = chance(this.#random, work.lockedJobShare) ? jobLock : null;
    const spec: JobSpec = {
      name: 'job',
      argv: ['work', '{index}'],
      env: { MODE: 'test' },
      outputs: [],
      lock,
      retries: this.#random.below(3),
      timeoutMs: null,
      on: null,
      policy: this.#drawPolicy(),
      slots: 1 + this.#random.below(2),
      ...this.#drawPriority(),
      ...this.#drawAssigner(),
      ...this.#drawEnd(),
    };
    const taskCount = 1 + this.#random.below(4);
    this.#request({ type: 'job-submitted', submitter: this.#node, spec, taskCount, manifest, signature }, (result) => {
      if (!result.ok || result.value.type !== 'job-accepted' || !chance(this.#random, work.cancelShare)) return;
      const { job } = result.value;
      this.#later(exponential(this.#random, 2_000), () => {
        this.#request({
          type: 'tasks-cancelled',
          job,
          indices: chance(this.#random, 0.5) ? null : [0],
          by: 'someone',
          reason: 'changed my mind',
        });
      });
    });
  }

  /** Every second job uses the `fastest` policy. */
  #drawPolicy(): PlacementPolicy {
    const { tasks } = this.#options.machine.state;
    const other = pick(this.#random, ['least-loaded', 'round-robin'] as const);
    return tasks.nextJob % 2 === 0 ? 'fastest' : other;
  }

  /** Some jobs stop early and some depend on an earlier job. */
  #drawEnd(): Pick<JobSpec, 'stopAfter' | 'after'> {
    const { state } = this.#options.machine;
    if (!chance(this.#priorities, 0.3)) return {};
    const earlier = state.tasks.jobs()[0];
    if (earlier === undefined || chance(this.#priorities, 0.5))
      return { stopAfter: pick(this.#priorities, ['first failure', 'first success', '50%']) };
    return { after: [`${earlier.id}:${pick(this.#priorities, dependencyConditions)}`] };
  }

  #drawPriority(): Pick<JobSpec, 'priority'> {
    const { world } = this.#options;
    const { priorityShare } = world.options.versions;
    if (priorityShare === 0 || !chance(this.#priorities, priorityShare)) return {};
    return { priority: pick(this.#priorities, jobPriorities) };
  }

  #drawAssigner(): Pick<JobSpec, 'assign'> {
    return chance(this.#assigners, 0.3) ? { assign: 'decentralized' } : {};
  }

  #startAttempt(key: AttemptKey): void {
    const name = attemptName(key);
    this.#attempts.set(name, key);
    const lock = this.#options.machine.state.tasks.job(key.job)?.spec.lock ?? null;
    if (lock === null) return this.#work(key);
    const session = this.#session;
    const owner = attemptOwner(key.job, key.index, key.attempt);
    const wait = !taskRulesOf(this.#options.machine.state).queuesForLocks;
    this.#request({ type: 'lock-requested', name: lock, session, owner, label: 'a task', wait }, (result) => {
      if (!this.#isMine(key, session)) return;
      if (result.ok) this.#awaitOwnerLock(key, session, lock, owner);
      else if (!wait) this.#finish(key, session, { type: 'returned', reason: 'missed its turn' });
      else this.#finish(key, session, { type: 'broken', reason: 'no lock', retryable: true });
    });
  }

  #awaitOwnerLock(key: AttemptKey, session: SessionId, lock: LockName, owner: string): void {
    if (!this.#isMine(key, session)) return;
    const holder = this.#options.machine.state.locks.holderOf(lock, { session, owner });
    if (holder !== null) {
      this.#options.world.locks.fencedWrite(lock, session, holder.token);
      this.#work(key);
    } else this.#later(250, () => this.#awaitOwnerLock(key, session, lock, owner));
  }

  #isMine(key: AttemptKey, session: SessionId): boolean {
    const isOrdinary = this.#options.machine.state.tasks.job(key.job)?.spec.lock === null;
    return (isOrdinary || session === this.#session) && this.#attempts.has(attemptName(key));
  }

  #work(key: AttemptKey): void {
    const { work } = this.#options.world.options;
    const session = this.#session;
    this.#request({ type: 'attempts-progressed', session, changes: [{ ...key, state: 'running' }] });
    this.#later(exponential(this.#random, work.taskMs), () => {
      if (!this.#isMine(key, session)) return;
      this.#finish(key, session, this.#outcome(key, work.failShare));
    });
  }

  #outcome({ job }: AttemptKey, failShare: number): AttemptOutcome {
    if (!chance(this.#random, failShare)) return { type: 'exited', exitCode: 0 };
    return pick<AttemptOutcome>(this.#random, [
      { type: 'exited', exitCode: 1 },
      { type: 'signalled', signal: 'SIGKILL' },
      job % 2 === 0
        ? { type: 'broken', reason: 'inputs are missing', retryable: true }
        : { type: 'broken', reason: 'there is no such program', retryable: true, exitCode: 127 },
      { type: 'timed-out' },
    ]);
  }

  /** Reports the outcome, retrying until the log has it. The log refuses it if the attempt was ended meanwhile. */
  #finish(key: AttemptKey, session: SessionId, outcome: AttemptOutcome): void {
    const { repeatedResultShare } = this.#options.world.options.work;
    if (repeatedResultShare > 0 && chance(this.#repeats, repeatedResultShare)) this.#reportAgain(key, session);
    this.#request({ type: 'attempts-finished', session, results: [{ ...key, outcome, outputs: null }] }, (result) => {
      const again =
        !result.ok && (result.failure.code === 'limit-reached' || result.failure.code === 'unknown-outcome');
      if (again && this.#isMine(key, session)) this.#later(1_000, () => this.#finish(key, session, outcome));
    });
  }

  /** Simulates a delayed duplicate report, which may arrive when another attempt is live. */
  #reportAgain(key: AttemptKey, session: SessionId): void {
    this.#later(exponential(this.#repeats, 4_000), () => {
      const outcome: AttemptOutcome = { type: 'exited', exitCode: 0 };
      this.#request({ type: 'attempts-finished', session, results: [{ ...key, outcome, outputs: null }] });
    });
  }
}
