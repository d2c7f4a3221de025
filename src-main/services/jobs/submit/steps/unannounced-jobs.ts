/**
 * A job is unannounced while it already runs and its client still waits for the job's number. If the node dies then,
 * the client reports a failed submission, so the job must not go on after a restart.
 */
import type { ContentHash, NodeId } from '../../../../../shared/domain/ids.ts';
import type { SubmissionRecords } from '../../../files/results/records/submission-records.ts';
import { noTimeoutMs, type Replica } from '../../../replica/replica.ts';
import { cancelAbandonedCommand } from '../../assign/job-reconciler.ts';

interface Dependencies {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state' | 'propose'>;
  readonly submissions: Pick<SubmissionRecords, 'readSources' | 'writeSources'>;
}

/** Lets a job survive restarts from now on. Throws a FailureError on disk errors. */
export async function clearUnannounced({ submissions }: Dependencies, manifest: ContentHash): Promise<void> {
  const sources = await submissions.readSources(manifest);
  if (sources?.isUnannounced === true) await submissions.writeSources(manifest, { ...sources, isUnannounced: false });
}

/** Called at start. Cancels the jobs whose inputs were being copied when the node died, if their clients never got a number. */
export async function cancelUnannounced(peer: Dependencies): Promise<void> {
  const { self, replica, submissions } = peer;
  const unfinishedJobs = replica
    .state()
    .tasks.jobs()
    .filter(({ submitter, endedAt }) => submitter === self && endedAt === null);
  await Promise.all(
    unfinishedJobs.map(async ({ id, manifest }) => {
      if ((await submissions.readSources(manifest))?.isUnannounced !== true) return;
      const cancelled = await replica.propose(cancelAbandonedCommand(id), { timeoutMs: noTimeoutMs });
      if (cancelled.ok) await clearUnannounced(peer, manifest);
    }),
  );
}
