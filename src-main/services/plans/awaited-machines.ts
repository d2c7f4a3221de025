import { specOn } from '../../../shared/domain/environment.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { waitingTasks } from '../../core/tasks/job-record.ts';
import { unmetJobRequirements } from '../../core/tasks/job-requirements.ts';
import { isJobAllowedOn, isOpen, narrowJobToTask, type Job } from '../../core/tasks/job.ts';
import { whyIneligible } from '../../core/tasks/placement.ts';
import type { ResultDelivery } from '../files/results/result-delivery.ts';
import type { JobManager } from '../jobs/assign/job-manager.ts';
import type { Replica } from '../replica/replica.ts';

export interface AwaitedMachinesDependencies {
  readonly jobs: {
    readonly stores: Pick<JobManager['stores'], 'of'>;
    readonly view: Pick<JobManager['view'], 'workers' | 'isConnected'>;
  };
  readonly delivery: Pick<ResultDelivery, 'awaited'>;
  readonly replica: Pick<Replica, 'state'>;
  /** The members whose role lets them run tasks. */
  readonly workingMembers: readonly NodeId[];
}

/**
 * The unreachable machines without which a job cannot go on: they have its tasks or its results, or only they may run it.
 * Empty while a reachable machine can still do anything for it.
 */
export function awaitedMachines(dependencies: AwaitedMachinesDependencies, job: Job): NodeId[] {
  const { stores, view } = dependencies.jobs;
  const tasks = stores.of(job.id)?.state.tasks;
  const record = tasks?.record(job.id);
  if (tasks === undefined || record === undefined || job.arranged?.held === true) return [];
  const awaited = new Set([...job.where].filter((node) => tasks.openOn(node).some(({ key }) => key.job === job.id)));
  for (const { attempts } of dependencies.delivery.awaited(job.id))
    for (const { node } of attempts.slice(-1)) awaited.add(node);
  const workers = view.workers(job).filter(({ node }) => view.isConnected(node));
  for (const { index, attempts } of waitingTasks(record)) {
    if (attempts.some(isOpen)) continue;
    const narrowed = narrowJobToTask(job, index);
    if (workers.some((worker) => whyIneligible(narrowed, worker) === null)) return [];
    const absent = absentCandidates(dependencies, narrowed);
    if (absent.length === 0) return [];
    for (const node of absent) awaited.add(node);
    // The tasks of any other job may all run on the same machines.
    if (job.spec.eachMachine !== true) break;
  }
  return [...awaited].some((node) => view.isConnected(node)) ? [] : [...awaited];
}

/** The unreachable members that could run the job, by what they last reported of themselves. */
function absentCandidates(
  { jobs, replica, workingMembers }: AwaitedMachinesDependencies,
  { spec }: Pick<Job, 'spec'>,
): NodeId[] {
  const { inventory } = replica.state();
  return workingMembers.filter(
    (node) =>
      !jobs.view.isConnected(node) &&
      isJobAllowedOn(spec, node) &&
      unmetJobRequirements(specOn(spec, node), inventory.attributesOf(node)).length === 0,
  );
}
