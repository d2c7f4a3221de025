/** The first step of a submission, which previews and dry runs share. `plan/submission-plan.ts` describes its stages. */
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import { blindMachineAmong, possibleWorkersFor } from '../plan/possible-workers.ts';
import { mayUseView, planView, typedPathsOf } from '../plan/view-plan.ts';
import { needsOnlyNamedFiles, scopeIfUnwatched } from '../questions/folder-question.ts';
import { finishPlan } from '../stages/finish-plan.ts';
import { selectInputSet, type InputSetDependencies } from '../stages/select-input-set.ts';
import type { Submitting } from '../plan/program-planning.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { planTasks, type TasksDependencies } from '../stages/plan-tasks.ts';
import { resolveJob } from '../stages/resolve-job.ts';
import type { ClaimedMessages } from '../select/claimed-messages.ts';
import { locateSubmission } from '../stages/resolve-submission.ts';

export interface SubmissionPlanDependencies extends InputSetDependencies, TasksDependencies, OutlookDependencies {}

/** Without `submitting`, nothing is written or run. Throws a FailureError. */
export async function planJob(
  peer: SubmissionPlanDependencies,
  submission: ResolvedSubmission,
  messages: ClaimedMessages | null,
  submitting?: Submitting,
): Promise<SubmissionPlan> {
  const plan = await planAhead(peer, submission, messages, submitting);
  const hasViews = possibleWorkersFor(peer, plan.spec).some(({ attributes }) => attributes.hasView === true);
  if (!hasViews || !plan.job.rules.mapsPaths || !mayUseView(peer, plan.job.submission)) return plan;
  const typed = await typedPathsOf(plan.job, plan.items);
  if (needsOnlyNamedFiles(submission) && !typed.leavesFolder) return plan;
  return { ...plan, view: await planView(peer, plan, typed) };
}

async function planAhead(
  peer: SubmissionPlanDependencies,
  submission: ResolvedSubmission,
  messages: ClaimedMessages | null,
  submitting?: Submitting,
): Promise<SubmissionPlan> {
  const planAsProject = async (): Promise<SubmissionPlan> =>
    planAhead(peer, await locateSubmission({ ...submission, project: true }), messages, submitting);
  const job = await resolveJob(peer, submission, messages);
  const inputs = await selectInputSet(peer, job);
  if (inputs === 'whole-folder') return planAsProject();
  const tasks = await planTasks(peer, inputs, submitting);
  const plan = await finishPlan(peer, tasks);
  if (plan.evidence.partialFolders === undefined) return plan;

  const scope = await scopeIfUnwatched(peer, job.submission, {
    blindMachine: blindMachineAmong(possibleWorkersFor(peer, plan.spec)),
    sendsFiles: filesOfPlan(plan).length > 0,
  });
  if (scope === 'folder') return planAsProject();
  return scope === 'named' ? { ...plan, evidence: { ...plan.evidence, mayRunUnwatched: true } } : plan;
}
