/**
 * The entry point for submitting a job. The files in `steps` plan, prepare, split, store and propose the job, and then
 * secure its inputs, in that order. From there the job travels through the log: `jobs/assign` gives its tasks to workers, where
 * `run/task-executor.ts` runs them.
 */
import type { CheckedSubmission } from '../../../../shared/contract/submission.ts';
import { toFailure } from '../../../../shared/domain/failure.ts';
import { jobId } from '../../../../shared/domain/ids.ts';
import type { Text } from '../../../../shared/language/message.ts';
import type { SkeinServices } from '../../../api/service-interfaces.ts';
import { stillBeingWrittenWarning } from '../../../os/wait-for-writers.ts';
import { waitUntilJoined } from '../../replica/wait-until-joined.ts';
import { outlookWarnings, ownProgramHint } from '../views/executable-probe.ts';
import { requireResultsArrived } from './check/pending-results.ts';
import { warningsShown } from './plan/plan-warnings.ts';
import { inputBytesOf } from './plan/planned-files.ts';
import type { Submitting } from './plan/program-planning.ts';
import { because, type SubmissionPlan } from './plan/submission-plan.ts';
import { withClaimedMessages } from './select/claimed-messages.ts';
import { collectHelperOutput, helperSubmission } from './steps/helper-job.ts';
import { planJob } from './steps/plan-job.ts';
import { prepareJob } from './steps/prepare-job.ts';
import { proposeJob, type StartedJob } from './steps/propose-job.ts';
import { secureInputs } from './steps/secure-inputs.ts';
import { splitJob } from './steps/split-job.ts';
import { storeJob, type StoredJob } from './steps/store-job.ts';
import {
  openRequest,
  type SubmitDependencies,
  type SubmitOptions,
  type SubmitRequest,
} from './steps/submit-request.ts';
import { resolveSubmission } from './stages/resolve-submission.ts';

type Submitted = Awaited<ReturnType<SkeinServices['tasks']['submit']>>;

const projectTriesMax = 3;

/** Submits a job with the files as they are now. Throws a FailureError. */
export async function submitJob(
  peer: SubmitDependencies,
  given: CheckedSubmission,
  options: SubmitOptions,
): Promise<Submitted> {
  await waitUntilJoined(peer, options.signal);
  await requireResultsArrived(peer, given);
  const original = await resolveSubmission(peer, given);
  const hold = peer.store.hold();
  return withClaimedMessages(peer, original, options.signal, async (messages) => {
    const request = await openRequest(peer, original, options, hold);
    for (let tries = 1; ; tries++) {
      const plan = await planJob(peer, request.submission, messages, submittingFor(peer, request));
      try {
        // Planning may have turned the job into a project, with that project's defaults.
        const planned = await openRequest(peer, { ...original, ...plan.job.asked }, options, hold);
        return await submit(peer, planned, plan);
      } catch (error) {
        // An editor or another job may remove a file of a project between its listing and its copy.
        const shouldPlanAgain =
          plan.job.mode.sendsFolder && tries < projectTriesMax && toFailure(error).code === 'not-found';
        if (!shouldPlanAgain) throw error;
      }
    }
  }).finally(() => hold.release());
}

async function submit(peer: SubmitDependencies, request: SubmitRequest, plan: SubmissionPlan): Promise<Submitted> {
  const prepared = await prepareJob(peer, request, plan);
  await using split = await splitJob(peer, request, prepared);
  using stored = await storeJob(peer, request, split);
  const started = await proposeJob(peer, request, stored);
  const warnings = await secureInputs(peer, request, stored, started);
  return await answerFor(peer, request, { ...stored, ...started }, warnings);
}

async function answerFor(
  peer: SubmitDependencies,
  { submission }: SubmitRequest,
  { id, plan, outlook, unstableFiles }: StoredJob & StartedJob,
  warnings: readonly Text[],
): Promise<Submitted> {
  return {
    job: id,
    taskCount: plan.taskCount,
    inputBytes: plan.inputBytes,
    stdin: submission.stdin !== undefined,
    ...(plan.job.mode.runsInWorkspace && { runsInWorkspace: true }),
    ...(plan.spec.port !== undefined && { port: plan.spec.port }),
    ...(plan.spec.isSearch && { isSearch: true }),
    warnings: [
      ...warnings,
      ...outlookWarnings(peer, await outlook),
      ...ownProgramHint(await outlook, submission.surroundings?.programInHome),
      ...[...unstableFiles].slice(0, warningsShown).map(stillBeingWrittenWarning),
    ],
  };
}

/** Lets a program's planner run a job of its own first. */
const submittingFor = (peer: SubmitDependencies, { signal, readProgress, hold }: SubmitRequest): Submitting => ({
  signal,
  async runHelperJob(helper, planned) {
    const request = await openRequest(peer, helperSubmission(planned, helper), { signal, readProgress }, hold);
    const inputs = { shared: because('program', helper.shared), items: helper.items };
    const totals = { taskCount: inputs.items.length, inputBytes: inputBytesOf(inputs) };
    const plan = { ...(await planJob(peer, request.submission, null)), ...inputs, ...totals };
    const answer = await submit(peer, request, plan);
    return collectHelperOutput(peer, jobId(answer.job), helper, signal);
  },
});
