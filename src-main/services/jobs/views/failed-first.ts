import type { Job, Task } from '../../../core/tasks/job.ts';
import type { TaskTable } from '../../../core/tasks/task-table.ts';

const failures = ['failed', 'timed-out'] as const;

/** A page of the tasks of a job in an order of its own: those that failed, then all others by their index. */
export function failedFirst(table: Pick<TaskTable, 'tasksPage'>, job: Job, offset: number, limit: number): Task[] {
  // Those of the pages after this one are not needed.
  const failed = failures
    .flatMap((state) => table.tasksPage(job.id, 0, offset + limit, state).tasks)
    .sort((left, right) => left.index - right.index);
  const page = failed.slice(offset, offset + limit);
  let index = Math.max(0, offset - failed.length);
  for (const task of failed) if (task.index <= index) index += 1;
  while (page.length < limit && index < job.taskCount) {
    const { tasks } = table.tasksPage(job.id, index, limit - page.length);
    page.push(...tasks.filter(({ state }) => !failures.some((failure) => failure === state)));
    index += tasks.length;
  }
  return page;
}
