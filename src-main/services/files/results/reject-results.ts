import { unwrapResult } from '../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { reasonCharsMax } from '../../../core/machine/limits.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { decidingNumber, type Task } from '../../../core/tasks/job.ts';
import type { Replica } from '../../replica/replica.ts';

/** Fails successful tasks whose results can never be delivered. Throws a FailureError if the log does not take that. */
export async function rejectResults(replica: Replica, job: JobId, tasks: readonly Task[], why: Text): Promise<void> {
  const logged = replica.state().tasks.job(job);
  if (logged === null) return;
  const reason = english(why).slice(0, reasonCharsMax);
  const attempts = tasks.map((task) => ({ index: task.index, attempt: decidingNumber(task) }));
  const answer = await replica.propose({
    type: 'results-rejected',
    job,
    submitter: logged.submitter,
    attempts,
    reason,
  });
  if (answer.ok || answer.failure.code !== 'unsupported-version' || !traitsOf(logged.spec).mayRepeat)
    return void unwrapResult(answer);
  // Below feature level 36, a success can only be undone by a retry.
  const change = { job, indices: tasks.map(({ index }) => index), by: 'Skein' };
  const answers = await Promise.all([
    replica.propose({ type: 'tasks-retried', ...change }),
    replica.propose({ type: 'tasks-cancelled', ...change, reason }),
  ]);
  for (const each of answers) unwrapResult(each);
}
