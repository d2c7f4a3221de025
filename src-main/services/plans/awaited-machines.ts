import type { NodeId } from '../../../shared/domain/ids.ts';
import { waitingTasks } from '../../core/tasks/job-record.ts';
import { isOpen, narrowJobToTask, type Job } from '../../core/tasks/job.ts';
import { whyIneligible } from '../../core/tasks/placement.ts';
import type { ResultDelivery } from '../files/results/result-delivery.ts';
import type { JobManager } from '../jobs/assign/job-manager.ts';

interface AwaitedMachinesDependencies {
  readonly jobs: Pick<JobManager, 'stores' | 'view'>;
  readonly delivery: Pick<ResultDelivery, 'awaited'>;
}

/**
 * The unreachable machines without which a job cannot go on: they have its tasks or its results, or only they may run it.
 * Empty while a reachable machine can still do anything for it.
 */
export function awaitedMachines({ jobs: { stores, view }, delivery }: AwaitedMachinesDependencies, job: Job): NodeId[] {
  const tasks = stores.of(job.id)?.state.tasks;
  const record = tasks?.record(job.id);
  if (tasks === undefined || record === undefined || job.arranged?.held === true) return [];
  const awaited = new Set([...job.where].filter((node) => tasks.openOn(node).some(({ key }) => key.job === job.id)));
  for (const { attempts } of delivery.awaited(job.id)) for (const { node } of attempts.slice(-1)) awaited.add(node);
  const workers = view.workers(job).filter(({ node }) => view.isConnected(node));
  for (const { index, attempts } of waitingTasks(record)) {
    if (attempts.some(isOpen)) continue;
    const narrowed = narrowJobToTask(job, index);
    if (workers.some((worker) => whyIneligible(narrowed, worker) === null)) return [];
    const { on, among = [] } = narrowed.spec;
    for (const node of on === null ? among : [on]) awaited.add(node);
    // The tasks of any other job may all run on the same machines.
    if (job.spec.eachMachine !== true) break;
  }
  return [...awaited].some((node) => view.isConnected(node)) ? [] : [...awaited];
}
