/**
 * Handles the API calls `results.apply` and `results.undo`: selects the job, checks that its folder may be changed now,
 * has `FolderChanges` make the changes, and formats the report.
 */
import { type ChangeReportView, reportedFilesMax } from '../../../../shared/contract/results.ts';
import { failureError, usageError, type FailureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { type JobId, jobId } from '../../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef, parseJobSelector } from '../../common/name-resolution.ts';
import { undoDays } from '../history/undo-store.ts';
import { describeLeft } from './change-notices.ts';
import type { ChangeAction, ChangeOutcome } from './folder-changes.ts';
import type { JobResultsDependencies } from './records/job-results.ts';

export interface ChangeRequestInput {
  readonly selector?: string | undefined;
  readonly cwd?: string | undefined;
  readonly dryRun?: boolean | undefined;
  readonly force?: boolean | undefined;
}

interface ChangeRequestDependencies extends JobResultsDependencies {
  readonly membership: MembershipSet;
  readonly clock: Clock;
}

const undoMs = undoDays * 24 * 3_600_000;

export async function handleChangeRequest(
  { self, replica, delivery, membership, submissions, clock }: ChangeRequestDependencies,
  action: ChangeAction,
  request: ChangeRequestInput,
): Promise<Unrendered<ChangeReportView>> {
  const { cwd, dryRun = false, force = false } = request;
  const id = await selectedJob(request, {
    latestIn: (folder) => delivery.latestChangeIn(folder),
    named: (selector) => {
      const { job, index } = parseJobSelector(replica.state(), self, selector, { toChange: true });
      if (index === null) return job;
      throw usageError(msg('changes.wholeJobsOnly', { selector }), msg('changes.nameTheJob', { job }));
    },
  });
  const job = replica.state().tasks.job(id);
  if (job !== null && job.submitter !== self) {
    const { name } = nodeRef(membership, job.submitter);
    throw failureError('precondition-failed', msg('results.goToSubmitter', { id, name }), msg('changes.runThere'));
  }

  const { pending = 0, deferred, error = '' } = delivery.stateOf(id) ?? {};
  if (pending > 0 && error !== '')
    throw failureError('precondition-failed', error, msg('changes.removeFirst', { job: id }));
  if (job?.endedAt === null || pending > 0)
    throw failureError(
      'precondition-failed',
      msg('changes.notFinished', { job: id }),
      msg('changes.waitOrCancel', { job: id }),
    );
  if (action === 'apply' && deferred !== undefined)
    throw failureError(
      'precondition-failed',
      msg('changes.notFetched', { job: id }),
      msg('changes.fetchFirst', { job: id }),
    );

  const outcome = await delivery.applyOrUndo(id, job, { action, isPreview: dryRun, isForced: force, cwd });
  if (outcome === null) {
    const record = job === null ? null : await submissions.read(job.manifest);
    const hasExpired = job === null || clock.wall() - job.submittedAt > undoMs;
    // Releases up to 0.6 recorded neither `sentFrom` nor a change log.
    if (hasExpired || record?.sentFrom === undefined) throw notOnRecord(id);
  }
  return formatReport(id, outcome);
}

export const notOnRecord = (job: JobId): FailureError =>
  failureError('not-found', msg('changes.notOnRecord', { job }), msg('changes.keptFor', { days: undoDays }));

export function formatReport(id: JobId, outcome: ChangeOutcome | null): Unrendered<ChangeReportView> {
  const { folder = '', done = [], left = [], evictionCause } = outcome ?? {};
  return {
    job: id,
    folder,
    files: done.slice(0, reportedFilesMax).map(({ name, action, isFolder, newName }) => ({
      path: readableName(name) + (isFolder ? '/' : ''),
      action,
      ...(newName !== undefined && { to: readableName(newName) }),
    })),
    fileCount: done.length,
    left: left.slice(0, reportedFilesMax).map(({ name, reason, causes }) => ({
      path: readableName(name),
      reason,
      why: describeLeft(id, reason, causes, evictionCause),
    })),
    leftCount: left.length,
  };
}

interface JobLookup {
  readonly latestIn: (cwd: string) => Promise<JobId | null>;
  readonly named: (selector: string) => JobId | Promise<JobId>;
}

/** Without a selector, the job is the one that last changed the folder `cwd`. */
export async function selectedJob(
  { selector, cwd }: ChangeRequestInput,
  { latestIn, named }: JobLookup,
): Promise<JobId> {
  if (selector === undefined) {
    if (cwd === undefined)
      throw usageError(msg('changes.needsJobOrFolder'), msg('changes.nameTheJob', { job: 'last' }));
    const latest = await latestIn(cwd);
    if (latest !== null) return latest;
    const message = msg('changes.nothingToUndo', { folder: readableName(cwd) });
    throw failureError('not-found', message, msg('changes.keptFor', { days: undoDays }));
  }
  // A number is not looked up, because a job can still be undone after it has left the list of jobs.
  return /^\d+$/.test(selector) ? jobId(Number(selector)) : named(selector);
}
