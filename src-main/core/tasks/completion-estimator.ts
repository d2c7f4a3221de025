import type { JobId, NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Job, LiveAttempt } from './job.ts';
import { runTimeStartOf, type JobInputLocality } from './input-locality.ts';
import type { ExpectedRunTime } from './run-times.ts';
import { capacityFor, type WorkerAllocation } from './worker-choosers.ts';
import {
  fitsCapacity,
  subtractResources,
  noResources,
  addResources,
  resourcesPerTask,
  resourceRequestOf,
  type ResourceRequest,
} from './task-resources.ts';
import type { TaskTable } from './task-table.ts';

/** The known run times and the attempts that are running now. */
export interface RunningWork {
  readonly tasks: Pick<TaskTable, 'job' | 'task' | 'runningOn' | 'expected' | 'filesOf'>;
  /**
   * The current time, on the clock that attempts are stamped with. If null, running attempts are assumed to have just
   * started.
   */
  readonly at: WallTime | null;
}

/** Estimates are no more accurate than this fraction, whereas an idle slot is a certain loss. */
const estimateErrorMargin = 0.15;

/** No machine is left idle for a smaller gain than this. */
const gainMinMs = 1_000;

/** The estimator's result for the tasks that are waiting now. */
export interface CompletionForecast {
  readonly reckoning: CompletionEstimator;
  /** Free machines that should get none of those tasks, because others would finish them sooner. */
  readonly tooSlow: ReadonlySet<NodeId>;
}

/** Capacity for one task on a machine: when it becomes free, and how long a task runs there. */
interface SlotEstimate {
  /** Includes the time to transfer the task's inputs. */
  readonly freeInMs: number;
  readonly runMs: number;
}

/**
 * Estimates when a job's tasks would finish on each machine: once a slot is free there and the task has run. As in list
 * scheduling by completion times, a free machine is skipped if other machines, though busy now, would finish all
 * waiting tasks before it finished one.
 */
export class CompletionEstimator {
  readonly #work: RunningWork;
  readonly #files: JobInputLocality | null;
  readonly #request: ResourceRequest;
  readonly #expected: ExpectedRunTime;
  readonly #typicalMs: number;
  readonly #longTaskFactor: number;
  readonly #expectedOf = new Map<JobId, ExpectedRunTime | null>();

  constructor(work: RunningWork, job: Pick<Job, 'id' | 'spec' | 'submitter'>) {
    const { id, spec } = job;
    this.#work = work;
    this.#files = work.tasks.filesOf(job);
    this.#request = resourceRequestOf(job);
    this.#expected = work.tasks.expected({ id, spec });
    this.#typicalMs = this.#expected.typicalMs;
    this.#longTaskFactor = this.#expected.longTaskFactor;
  }

  /** Run time for comparing free machines. A machine without measurements is assumed to be typical. */
  runMs(node: NodeId): number {
    return this.#expected.msOn(node) ?? this.#typicalMs;
  }

  /** Estimated time to transfer a task's inputs to the machine. */
  transferMs(node: NodeId): number {
    return this.#files === null ? 0 : this.#files.transferMs(node);
  }

  /** A task's time on the machine, including the transfer of its inputs; null if unknown. */
  knownMs(node: NodeId): number | null {
    const runMs = this.#expected.isCertain ? this.#expected.msOn(node) : null;
    return runMs === null ? null : runMs + this.transferMs(node);
  }

  /** On a machine that has run no such task yet, the transfer time is a lower bound. */
  #lowerBoundMs(node: NodeId): number | null {
    const knownMs = this.knownMs(node);
    if (knownMs !== null || !this.#expected.isCertain) return knownMs;
    return this.transferMs(node) === 0 ? null : this.transferMs(node);
  }

  /** When one more task would finish on the machine; null if unknown. */
  doneInMs(allocation: WorkerAllocation): number | null {
    const [first] = this.#expected.isCertain ? this.#slotEstimatesOn(allocation) : [];
    return first === undefined || first.freeInMs === Infinity ? null : first.freeInMs + first.runMs;
  }

  /** The remaining time of a running attempt; null if unknown. */
  leftMs({ key, node }: Pick<LiveAttempt, 'key' | 'node'>): number | null {
    const { tasks, at } = this.#work;
    const attempt = tasks.task(key.job, key.index)?.attempts.at(-1);
    const spec = tasks.job(key.job)?.spec;
    const runMs = this.#measuredRunTime(key.job)?.msOn(node) ?? null;
    if (runMs === null || attempt === undefined || spec === undefined) return null;
    const ranMs = at === null ? 0 : Math.max(0, at - runTimeStartOf(spec, attempt));
    // An overdue attempt is assumed to need as much more time as it is already late.
    return Math.abs(runMs - ranMs);
  }

  /**
   * Returns the free machines that should get none of the waiting tasks. `competitors` are other jobs that wait for a
   * slot.
   */
  tooSlow(
    allocations: readonly WorkerAllocation[],
    job: Pick<Job, 'spec' | 'counts'>,
    competitors: Iterable<Job>,
  ): ReadonlySet<NodeId> {
    const known: { readonly allocation: WorkerAllocation; readonly runMs: number }[] = [];
    let [quickest, shortest, leastTransferMs, slowest, slots] = [Infinity, Infinity, Infinity, 0, 0];
    for (const allocation of allocations) {
      const runMs = this.#lowerBoundMs(allocation.worker.node);
      if (runMs === null) continue;
      const transferMs = this.transferMs(allocation.worker.node);
      known.push({
        allocation,
        runMs: transferMs + (runMs - transferMs) / this.#expected.marginOn(allocation.worker.node),
      });
      quickest = Math.min(quickest, runMs);
      shortest = Math.min(shortest, this.runMs(allocation.worker.node));
      leastTransferMs = Math.min(leastTransferMs, this.transferMs(allocation.worker.node));
      slowest = Math.max(slowest, runMs);
      slots += allocation.worker.slots;
    }
    if (slowest - quickest < gainMinMs) return noMachines;
    const most = (slots * (this.#longTaskFactor * slowest - leastTransferMs)) / (this.#request.slots * shortest);
    const waiting = this.#waitingWork(job, competitors, most);
    if (waiting > most) return noMachines;
    const slotEstimates = known.flatMap(({ allocation }) => this.#slotEstimatesOn(allocation));
    known.sort((left, right) => left.runMs - right.runMs);
    const first = firstWhere(known, ({ runMs }) => this.#tasksFinishedSooner(slotEstimates, runMs) >= waiting);
    return new Set(known.slice(first).map(({ allocation }) => allocation.worker.node));
  }

  /**
   * How many tasks these slots would finish, allowing for long ones, before a machine that starts now and takes
   * `runMs`.
   */
  #tasksFinishedSooner(slotEstimates: readonly SlotEstimate[], runMs: number): number {
    let tasks = 0;
    for (const slotEstimate of slotEstimates) {
      const last = this.#longTaskFactor * (runMs * (1 - estimateErrorMargin) - slotEstimate.runMs);
      if (last >= slotEstimate.freeInMs) tasks += 1 + Math.floor((last - slotEstimate.freeInMs) / slotEstimate.runMs);
    }
    return tasks;
  }

  /** The waiting work, measured in tasks of this job. Counting stops beyond `most`. */
  #waitingWork({ spec, counts }: Pick<Job, 'spec' | 'counts'>, competitors: Iterable<Job>, most: number): number {
    let work = spec.lock === null ? counts.waiting : 1;
    for (const competitor of competitors) {
      if (work > most) break;
      const expected = this.#work.tasks.expected(competitor);
      const weight = expected.isCertain ? expected.typicalMs / this.#typicalMs : 1;
      work += (competitor.counts.waiting * weight * resourcesPerTask(competitor.spec).cores) / this.#request.cores;
    }
    return work;
  }

  /**
   * Returns the machine's slots, soonest free first. Capacity used by tasks unknown to this table is assumed never to
   * free up.
   */
  #slotEstimatesOn({ worker, used }: WorkerAllocation): readonly SlotEstimate[] {
    const runMs = this.#expected.msOn(worker.node);
    if (runMs === null) return [];
    const running = this.#work.tasks
      .runningOn(worker.node)
      .map((attempt) => ({ takes: attempt.takes, leftMs: this.leftMs(attempt) ?? Infinity }))
      .sort((left, right) => left.leftMs - right.leftMs);
    const slotEstimates: SlotEstimate[] = [];
    const transferMs = this.transferMs(worker.node);
    const capacity = capacityFor(worker, this.#request.submitter);
    let taken = used;
    for (const { takes, leftMs } of [{ takes: noResources, leftMs: 0 }, ...running]) {
      for (
        taken = subtractResources(taken, takes);
        fitsCapacity(capacity, taken, this.#request);
        taken = addResources(taken, this.#request)
      )
        slotEstimates.push({ freeInMs: leftMs + transferMs, runMs });
    }
    return slotEstimates;
  }

  /** Returns a job's expected run time if it is based on tasks of the same command, otherwise null. */
  #measuredRunTime(id: JobId): ExpectedRunTime | null {
    const known = this.#expectedOf.get(id);
    if (known !== undefined) return known;
    const { tasks } = this.#work;
    const job = tasks.job(id);
    const expected = job === null ? null : tasks.expected(job);
    const certain = expected?.isCertain === true ? expected : null;
    this.#expectedOf.set(id, certain);
    return certain;
  }
}

export const noMachines: ReadonlySet<NodeId> = new Set();

/** Binary search for the first index at which `is` holds; returns the length if there is none. */
function firstWhere<Element>(sorted: readonly Element[], is: (element: Element) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const element = sorted[middle];
    if (element !== undefined && is(element)) high = middle;
    else low = middle + 1;
  }
  return low;
}
