/**
 * The submitter's answer to a worker that reports the changes in a task's view.
 * The report comes before the files' contents, and changes nothing in the user's folder. What is accepted is recorded, and
 * `files/results/placing/task-results.ts` joins that record with the results when they are delivered.
 */
import { failureError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { attemptName } from '../../../core/delivery/attempt-map.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { ReportedChanges, Staying } from '../../../formats/view-changes.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { resolveExisting } from '../../files/paths/real-path.ts';
import { storedAttemptNumber } from '../../files/results/records/attempt-names.ts';
import type { SubmissionRecords } from '../../files/results/records/submission-records.ts';
import type { AttemptSource } from '../../files/view/attempt-source.ts';
import { judgeChanges } from '../../files/view/judge-changes.ts';
import type { Replica } from '../../replica/replica.ts';

interface Dependencies {
  readonly replica: Pick<Replica, 'state'>;
  readonly records: Pick<SubmissionRecords, 'read' | 'acceptedOf' | 'recordAccepted'>;
  readonly store: Pick<ContentStore, 'userFiles'>;
}

/** An attempt's first accepted report counts, so a repeat gets the same answer. Throws a FailureError. */
export async function acceptChanges(
  { replica, records, store: { userFiles } }: Dependencies,
  { job, key, source }: { readonly job: Job; readonly key: AttemptKey; readonly source: AttemptSource },
  changes: ReportedChanges,
  signal: AbortSignal,
): Promise<Staying> {
  const name = attemptName(key.index, storedAttemptNumber(replica.state().tasks, key));
  const earlier = await records.acceptedOf(job.manifest, name);
  if (earlier !== null) return earlier.staying;

  const record = await records.read(job.manifest);
  const folder = record?.sentFrom?.folder;
  if (record === null || folder === undefined)
    throw failureError('not-found', msg('results.submissionForgotten', { job: job.id }));
  const resultsFolder = await resolveExisting(record.folder);
  const accepted = await judgeChanges(changes, { source, userFiles, folder, resultsFolder, signal });
  await records.recordAccepted(job.manifest, name, accepted);
  // Delivery would take a record that it cannot read for one that a crash has cut short, and leave out these changes.
  if ((await records.acceptedOf(job.manifest, name)) === null)
    throw failureError('precondition-failed', msg('results.changesNotRecorded'));
  return accepted.staying;
}
