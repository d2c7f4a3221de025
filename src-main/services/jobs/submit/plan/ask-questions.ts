/** Applies the questions of `../questions` to a job's inputs. Each function throws an OpenQuestionError if an answer is missing. */
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { filesOfPlan, namedFilesOf } from './planned-files.ts';
import { valuesOfItem, type InputSet, type ResolvedJob } from './submission-plan.ts';
import type { AnswerDependencies } from '../questions/answers.ts';
import { scopeOf, type FolderQuestionDependencies, type Scope } from '../questions/folder-question.ts';
import { stayingSecrets } from '../questions/secret-question.ts';
import type { RequestedInputs } from './requested-inputs.ts';

export const scopeOfJob = (
  peer: FolderQuestionDependencies,
  { submission, template, messages, mayUseViews }: ResolvedJob,
  requested: RequestedInputs,
): Promise<Scope> =>
  scopeOf(peer, submission, {
    argv: template.argv,
    // Other members write the messages of a queue, and must not be able to choose files of this machine.
    tasks: messages === null ? requested.items.map(valuesOfItem) : [],
    paths: () => filesOfPlan(requested).map(({ path }) => path),
    folders: requested.namedFolders,
    mayUseViews,
  });

/** Takes out the secrets that stay here, and the tasks that they would get. */
export async function leaveOutSecrets(peer: AnswerDependencies, inputs: InputSet): Promise<InputSet> {
  const { job, shared, workspace } = inputs;
  const namedPaths = new Set(namedFilesOf(inputs).map(({ path }) => path));
  const taskFiles = new Set(inputs.items.flatMap(({ file, sentAs }) => sentAs ?? file?.path ?? []));
  const onDemand = job.isOnDemand === true ? { taskFiles } : undefined;
  const { paths, remarks } = await stayingSecrets(peer, job.submission, filesOfPlan(inputs), namedPaths, onDemand);
  if (paths.size === 0) return inputs;
  const stays = (entry: SelectedEntry | null): boolean => entry?.type === 'file' && paths.has(entry.absolute);
  const items = inputs.items
    .filter(({ file }) => !stays(file))
    .map((item) => (item.namedFiles ? { ...item, namedFiles: item.namedFiles.filter((file) => !stays(file)) } : item));
  if (items.length === 0 && inputs.items.length > 0)
    throw usageError(msg('question.onlySecrets'), msg('submit.giveFullName'));
  const unsent = workspace?.unsent && [...shared.filter(stays).map(({ path }) => path), ...workspace.unsent];
  return {
    ...inputs,
    shared: shared.filter((entry) => !stays(entry)),
    items,
    workspace: workspace && { ...workspace, ...(unsent && { unsent }) },
    remarks: [...inputs.remarks, ...remarks],
  };
}
