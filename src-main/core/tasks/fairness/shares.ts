import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { nameKeyOf } from '../command-kinds.ts';
import type { RunningWork } from '../cost-model.ts';
import { findAttemptByKey, liveCount, priorityOf, type Job, type LiveAttempt } from '../job.ts';
import { addResources, noResources, resourcesPerTask, scaleResources, type TaskResources } from '../task-resources.ts';
import type { TaskTable } from '../task-table.ts';
import { capacityFor, type Worker } from '../worker-choosers.ts';
import { contestedMsFor, weightOf, type RecentUsage } from './usage-history.ts';

/** Tasks that are assigned ahead start when the present ones have ended, so for them present use counts only this much. */
const aheadWeight = 0.1;
const resourceNames = ['cores', 'slots', 'gpus', 'memoryBytes', 'peakBytes'] as const;

export interface SharedWork extends RunningWork {
  readonly tasks: RunningWork['tasks'] & Pick<TaskTable, 'unfinishedJobs'>;
  readonly usage: RecentUsage;
}

export function priorityValueOf(job: Pick<Job, 'spec' | 'arranged'>): number {
  const priority = priorityOf(job);
  return priority === undefined ? 0 : priority === 'high' ? 1 : -1;
}

/** Whether the job's tasks are workers of the Python package, which leave between two calls when they are asked to. */
export const isPoolWorker = ({ interactive, argv, digests }: JobSpec): boolean =>
  digests?.isPoolWorker ?? (interactive === 'pipe' && /(^|\/)_worker\.py$/.test(argv[1] ?? ''));

/** What one task of the job is charged for. */
export const chargeOn = (worker: Worker | undefined, job: Job): TaskResources => ({
  ...resourcesPerTask(job.spec),
  peakBytes: Math.min(worker?.memory?.peakOf(job) ?? 0, worker?.memory?.budgetBytes ?? 0),
});

/** For how long the attempt's process has run. */
export function ageMsOf(work: RunningWork, job: Job, { key }: LiveAttempt): number {
  const from = findAttemptByKey(work.tasks.task(key.job, key.index), key)?.startedAt ?? null;
  return from === null ? 0 : Math.max(0, (work.timeFor(job) ?? from) - from);
}

export const waitedMsOf = (work: SharedWork, job: Job): number =>
  work.usage.waitedMs(job) ?? Math.max(0, (work.timeFor(job) ?? 0) - job.submittedAt);

interface Use {
  present: TaskResources;
  recent: TaskResources;
}

/** The machines that a job can use, and the resource of theirs of which its tasks take the largest part. */
interface Demand {
  readonly workers: readonly Worker[];
  readonly resource: keyof TaskResources;
  readonly slotsPerUnit: number;
}

/**
 * The submitters' shares during one placement pass, as in dominant resource fairness. A job is judged by its submitter's
 * use of the resource that limits it, on the machines that it can use. All of a resource counts like all of their slots.
 */
export class Shares {
  readonly #work: SharedWork;
  readonly #jobs: readonly Job[];
  readonly #workersFor: (job: Job) => readonly Worker[];
  readonly #isContested: boolean;
  readonly #halfLifeMs: number;
  readonly #presentWeight: number;
  readonly #uses = new Map<string, Use>();
  readonly #demands = new Map<Job, Demand>();
  readonly #added = new Map<Job, number>();

  /** `perSlot` is how many tasks a worker may hold for each slot. */
  constructor(work: SharedWork, jobs: readonly Job[], workersFor: (job: Job) => readonly Worker[], perSlot: number) {
    const submitters = [...new Set(jobs.map(({ submitter }) => submitter))];
    this.#work = work;
    this.#jobs = jobs;
    this.#presentWeight = perSlot > 1 ? aheadWeight / perSlot : 1;
    this.#workersFor = workersFor;
    this.#isContested = submitters.length > 1;
    this.#halfLifeMs = work.usage.halfLifeMsFor(submitters);
  }

  /** Present and recent use together, in slots. */
  of(job: Job): number {
    return this.#presentWeight * this.#inSlots(job, 'present') + this.#inSlots(job, 'recent');
  }

  /** Counts tasks that are about to start, or to end if `count` is negative. */
  add(job: Job, worker: Worker, count = 1): void {
    this.#added.set(job, (this.#added.get(job) ?? 0) + count);
    if (!this.#isContested) return;
    const use = this.#useOn(worker, job.submitter);
    use.present = addResources(use.present, scaleResources(chargeOn(worker, job), count));
  }

  /** The job's live tasks. A Python pool submits a new job whenever it grows, so these count together. */
  liveTasksOf(job: Job, among?: (other: Job) => boolean): number {
    const isSamePool = (other: Job): boolean =>
      other.submitter === job.submitter && nameKeyOf(other.spec) === nameKeyOf(job.spec) && among?.(other) !== false;
    const jobs = isPoolWorker(job.spec) ? this.#work.tasks.unfinishedJobs().filter(isSamePool) : [job];
    return jobs.reduce((sum, each) => sum + liveCount(each.counts) + (this.#added.get(each) ?? 0), 0);
  }

  waitedMs(job: Job): number {
    return waitedMsOf(this.#work, job);
  }

  /**
   * Whether room may be kept from `other` for `job`. Present use does not count here: it falls as the room is cleared,
   * so the turn would pass back before the task could start.
   */
  precedes(job: Job, other: Job): boolean {
    const lead = priorityValueOf(job) - priorityValueOf(other);
    if (lead !== 0) return lead > 0;
    return job.submitter === other.submitter
      ? this.waitedMs(job) >= this.waitedMs(other)
      : this.#inSlots(job, 'recent') <= this.#inSlots(other, 'recent');
  }

  #inSlots(job: Job, when: keyof Use): number {
    if (!this.#isContested) return 0;
    const demand = this.#demands.get(job) ?? demandOf(job, this.#workersFor(job));
    this.#demands.set(job, demand);
    const { workers, resource, slotsPerUnit } = demand;
    return slotsPerUnit * workers.reduce((sum, worker) => sum + this.#useOn(worker, job.submitter)[when][resource], 0);
  }

  #useOn(worker: Worker, submitter: NodeId): Use {
    const name = `${worker.node} ${submitter}`;
    const known = this.#uses.get(name);
    if (known !== undefined) return known;
    const work = this.#work;
    const use = { present: noResources, recent: work.usage.averageOn(worker.node, submitter, this.#halfLifeMs) };
    const contestedMs = contestedMsFor(submitter, this.#jobs, work.timeFor);
    for (const attempt of work.tasks.runningOn(worker.node)) {
      const job = attempt.submitter === submitter && attempt.takes.slots > 0 ? work.tasks.job(attempt.key.job) : null;
      if (job === null) continue;
      const takes = chargeOn(worker, job);
      const weight = weightOf({ ms: ageMsOf(work, job, attempt), contestedMs }, this.#halfLifeMs);
      use.present = addResources(use.present, takes);
      use.recent = addResources(use.recent, scaleResources(takes, weight));
    }
    this.#uses.set(name, use);
    return use;
  }
}

function demandOf(job: Job, workers: readonly Worker[]): Demand {
  const total = workers.map((worker) => capacityFor(worker, job.submitter)).reduce(addResources, noResources);
  const wanted = workers.map((worker) => chargeOn(worker, job)).reduce(addResources, noResources);
  const partOf = (name: keyof TaskResources): number => wanted[name] / Math.max(1, total[name]);
  const resource = resourceNames.reduce((most, name) => (partOf(name) > partOf(most) ? name : most));
  return { workers, resource, slotsPerUnit: total.slots / Math.max(1, total[resource]) };
}
