import { unwrapResult } from '../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { traitsOf } from '../../core/tasks/job-kinds.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import { isLegacyLog } from '../jobs/log/legacy-jobs.ts';
import type { Replica } from '../replica/replica.ts';

/** The job submitted before a restart, if it reached the log. Throws if that cannot be determined yet. */
export async function findSubmittedJob(
  { replica, self }: { readonly replica: Replica; readonly self: NodeId },
  { manifest, submission }: StoredPlan,
  signal: AbortSignal,
): Promise<JobId | null> {
  if (manifest === null) return null;
  const { assign, lock = null, each } = submission;
  const { log } = traitsOf({ ...submission, lock, messages: each.type === 'messages' ? each : undefined });
  // This machine's own job log is always up to date. Only the consensus log may hold entries not yet known here.
  if (assign !== 'balanced' && (log !== 'job-log' || isLegacyLog(replica.state())))
    unwrapResult(await replica.readIndex(signal));
  const jobs = replica.state().tasks.jobs();
  return jobs.find((job) => job.submitter === self && job.manifest === manifest)?.id ?? null;
}
