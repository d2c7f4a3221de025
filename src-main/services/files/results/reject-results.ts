import { unwrapResult } from '../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { reasonCharsMax } from '../../../core/machine/limits.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { decidingNumber, type Task } from '../../../core/tasks/job.ts';
import type { Replica } from '../../replica/replica.ts';

/**
 * Turns succeeded tasks into failed ones, because their results are lost, cannot be joined or conflict. Throws a
 * FailureError if the log refuses the change.
 */
export async function rejectResults(replica: Replica, job: JobId, tasks: readonly Task[], cause: Text): Promise<void> {
  const loggedJob = replica.state().tasks.job(job);
  if (loggedJob === null) return;
  const reason = english(cause).slice(0, reasonCharsMax);
  const attempts = tasks.map((task) => ({ index: task.index, attempt: decidingNumber(task) }));
  const answer = await replica.propose({
    type: 'results-rejected',
    job,
    submitter: loggedJob.submitter,
    attempts,
    reason,
  });
  const needsFallback =
    !answer.ok && answer.failure.code === 'unsupported-version' && traitsOf(loggedJob.spec).mayRepeat;
  if (!needsFallback) {
    unwrapResult(answer);
    return;
  }

  // Below feature level 36, a success can only be undone by a retry, which is then cancelled at once.
  const change = { job, indices: tasks.map(({ index }) => index), by: 'Skein' };
  const answers = await Promise.all([
    replica.propose({ type: 'tasks-retried', ...change }),
    replica.propose({ type: 'tasks-cancelled', ...change, reason }),
  ]);
  for (const fallbackAnswer of answers) unwrapResult(fallbackAnswer);
}
