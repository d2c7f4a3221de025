import { wallTime } from '../../../../shared/domain/ids.ts';
import type { PlacementPolicy } from '../../../../shared/domain/task.ts';
import { lowestLevel, supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { tasksPerCommandMax } from '../../../../src-main/core/machine/limits.ts';
import { seededRandom } from '../../../../src-main/core/machine/random.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import type { AttemptKey } from '../../../../src-main/core/tasks/commands.ts';
import { MinHeap } from '../../../../src-main/core/machine/min-heap.ts';
import { PrefetchDepth } from '../../../../src-main/core/tasks/prefetch-depth.ts';
import { placeTasks } from '../../../../src-main/core/tasks/placement.ts';
import { Log } from '../state-machine/harness.ts';

export interface SimulatedMachine {
  readonly name: string;
  readonly slots: number;
  /** Work done in a millisecond by each slot. */
  readonly speed: number;
}

/** How often the coordinator reruns placement when nothing has happened. */
const pollMs = 1_000;

interface Worker extends SimulatedMachine {
  running: number;
  readonly waiting: AttemptKey[];
}

/** A coordinator with its log, and machines that work in simulated time. */
export class SimulatedSwarm {
  readonly log = new Log();
  readonly #workers: ReadonlyMap<string, Worker>;
  readonly #pace = new PrefetchDepth();
  readonly #ends = new MinHeap<{ readonly at: number; readonly key: AttemptKey; readonly worker: Worker }>(
    (left, right) => left.at - right.at,
  );
  #now = 0;
  #roundRobinFrom = 0;

  constructor(machines: readonly SimulatedMachine[]) {
    this.#workers = new Map(machines.map((machine) => [machine.name, { ...machine, running: 0, waiting: [] }]));
    for (const { name, slots } of machines) this.log.open(name, slots);
  }

  /** Runs a job and returns its duration. `work` lists each task's milliseconds at speed 1. */
  jobDurationMs(policy: PlacementPolicy, work: readonly number[]): number {
    const startedAt = this.#now;
    const id = this.submit(policy, work.length);
    while (this.log.job(id).endedAt === null) {
      this.#place();
      for (const worker of this.#workers.values()) this.#startTasks(worker, work);
      const next = this.#ends.peek();
      this.#now = Math.min(next?.at ?? Infinity, this.#now + pollMs);
      this.log.now = this.#now;
      if (next?.at === this.#now) this.#finishNextTask();
    }
    return this.#now - startedAt;
  }

  submit(policy: PlacementPolicy, taskCount: number): number {
    // Jobs at the lowest feature level need no signature.
    this.log.state.levels.initialize(lowestLevel);
    this.log.submit(taskCount, { policy });
    this.log.state.levels.initialize(supportedLevel);
    return this.log.state.tasks.nextJob - 1;
  }

  #place(): void {
    const view = placementViewOf(this.log.state, {
      roundRobinFrom: this.#roundRobinFrom,
      perSlot: (job, worker) => this.#pace.perSlot(job, worker),
      timeFor: () => wallTime(this.#now),
    });
    const { assignments, roundRobinNext } = placeTasks(view, tasksPerCommandMax);
    this.#roundRobinFrom = roundRobinNext;
    for (const event of this.log.full({ type: 'tasks-assigned', assignments }).events)
      if (event.type === 'attempt-assigned') this.#workers.get(event.node)?.waiting.push(event.key);
  }

  #startTasks(worker: Worker, work: readonly number[]): void {
    for (const key of worker.waiting.splice(0, worker.slots - worker.running)) {
      worker.running += 1;
      this.#ends.push({ at: this.#now + (work[key.index] ?? 0) / worker.speed, key, worker });
    }
  }

  #finishNextTask(): void {
    const ended = this.#ends.pop();
    if (ended === null) return;
    const { key, worker } = ended;
    worker.running -= 1;
    this.log.finish(worker.name, key);
    this.#pace.recordEnded(this.log.job(key.job), this.log.task(key.job, key.index));
  }
}

/** A lower bound on any schedule: every slot is busy until the end, and the longest task runs on the fastest machine. */
export function lowerBoundMs(machines: readonly SimulatedMachine[], work: readonly number[]): number {
  const speed = machines.reduce((sum, { slots, speed: each }) => sum + slots * each, 0);
  const fastest = Math.max(...machines.map(({ speed: each }) => each));
  return Math.max(work.reduce((sum, each) => sum + each, 0) / speed, Math.max(...work) / fastest);
}

/** Returns `count` task durations, uniformly distributed between 2 and 20 seconds. */
export function randomTaskDurations(seed: number, count: number): readonly number[] {
  const random = seededRandom(seed);
  return Array.from({ length: count }, () => 2_000 + random.below(18_000));
}
