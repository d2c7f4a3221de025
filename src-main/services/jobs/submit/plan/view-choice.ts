/** Decides from a job's options and machines whether its tasks run in a view, which fetches the files that they open. */
import type { Answer } from '../../../../../shared/contract/questions.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { JobUploads } from '../../../files/inputs/job-uploads.ts';
import { needsOnlyNamedFiles, rulesOutFolder } from '../questions/folder-question.ts';
import { infersInputs } from '../resolve/file-rules.ts';
import type { PossibleWorker } from './possible-workers.ts';

export interface ViewChoice {
  /** Whether every machine that may run the job has a view. */
  readonly allWorkersHaveView: boolean;
  /** The job is planned for views alone. If false, that is the fallback for a job that cannot be planned for every machine. */
  readonly isRequired: boolean;
  /** Whether the user is asked which files travel, so that the machines without a view can take part. */
  readonly mayAskUser: boolean;
  /** The program reads only the files that the command names, so a view would have nothing to fetch. */
  readonly readsOnlyNamedFiles: boolean;
}

/** Null if the job uses no view. */
export function viewChoiceFor(
  { jobUploads }: { readonly jobUploads: Pick<JobUploads, 'contains'> },
  submission: CheckedSubmission,
  workers: readonly PossibleWorker[],
): ViewChoice | null {
  if (!workers.some(hasView) || !allowsView(submission) || jobUploads.contains(submission.cwd)) return null;
  const allWorkersHaveView = workers.every(hasView);
  // In a project, the files that a command names are not sent for that reason.
  const readsOnlyNamedFiles = !submission.project && needsOnlyNamedFiles(submission);
  return {
    allWorkersHaveView,
    isRequired: allWorkersHaveView && !readsOnlyNamedFiles && !keepsWholeFolder(submission),
    // Nobody is there when a stored plan runs.
    mayAskUser: !allWorkersHaveView && submission.canAsk === true && submission.answers === undefined,
    readsOnlyNamedFiles,
  };
}

export const hasView = ({ attributes }: PossibleWorker): boolean => attributes.hasView === true;

/**
 * Whether the submission has a stored answer that its folder travels. A schedule or workflow that was stored with this answer may rely on
 * the project's defaults, or on a wide folder's files.
 */
export const keepsWholeFolder = (submission: CheckedSubmission): boolean =>
  storedAnswerOf(submission)?.travels === true;

const storedAnswerOf = ({ answers }: CheckedSubmission): Answer | undefined =>
  answers?.findLast(({ subject }) => subject.type === 'folder');

function allowsView(submission: CheckedSubmission): boolean {
  const { uses, realHome, each, state, port } = submission;
  if (!infersInputs(submission) || rulesOutFolder(submission) || uses !== undefined) return false;
  if (realHome === true || each.type === 'machines') return false;
  // These run for so long that the files will change meanwhile.
  if (traitsOf({ ...submission, lock: null }).isService || port !== undefined || state !== undefined) return false;
  const answer = storedAnswerOf(submission);
  // A plan that was stored with "only the named files" goes on without a new question. Release 0.9 named no program.
  return answer?.travels !== false || ('program' in answer.subject && answer.workers !== 'all');
}
