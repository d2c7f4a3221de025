import type { JobId } from '../../../../shared/domain/ids.ts';
import { tallyOf } from '../faulty-workers.ts';
import { traitsOf } from '../job-kinds.ts';
import type { Job } from '../job.ts';
import type { Measurements } from '../measurements.ts';
import { whyIneligible } from '../placement.ts';
import { isOccupied } from '../resident-tasks.ts';
import { memoryForTasks } from '../task-resources.ts';
import type { TaskTable } from '../task-table.ts';
import type { Worker, WorkerMemory } from '../worker-choosers.ts';
import { isGpuFree } from './gpu-memory.ts';
import { firstEstimate, lightTaskBytes, neededBytesOf } from './peak-history.ts';

/** The share of a machine's memory that its other programs may be expected to leave at some time. */
export const attainableShare = 0.75;
/** A machine with less than this many times another's memory is no better place for a task that fits neither. */
const clearlyMore = 1.1;

type Tasks = Pick<TaskTable, 'job' | 'record' | 'unfinishedJobs' | 'runningOn' | 'pastPeak'>;

/** Adds to each worker what the scheduler knows about its memory. */
export function withMemory(
  workers: readonly Worker[],
  tasks: Tasks,
  measured: Measurements,
  absent: readonly Worker[] = [],
): readonly Worker[] {
  const swarm = new SwarmMemory(workers, tasks, measured, absent);
  return workers.map((worker) => ({ ...worker, memory: swarm.of(worker) }));
}

/** The machines' budgets and the jobs' peaks at one moment. */
class SwarmMemory {
  readonly #workers: readonly Worker[];
  readonly #absent: readonly Worker[];
  readonly #tasks: Tasks;
  readonly #measured: Measurements;
  readonly #peaks = new Map<JobId, number>();

  constructor(workers: readonly Worker[], tasks: Tasks, measured: Measurements, absent: readonly Worker[]) {
    this.#absent = absent;
    this.#workers = workers;
    this.#tasks = tasks;
    this.#measured = measured;
  }

  of(worker: Worker): WorkerMemory {
    const budgetBytes = this.#budgetOf(worker);
    let takenBytes: number | undefined;
    const memory: WorkerMemory = {
      budgetBytes,
      peakOf: (job) => this.#peakOn(worker, job),
      isPlaceFor: (job, neededBytes = 0) =>
        this.#isPlaceFor(worker, job, neededBytes) ||
        // A requeued task may belong on another machine than the job's others, which must then not be closed to the job.
        (neededBytes === 0 && this.#requeuedSizes(job).some((bytes) => this.#isPlaceFor(worker, job, bytes))),
      freeGpus: (needs) =>
        this.#measured.memoryOf(worker.node)?.gpus?.filter((gpu) => isGpuFree(gpu, needs)).length ?? Infinity,
      heldBy: ({ key, state, takes }) => {
        const job = takes.slots === 0 ? null : this.#tasks.job(key.job);
        const isOutsideBudget = job === null || (state === 'running' && traitsOf(job.spec).isResident);
        return isOutsideBudget ? 0 : Math.min(budgetBytes, this.#peakOn(worker, job));
      },
      takenBytes: () =>
        (takenBytes ??= this.#tasks.unfinishedJobs().some((job) => this.#peakAnywhere(job) > 0)
          ? this.#tasks.runningOn(worker.node).reduce((sum, attempt) => sum + memory.heldBy(attempt), 0)
          : 0),
    };
    return memory;
  }

  /** Never zero, so that a task which takes the whole budget excludes a second one. */
  #budgetOf({ node, facts }: Worker): number {
    return Math.max(1, this.#measured.memoryOf(node)?.budgetBytes ?? (facts ? memoryForTasks(facts) : Infinity));
  }

  /** Programs that start a thread for each core need more on some machines than on others. */
  #peakOn({ node }: Worker, job: Job): number {
    return this.#measured.memoryOf(node)?.peaks.get(job.id) ?? this.#peakAnywhere(job);
  }

  #peakAnywhere({ id, spec }: Job): number {
    const known = this.#peaks.get(id);
    if (known !== undefined) return known;
    const reported = this.#workers.flatMap(({ node }) => this.#measured.memoryOf(node)?.peaks.get(id) ?? []);
    const bytes = reported.length > 0 ? Math.max(...reported) : firstEstimate(spec, this.#tasks.pastPeak(spec));
    const peak = bytes < lightTaskBytes ? 0 : Math.ceil(bytes);
    this.#peaks.set(id, peak);
    return peak;
  }

  /** What the smallest and the largest of the tasks need that wait after running out of memory. */
  #requeuedSizes({ id }: Job): readonly number[] {
    const { waiting = [], touched } = this.#tasks.record(id) ?? {};
    const sizes = [...waiting]
      .flatMap((index) => neededBytesOf(touched?.get(index) ?? { attempts: [] }) || [])
      .sort((one, other) => one - other);
    return [...sizes.slice(0, 1), ...sizes.slice(1).slice(-1)];
  }

  /** A task belongs where it fits, or else where it could once other programs end, or else on the largest machine. */
  #isPlaceFor(worker: Worker, job: Job, neededBytes: number): boolean {
    const prospectOn = (each: Worker): { readonly rank: number; readonly roomBytes: number } => {
      const bytes = Math.max(neededBytes, this.#peakOn(each, job));
      const budgetBytes = this.#budgetOf(each);
      const { swapBytes = 0, totalBytes = budgetBytes } = this.#measured.memoryOf(each.node) ?? {};
      const roomBytes = budgetBytes + (each.node === job.submitter ? swapBytes : 0);
      const isAttainable = bytes <= Math.max(roomBytes, attainableShare * totalBytes);
      return { rank: bytes <= budgetBytes ? 0 : isAttainable ? 1 : 2, roomBytes };
    };
    const here = prospectOn(worker);
    if (here.rank === 0 || job.spec.eachMachine === true) return true;
    // Rather than fail, a task waits for a machine that has just fallen asleep.
    const awaited = here.rank === 2 ? this.#absent.filter((other) => prospectOn(other).rank < 2) : [];
    return ![...this.#workers, ...awaited].some((other) => {
      const { rank, roomBytes } = prospectOn(other);
      const isBetter = rank < here.rank || (rank === here.rank && roomBytes > clearlyMore * here.roomBytes);
      // Only a task that has itself run out of memory is left to a machine on which the job has only failed.
      const { done, failed } = tallyOf(job, other.node);
      const isPromising = done > 0 || failed === 0 || neededBytes > 0;
      return isBetter && isPromising && whyIneligible(job, other) === null && !isOccupied(this.#tasks, other, job);
    });
  }
}
