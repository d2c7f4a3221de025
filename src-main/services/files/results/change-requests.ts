/** Answers `results.apply` and `results.undo`. */
import { type ChangeReportView, reportedFilesMax } from '../../../../shared/contract/results.ts';
import { failureError, usageError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { type JobId, jobId } from '../../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef, parseJobSelector } from '../../common/name-resolution.ts';
import { undoDays } from '../history/undo-store.ts';
import { describeLeft } from './change-notices.ts';
import type { ChangeAction } from './folder-changes.ts';
import type { JobResultsDependencies } from './job-results.ts';

interface ChangeRequestInput {
  readonly selector?: string | undefined;
  readonly cwd?: string | undefined;
  readonly dryRun?: boolean | undefined;
}

export async function changeFolder(
  {
    self,
    replica,
    delivery,
    membership,
    submissions,
    clock,
  }: JobResultsDependencies & { readonly membership: MembershipSet; readonly clock: Clock },
  action: ChangeAction,
  request: ChangeRequestInput,
): Promise<Unrendered<ChangeReportView>> {
  const { cwd, dryRun = false } = request;
  const id = await selectedJob({ self, replica, delivery }, request);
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
  const outcome = await delivery.change(id, job, { action, isPreview: dryRun, cwd });
  if (outcome === null) {
    const record = job && (await submissions.read(job.manifest));
    // Releases up to 0.6 kept no log.
    if (job === null || clock.wall() - job.submittedAt > undoDays * 24 * 3_600_000 || record?.sentFrom === undefined)
      throw failureError(
        'not-found',
        msg('changes.notOnRecord', { job: id }),
        msg('changes.keptFor', { days: undoDays }),
      );
  }
  const { folder = '', done = [], left = [] } = outcome ?? {};
  return {
    job: id,
    folder,
    files: done.slice(0, reportedFilesMax).map(({ name, action: what, isFolder, newName }) => ({
      path: readableName(name) + (isFolder ? '/' : ''),
      action: what,
      ...(newName !== undefined && { to: readableName(newName) }),
    })),
    fileCount: done.length,
    left: left
      .slice(0, reportedFilesMax)
      .map(({ name, reason, causes }) => ({ path: readableName(name), reason, why: describeLeft(id, reason, causes) })),
    leftCount: left.length,
  };
}

async function selectedJob(
  { self, replica, delivery }: Pick<JobResultsDependencies, 'self' | 'replica' | 'delivery'>,
  { selector, cwd }: ChangeRequestInput,
): Promise<JobId> {
  if (selector === undefined) {
    if (cwd === undefined)
      throw usageError(msg('changes.needsJobOrFolder'), msg('changes.nameTheJob', { job: 'last' }));
    const latest = await delivery.latestChangeIn(cwd);
    if (latest !== null) return latest;
    const message = msg('changes.nothingToUndo', { folder: readableName(cwd) });
    throw failureError('not-found', message, msg('changes.keptFor', { days: undoDays }));
  }
  // The copies outlive the job's place in the list.
  if (/^\d+$/.test(selector)) return jobId(Number(selector));
  const { job, index } = parseJobSelector(replica.state(), self, selector);
  if (index !== null) throw usageError(msg('changes.wholeJobsOnly', { selector }), msg('changes.nameTheJob', { job }));
  return job;
}
