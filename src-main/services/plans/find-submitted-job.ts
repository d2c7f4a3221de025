import { unwrapResult } from '../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { traitsOf } from '../../core/tasks/job-kinds.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { ResultLookupDependencies } from '../jobs/submit/record/recorded-results.ts';
import type { Replica } from '../replica/replica.ts';

/**
 * The job submitted before a restart, if it reached the log. One whose cut was interrupted can never finish, so it is cancelled
 * and does not count. Throws if that cannot be determined yet.
 */
export async function findSubmittedJob(
  {
    replica,
    self,
    peer,
  }: { readonly replica: Replica; readonly self: NodeId; readonly peer: () => ResultLookupDependencies },
  { manifest, submission }: StoredPlan,
  signal: AbortSignal,
): Promise<JobId | null> {
  if (manifest === null) return null;
  const { assign, lock = null, each } = submission;
  const { log } = traitsOf({ ...submission, lock, messages: each.type === 'messages' ? each : undefined });
  // This machine's own job log is always up to date. Only the consensus log may hold entries not yet known here.
  if (assign !== 'balanced' && log !== 'job-log') unwrapResult(await replica.readIndex(signal));
  const jobs = replica.state().tasks.jobs();
  const found = jobs.find((job) => job.submitter === self && job.manifest === manifest);
  if (found === undefined) return null;
  if ((await peer().submissions.read(manifest))?.splits?.some(({ isBeingCut }) => isBeingCut) !== true) return found.id;
  const reason = english(msg('submit.notReadToEnd'));
  if (found.endedAt === null)
    unwrapResult(await replica.propose({ type: 'tasks-cancelled', job: found.id, indices: null, by: 'Skein', reason }));
  return null;
}
