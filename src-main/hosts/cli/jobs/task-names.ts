import type { Task } from '../../../../shared/contract/job-views.ts';
import { itemOfTask } from '../../../../shared/contract/task-item.ts';
import { escapeControls } from '../../../../shared/domain/escape-controls.ts';
import { formatCountOf } from '../terminal/format.ts';
import { selectsOneTask } from './job-outcome.ts';

/** A task's item, or its id if that is hidden. */
export const nameOfTask = (task: Task): string => escapeControls(itemOfTask(task) ?? `${task.job}.${task.index}`);

/** Such as `81.3 (b.txt)`, for a message that the user may act on. */
export const idWithItem = (task: Task): string =>
  `${task.job}.${task.index}${task.label === null ? '' : ` (${nameOfTask(task)})`}`;

/** Such as “17 tasks of job 81” or “task 81.3”. */
export function formatTasksOf(selector: string, count: number): string {
  if (selectsOneTask(selector)) return count === 0 ? 'no task' : `task ${selector}`;
  return `${count === 0 ? 'no task' : formatCountOf(count, 'task')} of ${selector === 'last' ? 'the last job' : `job ${selector}`}`;
}
