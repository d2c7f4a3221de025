/**
 * Warns of ignored files that a project's earlier job returned and that the user has changed since. Ignored files are
 * not sent, so the next task would not see the change.
 */
import { type CheckedSubmission, projectOf } from '../../../../../shared/contract/submission.ts';
import { flagsForAll, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { FollowedFiles } from '../../../files/projects/followed-files.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { fromWorkdir } from '../select/project-files.ts';
import { composed } from '../../../../os/composed-names.ts';

const advisedInputsMax = 10;

export async function withFollowedWarnings(
  plan: SubmissionPlan,
  submission: CheckedSubmission,
  followedFiles: FollowedFiles,
): Promise<SubmissionPlan> {
  const project = projectOf(submission);
  if (plan.followed === undefined || project === undefined) return plan;
  const { changed } = await followedFiles.review(plan.followed);
  const sent = new Set(changed.length === 0 ? [] : filesOfPlan(plan).map(({ path }) => path));
  const unsent = changed.filter((path) => !sent.has(composed(path)));
  if (unsent.length === 0) return plan;

  const names = unsent.map((path) => fromWorkdir(project, path) || '.');
  // The hint lists each file, because a pattern could also match ignored files that are private.
  const flags = flagsForAll('--input', names.slice(0, advisedInputsMax));
  const warning = msg('submit.changedNotSent', { names: formatNameList(names), flags });
  return { ...plan, remarks: [...plan.remarks, warning] };
}
