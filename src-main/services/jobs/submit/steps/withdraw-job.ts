import { namingJob } from '../../../../../shared/contract/submit-job.ts';
import { FailureError, toFailure } from '../../../../../shared/domain/failure.ts';
import type { ContentHash, JobId } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { ResultsPeer } from '../record/recorded-results.ts';
import { clearUnannounced } from './unannounced-jobs.ts';

/** A submission that fails must leave no job running. Returns the error to report. */
export async function cancelUncopied(
  peer: ResultsPeer,
  { id: job, manifest }: { readonly id: JobId; readonly manifest: ContentHash },
  cause: unknown,
): Promise<FailureError> {
  const cancelled = await peer.replica.propose({
    type: 'tasks-cancelled',
    job,
    indices: null,
    by: 'Skein',
    reason: english(msg('submit.notReadToEnd')),
  });
  // The user may retry the job.
  if (cancelled.ok) await succeeds(clearUnannounced(peer, manifest));
  return new FailureError(
    cancelled.ok
      ? { ...toFailure(cause), hint: msg('submit.startedJobCancelled', { job }) }
      : namingJob(toFailure(cause), job),
    { cause },
  );
}
