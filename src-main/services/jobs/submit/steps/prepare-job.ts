import { probePlacementOutlook, type PlacementOutlook } from '../../views/executable-probe.ts';
import { withEnvironment } from '../check/job-environment.ts';
import { surveyPrograms } from '../check/program-survey.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { taskPlaceholderValues } from '../plan/task-values.ts';
import { chooseInputStorage, type InputStorage } from '../store/input-storage.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/** A plan whose packages are ready, with the decision on how its inputs are stored. */
export interface PreparedJob {
  readonly plan: SubmissionPlan;
  readonly storage: InputStorage;
  /** Which machines can run the job. This is a promise because they are asked while the inputs are being stored. */
  readonly outlook: Promise<PlacementOutlook>;
}

/** The step after planning: finds or downloads the job's programs, and decides whether its inputs are copied. */
export async function prepareJob(
  peer: SubmitDependencies,
  { original, submission, hold, signal }: SubmitRequest,
  planned: SubmissionPlan,
): Promise<PreparedJob> {
  const { download = false, solveAgain: again = false, mayReadInPlace = false } = original;
  const survey = await surveyPrograms(peer, planned);
  const plan = await withEnvironment(peer, planned, survey, { download, again, hold, signal });
  const storage = await chooseInputStorage(peer, plan, { ...submission, mayReadInPlace }, hold);
  const outlook = probePlacementOutlook(peer, plan.spec, taskPlaceholderValues(plan)[0], {
    isUrgent: submission.isFollowed === true && !plan.job.mode.runsInWorkspace,
    missing: survey.missing,
    ownPrograms: submission.surroundings?.ownPrograms,
    hasView: plan.view !== undefined,
  });
  return { plan, storage, outlook };
}
