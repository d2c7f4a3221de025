import type { AttemptKey } from '../../../../core/tasks/commands.ts';
import { narrowJobToTask } from '../../../../core/tasks/job.ts';
import { hasCapacityFor, whyIneligible } from '../../../../core/tasks/placement.ts';
import { resourcesOn, type Worker } from '../../../../core/tasks/worker-choosers.ts';
import { addResources } from '../../../../core/tasks/task-resources.ts';
import type { TaskTableView } from '../../../../core/tasks/task-table.ts';

/** Returns a predicate for whether one of `others` could start a task at once. Each true result uses up that capacity. */
export function capacityElsewhere(
  tasks: Pick<TaskTableView, 'job' | 'takenOn'>,
  others: readonly Worker[],
): (key: AttemptKey) => boolean {
  const usages = others.map((worker) => ({ worker, taken: tasks.takenOn(worker.node) }));
  return (key) => {
    const job = tasks.job(key.job);
    if (job === null) return false;
    const task = narrowJobToTask(job, key.index);
    const usage = usages.find(
      ({ worker, taken }) => hasCapacityFor(job, worker, taken) && whyIneligible(task, worker) === null,
    );
    if (usage === undefined) return false;
    usage.taken = addResources(usage.taken, resourcesOn(usage.worker, job));
    return true;
  };
}
