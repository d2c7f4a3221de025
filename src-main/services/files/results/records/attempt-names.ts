/**
 * Converts between the tasks in the log and the attempt names (`index#number`) under which their results are recorded.
 */
import type { JobId } from '../../../../../shared/domain/ids.ts';
import { attemptName, parseAttemptName } from '../../../../core/delivery/attempt-map.ts';
import type { AttemptKey } from '../../../../core/tasks/commands.ts';
import { findAttemptByKey, decidingNumber, type Task } from '../../../../core/tasks/job.ts';
import { isRejected } from '../../../../core/tasks/rejected-results.ts';
import type { TaskTableView } from '../../../../core/tasks/task-table.ts';

/** The name of the attempt whose result counts. */
export const decidingAttemptName = (task: Task): string => attemptName(task.index, decidingNumber(task));

/**
 * The attempt number under which the submitter stores an attempt's results. After two job logs have been merged, it may
 * differ from the number in the key.
 */
export const storedAttemptNumber = (tasks: Pick<TaskTableView, 'task'>, key: AttemptKey): number =>
  findAttemptByKey(tasks.task(key.job, key.index), key)?.number ?? key.attempt;

export const wasCancelled = (task: Task | null, name: string): boolean =>
  task?.attempts.find(({ number }) => attemptName(task.index, number) === name)?.state === 'cancelled';

/** The final states in which a task may have results. */
export const deliveredStates = ['succeeded', 'failed', 'timed-out', 'cancelled'] as const;

/** False also for a task that has failed although its last attempt succeeded: its results were rejected. */
export function mayHaveResults(task: Task): boolean {
  const { state, attempts } = task;
  if (state === 'failed') return !isRejected(task);
  if (state === 'cancelled') return attempts.at(-1)?.state === 'cancelled';
  return deliveredStates.some((deliveredState) => deliveredState === state);
}

/** Returns the task if the named attempt is its deciding attempt, has ended and may have results. */
export function taskEndedBy(tasks: Pick<TaskTableView, 'task'>, job: JobId, name: string): Task | null {
  const { index, number } = parseAttemptName(name);
  const task = tasks.task(job, index);
  return task !== null && decidingNumber(task) === number && mayHaveResults(task) ? task : null;
}
