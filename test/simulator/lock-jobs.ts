/**
 * Checks the time bounds of L8 on the real state machine, placement and `LockQueuePlanner`. The log has no faults here,
 * because the consensus simulator's storms leave no bound on any wait.
 */
import { contentHash, lockName, wallTime, type JobId } from '../../shared/domain/ids.ts';
import type { JobSpec } from '../../shared/domain/task.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { Command, CommandResult } from '../../src-main/core/state-machine/command.ts';
import { placementViewOf } from '../../src-main/core/state-machine/state.ts';
import type { AttemptKey } from '../../src-main/core/tasks/commands.ts';
import { UsageHistory } from '../../src-main/core/tasks/fairness/usage-history.ts';
import { attemptOwner } from '../../src-main/core/tasks/job.ts';
import { placeTasks, type PlacementView } from '../../src-main/core/tasks/placement.ts';
import { strategyOf } from '../../src-main/services/jobs/assign/assignment-strategies.ts';
import { LockQueuePlanner } from '../../src-main/services/jobs/assign/lock-queue-planner.ts';
import { recordUsage } from '../../src-main/services/jobs/assign/record-usage.ts';
import { capacity, Log, machine, run, spec } from '../unit/core/state-machine/harness.ts';
import { chance, pick, RandomStreams } from './random-streams.ts';

const name = lockName('disk');
const obstacles = ['none', 'held', 'cancelled', 'after', 'offline', 'full', 'slow inputs', 'sweep'] as const;
/** For how many seconds in a row jobs with this obstacle may keep an unused lock from a client. */
const idleSecondsMax = { none: 2, held: 2, cancelled: 2, after: 2, offline: 2, full: 8, 'slow inputs': 90, sweep: 8 };
/** What holders do while a wide job competes with a sweep: nothing, or wait for a task that they or others submit. */
const holderHabits = ['none', 'own task', 'foreign task'] as const;

/** Each `yield` of an actor takes a second. */
type Actor = Generator<undefined, void>;

function* sleep(seconds: number): Actor {
  for (let left = seconds; left > 0; left--) yield;
}

class LockJobWorld {
  readonly violations: string[] = [];
  readonly #log = new Log();
  readonly #planner = new LockQueuePlanner();
  readonly #actors = new Set<Actor>();
  readonly #random;
  readonly #obstacle: (typeof obstacles)[number];
  readonly #assign: Pick<JobSpec, 'assign'>;
  /** Since when each client, and each job that can run, has wanted the lock. */
  readonly #wantedSince = new Map<string, number>();
  readonly #unobstructed = new Set<JobId>();
  readonly #mustSucceed: JobId[] = [];
  readonly #usage = new UsageHistory();
  readonly #habit: (typeof holderHabits)[number] = 'none';
  #second = 0;

  constructor(seed: number) {
    this.#random = new RandomStreams(seed).named('lock jobs');
    this.#obstacle = obstacles[seed % obstacles.length]!;
    this.#assign = chance(this.#random, 0.5) ? { assign: 'decentralized' } : {};
    const slots = pick(this.#random, this.#obstacle === 'sweep' ? [2, 4, 16] : [1, 2, 64]);
    for (const node of ['a', 'busy'])
      this.#do({
        type: 'session-opened',
        session: run(node),
        node: machine(node),
        name: node,
        ttlMs: 20_000,
        capacity: capacity(node === 'a' ? slots : 1),
        program: { version: 'test', supports: supportedLevel },
      });
    this.#do({ type: 'level-raised', level: supportedLevel });
    const long = this.#submit(1, { lock: null, on: machine('busy') });
    if (this.#obstacle === 'sweep') {
      this.#habit = holderHabits[seed % holderHabits.length]!;
      this.#actors.add(this.#wideSubmitter(slots));
    }
    for (let each = 0; each < 3; each++) {
      this.#actors.add(this.#client(`client:${each}`));
      if (this.#obstacle !== 'sweep') this.#actors.add(this.#submitter(long));
    }
  }

  run(): void {
    const { state } = this.#log;
    for (let idleSeconds = 0; this.#second < 900; this.#second++) {
      this.#log.now = this.#second * 1_000;
      for (const actor of this.#actors) if (actor.next().done === true) this.#actors.delete(actor);
      this.#schedule();
      const isIdle = state.locks.get(name)?.holders.length === 0 && this.#wantedSince.size > 0;
      idleSeconds = isIdle ? idleSeconds + 1 : 0;
      if (idleSeconds > idleSecondsMax[this.#obstacle]) this.#violate(`the lock is unused for ${idleSeconds} s`);
      // The coordinator changes.
      if (!isIdle && this.#obstacle === 'none' && chance(this.#random, 0.1)) this.#planner.reset();
    }
    for (const job of this.#mustSucceed)
      if (this.#log.job(job).state !== 'succeeded') this.#violate(`job ${job} starves`);
    if (state.locks.queuedJobs().length > 0) this.#violate('a job stays in the queue');
  }

  #view(): PlacementView {
    const now = wallTime(this.#second * 1_000);
    return { ...placementViewOf(this.#log.state, { timeFor: () => now }), usage: this.#usage.at(now) };
  }

  #schedule(): void {
    const { state } = this.#log;
    const plan = () => this.#planner.plan(state, () => this.#view(), this.#second * 1_000);
    for (let commands = plan(); commands.length > 0; commands = plan()) for (const each of commands) this.#do(each);
    for (const command of strategyOf(spec(this.#assign)).commands(placeTasks(this.#view(), 256).assignments))
      this.#do(command);
  }

  *#client(owner: string): Actor {
    const node = pick(this.#random, ['a', 'busy']);
    const claim = { session: run(node), owner };
    for (;;) {
      const isShared = chance(this.#random, 0.3);
      const wishes = [{ name, mode: { type: isShared ? 'shared' : 'exclusive' } }] as const;
      this.#wantedSince.set(owner, this.#second);
      this.#do({
        type: 'locks-requested',
        ...claim,
        wishes,
        label: '',
        wait: true,
        delayMs: 0,
        keeps: false,
        ticketed: !isShared,
      });
      while (this.#log.state.locks.holderOf(name, claim) === null) yield;
      yield* sleep(1 + this.#random.below(8));
      if (this.#habit === 'own task') yield* this.#awaitTask(node);
      if (this.#habit === 'foreign task' && this.#second < 300) yield* this.#awaitTask(node === 'a' ? 'busy' : 'a');
      this.#do({ type: 'lock-abandoned', name, ...claim });
    }
  }

  *#awaitTask(submitter: string): Actor {
    const job = this.#submit(1, { lock: null, on: machine('a'), argv: ['step'] }, submitter);
    while (this.#log.job(job).endedAt === null) yield;
  }

  *#wideSubmitter(slots: number): Actor {
    this.#submit(5_000, { lock: null, on: machine('a'), argv: ['sweep'] });
    yield* sleep(30);
    this.#mustSucceed.push(
      this.#submit(1, { on: machine('a'), slots, ...(chance(this.#random, 0.5) && { priority: 'high' }) }),
    );
  }

  *#submitter(long: JobId): Actor {
    yield* sleep(1 + this.#random.below(5));
    const obstacle = this.#obstacle;
    const job = this.#submit(2, {
      on: machine(obstacle === 'offline' ? 'away' : obstacle === 'full' ? 'busy' : 'a'),
      ...(obstacle === 'after' ? { after: [`${long}:succeeded`] } : {}),
    });
    if (obstacle !== 'offline' && obstacle !== 'cancelled') this.#mustSucceed.push(job);
    if (obstacle === 'none') {
      this.#unobstructed.add(job);
      this.#wantedSince.set(`job ${job}`, this.#second);
    }
    yield;
    if (obstacle === 'cancelled') this.#do({ type: 'tasks-cancelled', job, indices: null, by: 'a', reason: '' });
    for (const held of obstacle === 'held' ? [true, false] : []) {
      this.#do({ type: 'job-arranged', job, by: 'a', held, priority: null });
      yield* sleep(100);
    }
  }

  *#attempt(key: AttemptKey, node: string): Actor {
    const job = this.#log.job(key.job);
    let mayRun = true;
    if (job.spec.lock === null) {
      this.#do({ type: 'attempts-progressed', session: run(node), changes: [{ ...key, state: 'running' }] });
      yield* sleep(node === 'busy' ? 300 : job.spec.argv[0] === 'step' ? 2 : 15 + this.#random.below(20));
    } else {
      if (this.#obstacle === 'slow inputs') yield* sleep(20);
      const owner = attemptOwner(key.job, key.index, key.attempt);
      mayRun =
        this.#do({ type: 'lock-requested', name, session: run(node), owner, label: '', wait: false }).type ===
        'lock-granted';
      if (mayRun) yield* sleep(1 + this.#random.below(10));
    }
    const outcome = mayRun ? ({ type: 'exited', exitCode: 0 } as const) : ({ type: 'returned', reason: '' } as const);
    this.#do({ type: 'attempts-finished', session: run(node), results: [{ ...key, outcome, outputs: null }] });
    if (this.#unobstructed.has(job.id) && job.counts.waiting > 0) this.#wantedSince.set(`job ${job.id}`, this.#second);
  }

  #submit(taskCount: number, change: Partial<JobSpec>, submitter = pick(this.#random, ['a', 'busy'])): JobId {
    const result = this.#do({
      type: 'job-submitted',
      submitter: machine(submitter),
      taskCount,
      manifest: contentHash('00'),
      signature: 'ab',
      spec: spec({ lock: name, ...this.#assign, ...change }),
    });
    if (result.type !== 'job-accepted') throw new Error(JSON.stringify(result));
    return result.job;
  }

  #do(command: Command): CommandResult {
    const { result, events } = this.#log.full(command);
    recordUsage(this.#usage, events, () => this.#view(), this.#second * 1_000);
    for (const event of events) {
      if (event.type === 'lock-granted') this.#checkOrder(event.owner.replace(/^attempt:(\d+).*/, 'job $1'));
      if (event.type !== 'attempt-assigned') continue;
      this.#actors.add(this.#attempt(event.key, event.node));
      if (this.#log.job(event.key.job).spec.lock !== null && this.#log.state.locks.get(name)?.holders.length !== 0)
        this.#violate(`job ${event.key.job} waits in a slot`);
    }
    return result;
  }

  #checkOrder(served: string): void {
    const servedSince = this.#wantedSince.get(served) ?? 0;
    this.#wantedSince.delete(served);
    for (const [other, since] of this.#wantedSince)
      if (since < servedSince) this.#violate(`${served} overtakes ${other}`);
  }

  #violate(what: string): void {
    this.violations.push(`${what} (obstacle: ${this.#obstacle}, at ${this.#second} s)`);
  }
}

/** Returns the first violation, or null. */
export function simulateLockJobs(seed: number): string | null {
  const world = new LockJobWorld(seed);
  world.run();
  return world.violations[0] ?? null;
}

export function runLockJobs(firstSeed: number, seeds: number): boolean {
  let failed = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const violation = simulateLockJobs(seed);
    if (violation === null) continue;
    console.log(`seed ${seed} FAILED: ${violation}`);
    failed += 1;
  }
  console.log(`${seeds} seeds, ${failed} failed`);
  return failed === 0;
}
