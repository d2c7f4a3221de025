/** Applies the questions of `../questions` to a plan. Each function throws an OpenQuestionError if an answer is missing. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { filesOfPlan, withFiles } from '../plan/planned-files.ts';
import { valuesOfItem, type SubmissionPlan } from '../plan/submission-plan.ts';
import type { AnswerDependencies } from '../questions/answers.ts';
import { scopeOf, type FolderQuestionDependencies, type Scope } from '../questions/folder-question.ts';
import { stayingSecrets } from '../questions/secret-question.ts';

/** `plan` has the named files. */
export const scopeOfPlan = (
  peer: FolderQuestionDependencies,
  submission: CheckedSubmission,
  plan: SubmissionPlan,
): Promise<Scope> =>
  scopeOf(peer, submission, {
    // Other members write the messages of a queue, and must not be able to choose files of this machine.
    tasks: submission.each.type === 'messages' ? [] : plan.items.map(valuesOfItem),
    paths: () => filesOfPlan(plan).map(({ path }) => path),
  });

/** Takes out the secrets that stay here, and the tasks that they would get. */
export async function withoutSecrets(
  peer: AnswerDependencies,
  submission: CheckedSubmission,
  plan: SubmissionPlan,
): Promise<SubmissionPlan> {
  const { paths, remarks } = await stayingSecrets(peer, submission, filesOfPlan(plan), plan.namedPaths);
  if (paths.size === 0) return plan;
  const stays = (entry: SelectedEntry | null): boolean => entry?.type === 'file' && paths.has(entry.absolute);
  const items = plan.items
    .filter(({ file }) => !stays(file))
    .map((item) => (item.namedFiles ? { ...item, namedFiles: item.namedFiles.filter((file) => !stays(file)) } : item));
  if (items.length === 0 && plan.items.length > 0)
    throw usageError(msg('question.onlySecrets'), msg('submit.giveFullName'));
  const unsent = plan.unsent && [...plan.shared.filter(stays).map(({ path }) => path), ...plan.unsent];
  return withFiles(
    { ...plan, ...(unsent && { unsent }), remarks: [...plan.remarks, ...remarks] },
    { shared: plan.shared.filter((entry) => !stays(entry)), items },
  );
}
