import { levelViewOf } from '../../../common/feature-level-view.ts';
import { probePlacementOutlook, type PlacementOutlook } from '../../views/executable-probe.ts';
import { withEnvironment } from '../check/job-environment.ts';
import { surveyPrograms } from '../check/program-survey.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { taskPlaceholderValues } from '../plan/task-values.ts';
import { onVerifyingMachines } from '../plan/verification.ts';
import { chooseInputStorage, type InputStorage } from '../store/input-storage.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/** A plan with its programs and a place for its inputs. */
export interface PreparedJob {
  readonly plan: SubmissionPlan;
  readonly storage: InputStorage;
  /** Which machines can run it. They are asked while the inputs are stored. */
  readonly outlook: Promise<PlacementOutlook>;
}

/** Finds or downloads the job's programs, and decides whether its inputs are copied. */
export async function prepareJob(
  peer: SubmitDependencies,
  { asked, submission, hold, signal }: SubmitRequest,
  planned: SubmissionPlan,
): Promise<PreparedJob> {
  const { download = false, solveAgain: again = false, mayReadInPlace = false, verify, project } = asked;
  const survey = await surveyPrograms(peer, planned, submission);
  const equipped = await withEnvironment(peer, planned, survey, { download, again, hold, signal });
  const plan = verify === true ? await onVerifyingMachines(peer, equipped, survey.missing) : equipped;
  const storage = await chooseInputStorage(
    peer,
    plan,
    { ...submission, mayReadInPlace },
    { hold, levels: levelViewOf(peer) },
  );
  const outlook = probePlacementOutlook(peer, plan.spec, taskPlaceholderValues(plan)[0], {
    isUrgent: plan.isFollowed && project === undefined,
    missing: survey.missing,
  });
  return { plan, storage, outlook };
}
