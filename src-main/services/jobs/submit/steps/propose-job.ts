import { namingJob } from '../../../../../shared/contract/submit-job.ts';
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import { FailureError, isIndeterminate, unwrapResult, failureError } from '../../../../../shared/domain/failure.ts';
import type { ContentHash, JobId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import { runIdOf } from '../../../files/ledger/runs.ts';
import { splitFileOf } from '../../../files/pieces/file-format.ts';
import { machinesToSkip } from '../../views/executable-probe.ts';
import { signJob } from '../../log/job-signature.ts';
import { specForLog } from '../../variables/job-variables.ts';
import { repeatsCommand } from '../../variables/redacted-spec.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { localePreference } from '../plan/locale-preference.ts';
import { workspacePreference } from '../plan/workspace-preference.ts';
import { workOf } from '../reuse/skip-up-to-date.ts';
import { inputSizeHint } from '../store/input-size-hint.ts';
import type { StoredJob } from './store-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

export type StartedJob = Pick<Job, 'id' | 'submitter' | 'spec' | 'taskCount' | 'manifest'>;

/**
 * The step after storing: signs the job and writes it to the log, after which its tasks may run. Throws a FailureError.
 */
export async function proposeJob(
  peer: SubmitDependencies,
  { submission, signal, timeoutMs, isScheduled, onJobNumber, onStored }: SubmitRequest,
  stored: StoredJob,
): Promise<StartedJob> {
  const { plan, manifest } = stored;
  const outlook = await stored.outlook;
  const lacking = machinesToSkip(peer, outlook);
  const locales = localePreference(peer, submission);
  const spec = {
    ...specForLog(plan.spec),
    ...locales,
    ...workspacePreference(peer, { ...outlook, spec: { ...outlook.spec, ...locales } }, plan),
    ...(await inputSizeHint(peer, plan, manifest, submission.gather)),
    ...(isScheduled === true && { isScheduled }),
  };
  const isNamed = submission.name !== undefined && !repeatsCommand(spec.name, submission.argv, spec.outputs);
  const logged = peer.jobSecrets.hide(spec, isNamed ? spec.name : undefined);
  const job = { submitter: peer.self, spec: logged, taskCount: plan.taskCount, manifest, lacking };
  if (submission.resultsTo !== undefined) peer.resultQueuePublisher.expect(manifest);
  await onStored?.(manifest, await tasksOfRun(plan, manifest));
  const signature = signJob(peer.signer, peer.membership.swarm, job);
  const attended = submission.isFollowed === true ? true : undefined;

  let announcedId: JobId | undefined;
  const onNumber = async (id: JobId): Promise<void> => {
    announcedId = id;
    await onJobNumber?.(id);
  };
  const proposed = await peer.jobs.submit(
    { type: 'job-submitted', ...job, signature, attended, undelivered: peer.delivery.jobsWithUndeliveredResults() },
    {
      signal,
      onNumber,
      outlivesCaller: onStored !== undefined,
      isWithdrawable: onStored === undefined,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    },
  );

  if (!proposed.ok) {
    // If the job certainly does not exist, release its files: on a full disk they would block whatever frees space.
    if (!isIndeterminate(proposed.failure.code)) await peer.submissions.forget(manifest);
    // Otherwise it may exist, and the error tells the user its number.
    else if (announcedId !== undefined) throw new FailureError(namingJob(proposed.failure, announcedId));
  }
  const answer = unwrapResult(proposed);
  if (answer.type !== 'job-accepted') throw failureError('internal', msg('submit.noJobNumber'));
  if (announcedId === undefined) await onJobNumber?.(answer.job);
  return { ...job, spec, id: answer.job };
}

/**
 * Lists the tasks whose results make up this run: the reused tasks of earlier jobs, and then the job's own, which have
 * no job number yet. The first piece stands for a split file.
 */
async function tasksOfRun(plan: SubmissionPlan, manifest: ContentHash): Promise<ReusedTasks> {
  const { splits, items } = plan;
  const { reused = [] } = plan.reuse;
  const tasks = splits && [...items.keys()].filter((index) => (splitFileOf(splits, index)?.first ?? index) === index);
  return [
    ...reused,
    { job: 0, run: runIdOf(manifest), tasks, ...(reused.length === 0 && { work: await workOf(plan) }) },
  ];
}
