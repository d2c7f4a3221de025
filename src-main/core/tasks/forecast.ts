import type { NodeId } from '../../../shared/domain/ids.ts';
import { CostModel, type RunningWork } from './cost-model.ts';
import { priorityValueOf } from './fairness/shares.ts';
import type { Job, LiveAttempt, Task } from './job.ts';
import { WaitingPieces } from './piece-plan.ts';
import { resourcesPerTask } from './task-resources.ts';
import { Timeline } from './timeline.ts';
import type { WorkerAllocation } from './worker-choosers.ts';

/** No machine is left idle, and no task is moved or repeated, for a smaller gain than this. */
export const gainMinMs = 500;
/** Estimates are no more accurate than this fraction. */
const estimateError = 0.03;
/** How much slower than its probe says a machine may well be at a particular job. */
const probeError = 0.15;
/** Bounds one simulation, in tasks times machines. A job with more left than that can use any machine. */
const simulationStepsMax = 20_000;

/** A job's waiting tasks in start order, and all jobs that wait for slots. */
export interface Backlog {
  readonly tasks: () => Iterator<Pick<Task, 'index'>>;
  readonly jobs: readonly Job[];
}

/**
 * When a job's waiting tasks end if each goes to the machine that finishes it first (list scheduling by completion
 * time). The simulation only runs as far as a question needs.
 */
export class Horizon {
  readonly timeline: Timeline;
  readonly #tasks: Iterator<number | null>;
  /** The end if work could be divided freely and needed no transfers, which answers most questions about large jobs. */
  readonly #boundMs: number;
  #stepsLeft: number;
  #endMs = 0;

  constructor(
    work: RunningWork,
    model: CostModel,
    allocations: readonly WorkerAllocation[],
    backlog: Backlog,
    without?: ReadonlySet<LiveAttempt>,
  ) {
    const { spec, counts } = model.job;
    this.timeline = new Timeline(work, model, allocations, without);
    this.#tasks = waitingWork(work, model.job, backlog);
    this.#stepsLeft = simulationStepsMax / allocations.length;
    let tasksPerMs = 0;
    for (const { worker } of allocations) tasksPerMs += worker.slots / model.runMs(worker.node, null);
    this.#boundMs = spec.lock === null && counts.waiting > this.#stepsLeft ? counts.waiting / tasksPerMs : 0;
  }

  /** Whether the waiting tasks take at least this long. */
  reaches(ms: number): boolean {
    while (Math.max(this.#endMs, this.#boundMs) < ms) {
      const { done, value: index } = this.#tasks.next() as IteratorResult<number | null, undefined>;
      if (done === true) return false;
      const best = --this.#stepsLeft < 0 ? null : this.timeline.soonest(index);
      this.#endMs = best === null ? Infinity : Math.max(this.#endMs, this.timeline.add(best.node, index).doneMs);
    }
    return true;
  }
}

/** Yields the job's waiting tasks, then as many ordinary ones as equal the work of the jobs that compete for its slots. */
function* waitingWork({ tasks }: RunningWork, job: Job, backlog: Backlog): Generator<number | null, undefined> {
  for (const { index } of { [Symbol.iterator]: backlog.tasks }) {
    yield index;
    if (job.spec.lock !== null) break;
  }
  const ours = tasks.expected(job);
  for (const other of backlog.jobs) {
    if (other.id === job.id || priorityValueOf(other) < priorityValueOf(job)) continue;
    const theirs = tasks.expected(other);
    const length = ours.isCertain && theirs.isCertain ? theirs.typicalMs / ours.typicalMs : 1;
    const width = resourcesPerTask(other.spec).cores / resourcesPerTask(job.spec).cores;
    for (let left = other.counts.waiting * length * width; left >= 0.5; left--) yield null;
  }
}

/** Tells, during one placement pass, which machines can take a job's next task without delaying the job's end. */
export class Forecast {
  /** Includes the assignments of this pass. */
  readonly timeline: Timeline;
  /** While run times are unknown, a machine is tried if either guess has a use for it: its task can still move. */
  readonly #scenarios: readonly { readonly timeline: Timeline; readonly horizon: Horizon }[];
  readonly pieces: WaitingPieces;
  readonly #fastest: NodeId | undefined;

  constructor(work: RunningWork, model: CostModel, allocations: readonly WorkerAllocation[], backlog: Backlog) {
    const scenarioOf = (of: CostModel) => ({
      timeline: new Timeline(work, of, allocations),
      horizon: new Horizon(work, of, allocations, backlog),
    });
    const main = scenarioOf(model);
    this.timeline = main.timeline;
    // A task that has been tried goes wherever it ends first.
    const isUntried = (index: number): boolean => {
      const task = work.tasks.task(model.job.id, index);
      return task?.state === 'waiting' && task.attempts.length === 0;
    };
    this.pieces = new WaitingPieces(
      model.job,
      allocations.map(({ worker }) => worker),
      isUntried,
    );
    this.#scenarios = model.isCertain ? [main] : [main, scenarioOf(new CostModel(work, model.job, 'lengthy'))];
    [this.#fastest] = allocations
      .map(({ worker }) => worker.node)
      .sort((left, right) => model.runMs(left, null) - model.runMs(right, null));
  }

  /** Whether the machine would finish the task before the machines together finish all that are waiting. */
  isInTime(node: NodeId, index: number | null): boolean {
    return this.#scenarios.some(({ timeline, horizon }) => {
      const { model } = timeline;
      const { doneMs } = timeline.timesOn(node, index);
      // A task that turns out to be long costs more on a slow machine.
      const slowerByMs = model.runMs(node, index) - model.runMs(this.#fastest ?? node, index);
      const riskMs = Math.max(model.longTaskFactor - 1, model.isProven(node) ? 0 : probeError) * slowerByMs;
      return (
        horizon.reaches((doneMs + riskMs) * (1 - estimateError) - gainMinMs) || timeline.soonest(index)?.node === node
      );
    });
  }

  add(node: NodeId, index: number): void {
    this.pieces.release(index);
    for (const { timeline } of this.#scenarios) timeline.add(node, index);
  }
}
