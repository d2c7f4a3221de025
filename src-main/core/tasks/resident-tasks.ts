import { traitsOf } from './job-kinds.ts';
import type { Job } from './job.ts';
import { addResources, fitsCapacity, noResources, resourcesPerTask } from './task-resources.ts';
import type { TaskTable } from './task-table.ts';
import { capacityFor, type Worker } from './worker-choosers.ts';

/** Whether services and terminals leave the machine no room for the job, so that waiting for it could last forever. */
export function isOccupied(tasks: Pick<TaskTable, 'job' | 'runningOn'>, worker: Worker, job: Job): boolean {
  const taken = tasks.runningOn(worker.node).reduce((sum, { key, takes }) => {
    const other = key.job === job.id ? null : tasks.job(key.job);
    return other !== null && traitsOf(other.spec).isResident ? addResources(sum, takes) : sum;
  }, noResources);
  return !fitsCapacity(capacityFor(worker, job.submitter), taken, resourcesPerTask(job.spec));
}
