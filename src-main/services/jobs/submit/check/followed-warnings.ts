/**
 * Warns of ignored files that a project's earlier job returned and that the user has changed since. Ignored files are
 * not sent, so the next task would not see the change.
 */
import { type CheckedSubmission, projectOf } from '../../../../../shared/contract/submission.ts';
import { flagsForAll, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { levelOf } from '../../../../core/levels/feature-levels.ts';
import { type LevelView, membersBelow } from '../../../../core/node/level-gate.ts';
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
  levels: LevelView,
): Promise<SubmissionPlan> {
  const project = projectOf(submission);
  if (plan.followed === undefined || project === undefined) return plan;
  const { changed, deleted } = await followedFiles.review(plan.followed);
  const sent = new Set(changed.length === 0 ? [] : filesOfPlan(plan).map(({ path }) => path));
  const unsent = changed.filter((path) => !sent.has(composed(path)));
  const asTyped = (paths: readonly string[]): string[] => paths.map((path) => fromWorkdir(project, path) || '.');
  const warnings: Text[] = [];
  if (unsent.length > 0) {
    // The hint lists each file, because a pattern could also match ignored files that are private.
    const flags = flagsForAll('--input', asTyped(unsent.slice(0, advisedInputsMax)));
    warnings.push(msg('submit.changedNotSent', { names: formatNameList(asTyped(unsent)), flags }));
  }
  const stale = asTyped([...unsent, ...deleted]);
  const olderMachines = membersBelow(levelOf.followedFiles, levels).map(
    (node) => levels.state.levels.versionOf(node)?.name ?? node,
  );
  if (stale.length > 0 && olderMachines.length > 0)
    warnings.push(
      msg('submit.olderWorkersKeep', { machines: formatNameList(olderMachines), names: formatNameList(stale) }),
    );
  return { ...plan, remarks: [...plan.remarks, ...warnings] };
}
