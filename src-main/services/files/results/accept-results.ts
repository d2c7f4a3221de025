/** Lets a job succeed that had failed only for changes which `skein apply` has now carried out. */
import type { JobId } from '../../../../shared/domain/ids.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { decidingNumber, type Task } from '../../../core/tasks/job.ts';
import { isRejected } from '../../../core/tasks/rejected-results.ts';
import type { Replica } from '../../replica/replica.ts';
import { decidingAttemptName } from './records/attempt-names.ts';
import type { SubmissionHistory } from './records/submission-history.ts';

/** Results that are rejected because they are lost, or cannot be joined, have never been delivered. */
export const hasFailedForChanges = (task: Task, { delivered }: Pick<SubmissionHistory, 'delivered'>): boolean =>
  isRejected(task) && delivered.has(decidingAttemptName(task));

export function tasksFailedForChanges(replica: Replica, id: JobId, record: SubmissionHistory): readonly Task[] {
  const { tasks } = replica.state().tasks.tasksPage(id, 0, tasksPerJobMax, 'failed');
  return tasks.filter((task) => hasFailedForChanges(task, record));
}

/** Returns whether the log has recorded it. */
export async function acceptResults(replica: Replica, job: JobId, tasks: readonly Task[]): Promise<boolean> {
  const submitter = replica.state().tasks.job(job)?.submitter;
  if (submitter === undefined) return false;
  const attempts = tasks.map((task) => ({ index: task.index, attempt: decidingNumber(task) }));
  return (await replica.propose({ type: 'results-accepted', job, submitter, attempts })).ok;
}
