import type { TaskState } from '../../../../shared/domain/task.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { TaskTable } from '../../../core/tasks/task-table.ts';

type StateGroup = readonly TaskState[];
const failures: StateGroup = ['failed', 'timed-out'];
const active: readonly StateGroup[] = [['running', 'uploading', 'fetching', 'unknown'], ['assigned']];

const byIndex = (left: Task, right: Task): number => left.index - right.index;

/** A page of a job's tasks: failed ones first, with `activeNext` then those on a machine, and then all others by index. */
export function failedFirstPage(
  table: Pick<TaskTable, 'tasksPage'>,
  job: Job,
  { offset, limit, activeNext }: { readonly offset: number; readonly limit: number; readonly activeNext?: boolean },
): Task[] {
  const groups = [failures, ...(activeNext === true ? active : [])];
  // Tasks beyond this page are not needed.
  const leading = groups.flatMap((states) =>
    states.flatMap((state) => table.tasksPage(job.id, 0, offset + limit, state).tasks).sort(byIndex),
  );
  const page = leading.slice(offset, offset + limit);

  // Find the index at which the other tasks continue, by stepping over the leading ones.
  let index = Math.max(0, offset - leading.length);
  for (const task of leading.sort(byIndex)) if (task.index <= index) index += 1;
  while (page.length < limit && index < job.taskCount) {
    const { tasks } = table.tasksPage(job.id, index, limit - page.length);
    page.push(...tasks.filter(({ state }) => !groups.some((states) => states.includes(state))));
    index += tasks.length;
  }
  return page;
}
