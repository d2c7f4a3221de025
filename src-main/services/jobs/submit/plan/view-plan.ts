/** Decides whether a job may use a view, and plans what its tasks may have there. */
import { join, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { wordsOfTasks } from '../../../common/command-words/task-words.ts';
import { expandPlaceholders } from '../../../common/placeholders.ts';
import type { JobUploads } from '../../../files/inputs/job-uploads.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { findTypedPaths, type TypedPaths } from '../guess/typed-paths.ts';
import { Answers, type AnswerDependencies } from '../questions/answers.ts';
import { folderAnswerFor } from '../questions/folder-answer.ts';
import { rulesOutFolder } from '../questions/folder-question.ts';
import { isStrict } from '../resolve/file-rules.ts';
import { valuesOfItem, type ResolvedJob, type Tasks, type ViewPlan } from './submission-plan.ts';

/** Whether the job's options allow a view. Its program and its machines may still rule one out. */
export function mayUseView(
  { jobUploads }: { readonly jobUploads: Pick<JobUploads, 'contains'> },
  submission: CheckedSubmission,
): boolean {
  const { uses, realHome, each, state, port, answers = [] } = submission;
  if (!isStrict(submission) || rulesOutFolder(submission) || jobUploads.contains(submission.cwd)) return false;
  if (realHome === true || each.type === 'machines') return false;
  // These run for so long that the files will change meanwhile.
  const { isService } = traitsOf({ ...submission, lock: null });
  if (isService || port !== undefined || state !== undefined) return false;
  // A plan that was stored with this answer goes on without a new question.
  const keepsToNamed = answers.some(({ subject, travels }) => subject.type === 'folder' && !travels);
  return uses === undefined && !keepsToNamed;
}

export async function typedPathsOf(
  { submission, template, folder, selecting, messages }: ResolvedJob,
  items: readonly PlannedItem[],
): Promise<TypedPaths> {
  // Other members write the messages of a queue, and must not be able to choose files of this machine.
  const tasks = messages === null ? items.map(valuesOfItem) : [];
  const expanded = (text: string): string[] =>
    tasks.length > 0 && text.includes('{') ? tasks.map((task) => expandPlaceholders(text, task)) : [text];
  const { env = {}, optionalEnv = {} } = submission.surroundings ?? {};
  // The session may have many variables that have nothing to do with the command.
  const used = Object.entries(optionalEnv).filter(([name]) => template.argv.some((word) => word.includes(name)));
  const variables = [...used.map(([, value]) => value), ...Object.values(env)];

  const root = await realFolder(folder.root);
  const cwd = await realFolder(join(root, folder.workdir));
  const options = [...submission.inputs, ...template.outputs.flatMap(expanded)];
  // The options of a project start at its top.
  const fromRoot = (path: string): string => (folder.workdir === '.' ? path : resolve(root, path));
  return findTypedPaths(
    {
      commands: wordsOfTasks(template.argv, tasks),
      values: [...options.map(fromRoot), ...Object.values(template.env).flatMap(expanded), ...variables],
    },
    { cwd, roots: [root, ...(selecting.roots ?? [])] },
  );
}

export async function planView(
  peer: AnswerDependencies,
  { job: { submission, folder, selecting }, spec }: Pick<Tasks, 'job' | 'spec'>,
  typed: TypedPaths,
): Promise<ViewPlan> {
  const { exclude = [], project, setup, eachResult, isFollowed, isAwaited, canAsk } = submission;
  const answers = await Answers.for(peer, submission);
  const hasKeptFolder = answers.all.some(({ subject, travels }) => subject.type === 'folder' && !travels);
  const scope = {
    folder: answers.workdir,
    root: answers.folder,
    typed: [...typed.paths],
    exclude: { base: folder.root, patterns: exclude },
    isOnlyNamed:
      project === undefined && hasKeptFolder && (await folderAnswerFor(answers, submission)).travels === false,
    answers: answers.all,
    keepsIgnored: submission.gitignore === true,
    hasWebhook: submission.webhook !== undefined,
    hasOwnDependencies: (setup ?? submission.with) !== undefined,
    isCurrent: (spec.lock ?? spec.after ?? eachResult) !== undefined,
    cannotAsk: (isFollowed === true || isAwaited === true) && canAsk !== true,
  };
  return { scope, spellings: [folder.root, ...(selecting.roots ?? []), ...typed.spellings] };
}
