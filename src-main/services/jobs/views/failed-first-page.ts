import type { Job, Task } from '../../../core/tasks/job.ts';
import type { TaskTable } from '../../../core/tasks/task-table.ts';

const failures = ['failed', 'timed-out'] as const;

/** A page of a job's tasks, ordered with failed tasks first and then all others by index. */
export function failedFirstPage(table: Pick<TaskTable, 'tasksPage'>, job: Job, offset: number, limit: number): Task[] {
  // Failed tasks beyond this page are not needed.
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
