import { ok, fallbackOnFailure } from '../../../shared/domain/failure.ts';
import { contentHash, nodeId, sessionId, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { AttemptOutcome, JobSpec } from '../../../shared/domain/task.ts';
import type { Command } from '../../../src-main/core/state-machine/command.ts';
import { taskRulesOf } from '../../../src-main/core/state-machine/state.ts';
import type { AttemptKey } from '../../../src-main/core/tasks/commands.ts';
import type { Job, Task } from '../../../src-main/core/tasks/job.ts';
import { machineCapacity, resourcesPerTask } from '../../../src-main/core/tasks/task-resources.ts';
import type { Clock } from '../../../src-main/ports/clock.ts';
import type { Journal } from '../../../src-main/ports/journal.ts';
import { pause } from '../../../src-main/services/common/backoff.ts';
import { JobManager } from '../../../src-main/services/jobs/job-manager.ts';
import { JobStores, type JobStore } from '../../../src-main/services/jobs/log/job-store.ts';
import type { JobLogFolder } from '../../../src-main/services/jobs/log/job-log-storage.ts';
import { TaskBacklog } from '../../../src-main/services/jobs/run/task-backlog.ts';
import { capacityForQueuedTasks } from '../../../src-main/services/jobs/run/other-workers-capacity.ts';
import { ResourceLimiter } from '../../../src-main/services/jobs/run/resource-limiter.ts';
import {
  isAttemptOpen,
  AttemptSupervisor,
  type SupervisedAttempt,
} from '../../../src-main/services/jobs/run/attempt-supervisor.ts';
import { capacity, spec } from '../../unit/core/state-machine/harness.ts';
import { silentLogger } from '../../unit/services/fakes.ts';
import { SimDisk } from '../sim-disk.ts';
import { between, chance } from '../random-streams.ts';
import { SimClock } from '../sim-clock.ts';
import type { JobWorld, TaskExecution } from './job-world.ts';
import type { AttemptEnd } from '../../../src-main/services/jobs/run/attempt-context.ts';

const stopped: AttemptEnd = { outcome: { type: 'broken', reason: 'stopped', retryable: true }, outputs: null };

/**
 * A simulated machine that runs the real job logs, scheduler and supervisor. Its tasks only take time, and it has no
 * files.
 */
export class SimMachine {
  readonly node: NodeId;
  readonly disks = new Map<NodeId, SimDisk>();
  readonly programs = new Set<TaskExecution>();
  /** Null while the machine is off. */
  jobs: JobManager | null = null;
  #outages = 0;
  copiesInputs = true;
  /** If set, every attempt on this machine ends with this outcome before its process starts. */
  fault: AttemptOutcome | null = null;
  readonly #world: JobWorld;
  readonly #clock: SimClock;
  #boot = 0;

  constructor(node: NodeId, world: JobWorld) {
    this.node = node;
    this.#world = world;
    this.#clock = new SimClock(world.queue, { drift: 0, stopsInSleep: true });
  }

  get isOnline(): boolean {
    return this.#outages === 0;
  }

  get isAwake(): boolean {
    return this.jobs !== null && !this.#clock.asleep;
  }

  start(): void {
    const { node: self } = this;
    const world = this.#world;
    const isAlive = (): boolean => this.jobs === jobs;
    const clock = this.#clock.forProcess(isAlive);
    const logger = {
      ...silentLogger,
      error: (what: string, details?: object) => world.violate(`${what}: ${JSON.stringify(details)}`),
    };
    const stores = new JobStores(logger);
    const consensus = world.consensusFor(self);
    stores.add(consensus);
    const legacy = nodeId('legacy');
    const folderOf = (owner: NodeId): JobLogFolder => ({
      open: () => this.#open(owner, isAlive),
      setAside: async () => void this.disks.delete(owner),
    });
    const jobs: JobManager = new JobManager({
      ...{ self, stores, consensus, clock, logger },
      run: sessionId(`${self}#1.${++this.#boot}`),
      name: () => self,
      nameOf: (node) => node,
      capacity: () => capacity(world.slots),
      sessionTtlMs: 20_000,
      loadOf: () => null,
      random: () => world.random.next(),
      streams: world.streams.join(self),
      connected: () => world.streams.connected(self),
      roleOf: (node) => (world.removed.has(node) ? null : 'worker'),
      isRemoved: (node) => world.removed.has(node),
      isOnline: () => this.isOnline,
      isOnlyMember: () => false,
      hasMajority: () => consensus.writer !== null,
      refusal: () => null,
      folders: {
        owners: async () => [...this.disks.keys()].filter((owner) => owner !== legacy),
        of: folderOf,
        legacy: folderOf(legacy),
        hasLegacy: async () => this.disks.has(legacy),
      },
    });
    this.jobs = jobs;
    const slotPool = new ResourceLimiter(() => ({
      all: machineCapacity(world.slots, null),
      shared: machineCapacity(world.slots, null),
    }));
    const isLive = (key: AttemptKey): boolean => stores.all.some((store) => isAttemptOpen(store, key));
    const backlog = new TaskBacklog({
      clock,
      isLive,
      capacityElsewhere: () => capacityForQueuedTasks(jobs.view, self),
    });
    const run = (attempt: SupervisedAttempt): Promise<AttemptEnd> => {
      const { work, stop, isResilient } = attempt;
      const leaveQueue = backlog.add(work, (reason) => stop.abort(reason), isResilient);
      const begin = (): Promise<AttemptEnd> => {
        leaveQueue();
        return this.#run(attempt, clock, isAlive);
      };
      return slotPool
        .use(resourcesPerTask(work.spec), false, stop.signal, begin)
        .catch(fallbackOnFailure(stopped))
        .finally(leaveQueue);
    };
    const supervisor = new AttemptSupervisor({
      self,
      stores,
      clock,
      logger,
      run,
      cleanUp: async () => undefined,
      queued: () => 0,
    });
    stores.onEvent((event, store) => {
      if (!isAlive()) return;
      world.observe(this, event, store);
      if (event.type !== 'applied' || event.request?.command.type === 'job-submitted') this.#copyInputs(store);
    });
    void jobs.logs.start().then(() => {
      jobs.start();
      supervisor.start();
    });
  }

  crash(): void {
    const dead = this.jobs;
    this.jobs = null;
    for (const run of this.programs) run.end = 'crashed';
    this.programs.clear();
    for (const disk of this.disks.values()) disk.crash();
    this.#world.streams.leave(this.node);
    // This touches neither disk nor network. It only cancels operations that would wait forever.
    void dead?.logs.stop();
  }

  /** Simulates closing the lid: nothing runs, and no peer is notified. */
  sleep(forMs: number): void {
    this.#clock.sleep(forMs);
    this.dropWifi(forMs);
  }

  dropWifi(forMs: number): void {
    const { streams, queue } = this.#world;
    this.#outages += 1;
    streams.sleep(this.node);
    queue.after(forMs, () => (this.#outages -= 1));
    queue.after(forMs + 2_000, () => this.isOnline && streams.wake(this.node));
  }

  /** Each task takes about `seconds`, unless the variable `SECONDS` lists a time for each. Resolves to the job's number, or null if it was not accepted. */
  async submit(
    taskCount: number,
    seconds: number,
    change: Partial<JobSpec> = {},
    attended?: true,
  ): Promise<JobId | null> {
    const answer = await this.jobs?.submit({
      ...{ type: 'job-submitted', submitter: this.node, taskCount, attended, signature: 'ab'.repeat(64) },
      spec: spec({ argv: ['work', String(seconds)], ...change }),
      manifest: contentHash('0'.repeat(64)),
    });
    return answer?.ok === true && answer.value.type === 'job-accepted' ? answer.value.job : null;
  }

  job(id: JobId): Job | null {
    return this.jobs?.stores.of(id)?.state.tasks.job(id) ?? null;
  }

  task(id: JobId, index = 0): Task | null {
    return this.jobs?.stores.of(id)?.state.tasks.task(id, index) ?? null;
  }

  propose(command: Command & { readonly job: JobId }): void {
    void this.jobs?.stores.of(command.job)?.propose(command);
  }

  #copyInputs(store: JobStore): void {
    const { session, state } = store;
    if (!this.copiesInputs || session === null || !taskRulesOf(state).isResilient) return;
    for (const { id, endedAt, copies, taskCount, submitter } of state.tasks.jobs())
      if (endedAt === null && submitter !== this.node && !copies.has(this.node))
        void store.propose({ type: 'inputs-copied', session, job: id, tasks: taskCount, bytesLeft: 0, error: '' });
  }

  async #run(
    { work, stop: { signal }, progressed }: SupervisedAttempt,
    clock: Clock,
    isAlive: () => boolean,
  ): Promise<AttemptEnd> {
    if (signal.aborted || !isAlive()) return stopped;
    if (this.fault !== null) return { outcome: this.fault, outputs: null };
    const { random, queue } = this.#world;
    const from = queue.now / 1_000;
    const run: TaskExecution = { ...work, from, to: from, node: this.node, seconds: 0, end: null };
    this.#world.recordStart(run);
    this.programs.add(run);
    progressed('running');
    // Count second by second, so that time spent asleep does not count as work.
    const seconds = Number(
      work.spec.env['SECONDS']?.split(',')[work.key.index] ?? Number(work.spec.argv[1]) * between(random, 0.9, 1.1),
    );
    while (run.seconds < seconds && (await pause(clock, 1_000, signal))) run.seconds += 1;
    this.programs.delete(run);
    run.to = queue.now / 1_000;
    if (run.seconds < seconds) {
      if (isAlive()) this.#world.recordKill(this, run);
      return stopped;
    }
    run.end = work.spec.retries > 0 && chance(random, 0.02) ? 'failed' : 'succeeded';
    return { outcome: { type: 'exited', exitCode: run.end === 'failed' ? 1 : 0 }, outputs: null };
  }

  #open(owner: NodeId, isAlive: () => boolean) {
    const { queue, random } = this.#world;
    const created = !this.disks.has(owner);
    const disk = this.disks.get(owner) ?? new SimDisk(queue, random, { syncMs: 2, tearShare: 0.2 });
    this.disks.set(owner, disk);
    const opened = disk.open();
    const journal: Journal = {
      ...opened,
      append: (...how) => (isAlive() ? opened.append(...how) : undefined),
      replaceHead: (...how) => (isAlive() ? opened.replaceHead(...how) : undefined),
    };
    return Promise.resolve(ok({ journal, records: disk.records, tornBytes: 0, created }));
  }
}
