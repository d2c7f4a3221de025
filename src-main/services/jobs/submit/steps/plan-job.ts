/** The first step of a submission, which previews and dry runs share. `plan/submission-plan.ts` describes its stages. */
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';
import { withCopies, type CopyPlanDependencies } from '../plan/copy-plan.ts';
import { environmentWorkers, onlyWithEnvironment } from '../plan/environment-workers.ts';
import { possibleWorkersFor, type PossibleWorker } from '../plan/possible-workers.ts';
import { keepsWholeFolder, viewChoiceFor, type ViewChoice } from '../plan/view-choice.ts';
import { onlyInViews, planView, preferringViews, typedPathsOf, withProjectOnDemand } from '../plan/view-plan.ts';
import { finishPlan } from '../stages/finish-plan.ts';
import { selectInputSet, type InputSetDependencies } from '../stages/select-input-set.ts';
import type { Submitting } from '../plan/program-planning.ts';
import type { ResolvedJob, SubmissionPlan } from '../plan/submission-plan.ts';
import { planTasks, type TasksDependencies } from '../stages/plan-tasks.ts';
import { resolveJob } from '../stages/resolve-job.ts';
import type { ClaimedMessages } from '../select/claimed-messages.ts';
import { locateSubmission } from '../stages/resolve-submission.ts';

export interface SubmissionPlanDependencies
  extends
    InputSetDependencies,
    TasksDependencies,
    OutlookDependencies,
    Omit<CopyPlanDependencies, 'store' | 'answers'> {
  readonly answers: InputSetDependencies['answers'] & CopyPlanDependencies['answers'];
}

/** Without `submitting`, nothing is written or run. Throws a FailureError. */
export async function planJob(
  peer: SubmissionPlanDependencies,
  submission: ResolvedSubmission,
  messages: ClaimedMessages | null,
  submitting?: Submitting,
): Promise<SubmissionPlan> {
  const job = await resolveJob(peer, submission, messages);
  const workers = possibleWorkersFor(peer, job.requestedSpec);
  const plan = await planForWorkers(peer, job, workers, submitting);
  // Tasks on this machine need no copies.
  return workers.every(({ node }) => node === peer.self) ? plan : withCopies(peer, plan);
}

/** Chooses among three plans: without views (`runStages`), for workers with and without one, and for views alone (`planOnDemand`). */
async function planForWorkers(
  peer: SubmissionPlanDependencies,
  job: ResolvedJob,
  workers: readonly PossibleWorker[],
  submitting: Submitting | undefined,
): Promise<SubmissionPlan> {
  const choice = job.rules.mapsPaths ? viewChoiceFor(peer, job.submission, workers) : null;
  const environment = environmentWorkers(job.submission, workers, { self: peer.self, mayUseViews: choice !== null });
  if (environment !== null) {
    const planned = environment.isFetched
      ? planOnDemand(peer, job, environment.able, submitting)
      : runStages(peer, job, submitting);
    return onlyWithEnvironment(await planned, environment, workers);
  }
  if (choice === null) return runStages(peer, job, submitting);
  const forAll = choice.isRequired ? null : await planForEveryMachine(peer, job, choice, submitting);
  return forAll === null ? planOnDemand(peer, job, workers, submitting) : preferringViews(forAll, workers);
}

/** Plans for workers with and without a view. Returns null if only those with one can give the right result. */
async function planForEveryMachine(
  peer: SubmissionPlanDependencies,
  job: ResolvedJob,
  { mayAskUser, readsOnlyNamedFiles, allWorkersHaveView }: ViewChoice,
  submitting: Submitting | undefined,
): Promise<SubmissionPlan | null> {
  const mustSendFolder = keepsWholeFolder(job.submission);
  // This comes before any question, whose answer would make no difference.
  if (!mustSendFolder && (await typedPathsOf(job, [])).leavesFolder) return null;
  const plan = await runStages(peer, { ...job, mayUseViews: true }, submitting).catch((error: unknown) => {
    const code = error instanceof FailureError ? error.failure.code : undefined;
    if (code === 'bad-input' || (code === 'needs-answer' && !mayAskUser)) return null;
    throw error;
  });
  // `runStages` may itself have changed to a plan for views alone.
  if (plan === null || plan.job.isOnDemand === true) return plan;
  const typed = await typedPathsOf(plan.job, plan.items);
  if (!mustSendFolder && (typed.leavesFolder || (allWorkersHaveView && plan.job.mode.sendsFolder))) return null;
  if (readsOnlyNamedFiles && !typed.leavesFolder) return plan;
  const view = await planView(peer, plan, typed);
  const isProjectByAnswer = job.mode.sendsFolder
    ? job.submission.isProjectAnswered === true
    : plan.job.mode.sendsFolder;
  return { ...plan, view: isProjectByAnswer && !mustSendFolder ? await withProjectOnDemand(view, plan) : view };
}

/** Plans for workers with a view alone. A file that is not sent ahead is fetched when the task opens it, within `view.scope`. */
async function planOnDemand(
  peer: SubmissionPlanDependencies,
  job: ResolvedJob,
  workers: readonly PossibleWorker[],
  submitting: Submitting | undefined,
): Promise<SubmissionPlan> {
  const plan = await runStages(peer, { ...job, isOnDemand: true }, submitting);
  const view = await planView(peer, plan, await typedPathsOf(plan.job, plan.items));
  const isProjectByAnswer = job.submission.isProjectAnswered === true && !keepsWholeFolder(job.submission);
  const narrowed = isProjectByAnswer && job.mode.sendsFolder ? await withProjectOnDemand(view, plan) : view;
  return onlyInViews({ ...plan, view: narrowed }, workers);
}

/** Starts again if selecting the inputs shows that the job must run in views, or as a project. */
async function runStages(
  peer: SubmissionPlanDependencies,
  job: ResolvedJob,
  submitting: Submitting | undefined,
): Promise<SubmissionPlan> {
  const inputs = await selectInputSet(peer, job);
  if (inputs === 'on-demand') return planOnDemand(peer, job, possibleWorkersFor(peer, job.requestedSpec), submitting);
  if (inputs !== 'project') return finishPlan(peer, await planTasks(peer, inputs, submitting));
  const project = await locateSubmission({ ...job.asked, project: true });
  return runStages(peer, await resolveJob(peer, project, job.messages), submitting);
}
