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
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { workspacePreference } from '../plan/workspace-plan.ts';
import { workOf } from '../reuse/skip-up-to-date.ts';
import { inputSizeHint } from '../store/input-size-hint.ts';
import type { StoredJob } from './store-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

export type StartedJob = Pick<Job, 'id' | 'submitter' | 'spec' | 'taskCount' | 'manifest'>;

/** Signs the job and writes it to the log. From then on its tasks may run. */
export async function proposeJob(
  peer: SubmitDependencies,
  { submission, signal, timeoutMs, numbered, recorded }: SubmitRequest,
  stored: StoredJob,
): Promise<StartedJob> {
  const { plan, manifest } = stored;
  const outlook = await stored.outlook;
  const lacking = machinesToSkip(peer, outlook);
  const spec = {
    ...plan.spec,
    ...workspacePreference(peer, outlook, plan.taskCount),
    ...(await inputSizeHint(peer, plan, manifest, submission.gather)),
  };
  const job = { submitter: peer.self, spec, taskCount: plan.taskCount, manifest, lacking };
  if (plan.resultsTo !== undefined) peer.resultQueuePublisher.expect(manifest);
  await recorded?.(manifest, await tasksOfRun(plan, manifest));
  const signature = signJob(peer.signer, peer.membership.swarm, job);
  const attended = plan.isFollowed || undefined;
  let number: JobId | undefined;
  const onNumber = async (id: JobId): Promise<void> => {
    number = id;
    await numbered?.(id);
  };
  const proposed = await peer.jobs.submit(
    { type: 'job-submitted', ...job, signature, attended, undelivered: peer.delivery.owedJobs() },
    {
      signal,
      onNumber,
      outlivesCaller: recorded !== undefined,
      isWithdrawable: recorded === undefined,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    },
  );
  // Release the job's files: on a full disk they would block whatever frees space.
  if (!proposed.ok && !isIndeterminate(proposed.failure.code)) await peer.submissions.forget(manifest);
  else if (!proposed.ok && number !== undefined) throw new FailureError(namingJob(proposed.failure, number));
  const answer = unwrapResult(proposed);
  if (answer.type !== 'job-accepted') throw failureError('internal', msg('submit.noJobNumber'));
  if (number === undefined) await numbered?.(answer.job);
  return { ...job, id: answer.job };
}

/** The job's own tasks, which have no job number yet, after those that it reuses. The first piece stands for a split file. */
async function tasksOfRun(plan: SubmissionPlan, manifest: ContentHash): Promise<ReusedTasks> {
  const { reused = [], splits, items } = plan;
  const tasks = splits && [...items.keys()].filter((at) => (splitFileOf(splits, at)?.first ?? at) === at);
  return [
    ...reused,
    { job: 0, run: runIdOf(manifest), tasks, ...(reused.length === 0 && { work: await workOf(plan) }) },
  ];
}
