/** The first step of a submission, which previews and dry runs share. `plan/submission-plan.ts` describes its stages. */
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { finishPlan } from '../stages/finish-plan.ts';
import { selectInputSet, type InputSetDependencies } from '../stages/select-input-set.ts';
import type { Submitting } from '../plan/program-planning.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { planTasks, type TasksDependencies } from '../stages/plan-tasks.ts';
import { resolveJob } from '../stages/resolve-job.ts';
import type { ClaimedMessages } from '../select/claimed-messages.ts';
import { locateSubmission } from '../stages/resolve-submission.ts';

export interface SubmissionPlanDependencies extends InputSetDependencies, TasksDependencies {}

/** Without `submitting`, nothing is written or run. Throws a FailureError. */
export async function planJob(
  peer: SubmissionPlanDependencies,
  submission: ResolvedSubmission,
  messages: ClaimedMessages | null,
  submitting?: Submitting,
): Promise<SubmissionPlan> {
  const job = await resolveJob(peer, submission, messages);
  const inputs = await selectInputSet(peer, job);
  if (inputs === 'whole-folder')
    return planJob(peer, await locateSubmission({ ...submission, project: true }), messages, submitting);
  const tasks = await planTasks(peer, inputs, submitting);
  return finishPlan(peer, tasks);
}
