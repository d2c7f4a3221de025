import { unwrapResult } from '../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { reasonCharsMax } from '../../../core/machine/limits.ts';
import { decidingNumber, type Task } from '../../../core/tasks/job.ts';
import type { Replica } from '../../replica/replica.ts';

/**
 * Turns succeeded tasks into failed ones, because their results are lost, cannot be joined or were not carried out. Throws a
 * FailureError if the log refuses the change.
 */
export async function rejectResults(
  replica: Replica,
  job: JobId,
  tasks: readonly Task[],
  cause: Text,
  options?: Parameters<Replica['propose']>[1],
): Promise<void> {
  const loggedJob = replica.state().tasks.job(job);
  if (loggedJob === null) return;
  const reason = english(cause).slice(0, reasonCharsMax);
  const attempts = tasks.map((task) => ({ index: task.index, attempt: decidingNumber(task) }));
  const answer = await replica.propose(
    {
      type: 'results-rejected',
      job,
      submitter: loggedJob.submitter,
      attempts,
      reason,
    },
    options,
  );
  unwrapResult(answer);
}
