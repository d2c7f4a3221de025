/** Plans what a job's tasks may have in a view. */
import { delimiter, join, resolve } from 'node:path';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { requirementsMax } from '../../../../../shared/domain/job-requirements.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { composed } from '../../../../os/composed-names.ts';
import { wordsOfTasks } from '../../../common/command-words/task-words.ts';
import { expandPlaceholders } from '../../../common/placeholders.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { topAmong } from '../../../files/paths/relative-paths.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { activationOf } from '../../variables/activated-environment.ts';
import { findTypedPaths, type TypedPaths } from '../guess/typed-paths.ts';
import { Answers, type AnswerDependencies } from '../questions/answers.ts';
import { folderAnswerFor, sendsOnlyNamed } from '../questions/folder-answer.ts';
import { pathInRoots } from '../resolve/job-folder.ts';
import type { PossibleWorker } from './possible-workers.ts';
import {
  valuesOfItem,
  type ResolvedJob,
  type SharedInput,
  type SubmissionPlan,
  type Tasks,
  type ViewPlan,
} from './submission-plan.ts';
import { isSearchPath } from '../questions/variable-question.ts';
import { hasView } from './view-choice.ts';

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
  // Programs read a search path such as `PYTHONPATH` without naming it.
  const searched = Object.entries({ ...optionalEnv, ...env }).flatMap(([name, value]) =>
    isSearchPath(name) ? value.split(delimiter) : [],
  );
  const variables = [
    ...used.map(([, value]) => value),
    ...searched,
    ...Object.values({ ...env, ...activationOf(submission) }),
  ];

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
  { job: { submission, folder, selecting }, spec, workspace }: Pick<Tasks, 'job' | 'spec' | 'workspace'>,
  typed: TypedPaths,
): Promise<ViewPlan> {
  const { exclude = [], project, setup, eachResult, isFollowed, isAwaited, canAsk } = submission;
  const answers = await Answers.for(peer, submission);
  const hasKeptFolder = answers.all.some(({ subject, travels }) => subject.type === 'folder' && !travels);
  // Naming a secret does not take back the answer that it stays.
  const keptSecrets = new Set(
    answers.all.flatMap(({ subject, travels }) =>
      subject.type === 'secret' && !travels ? resolve(answers.folder, subject.path) : [],
    ),
  );
  // `cmake --build build` means the worker's own folder, if that stays on each side.
  const keptTops = new Map(workspace?.kept?.map((path) => [path, true]));
  const root = await realFolder(folder.root);
  const isKept = (path: string): boolean =>
    keptSecrets.has(path) || topAmong(keptTops, pathInRoots([root, folder.root], path) ?? '') !== undefined;
  const scope = {
    folder: answers.workdir,
    root: answers.folder,
    typed: typed.paths.filter((path) => !isKept(path)),
    exclude: { base: folder.root, patterns: exclude },
    isOnlyNamed: project === undefined && hasKeptFolder && sendsOnlyNamed(await folderAnswerFor(answers, submission)),
    answers: answers.all,
    keepsIgnored: submission.gitignore === true,
    hasWebhook: submission.webhook !== undefined,
    hasOwnDependencies: (setup ?? submission.with) !== undefined,
    isCurrent: (spec.lock ?? spec.after ?? eachResult) !== undefined,
    cannotAsk: (isFollowed === true || isAwaited === true) && canAsk !== true,
  };
  return { scope, spellings: [folder.root, ...(selecting.roots ?? []), ...typed.spellings] };
}

/**
 * For a project that travels because of an answer: a machine with a view gets ahead only what it would get without that answer, and the
 * ignore files. With a set-up it gets the folders and links too, or a folder in which that creates a file would count as installed.
 */
export async function withProjectOnDemand(view: ViewPlan, { job, spec, shared }: SubmissionPlan): Promise<ViewPlan> {
  const root = await realFolder(job.folder.root);
  const typedPaths = view.scope.typed.flatMap((path) => pathInRoots([root, job.folder.root], path) ?? []);
  const typed = new Map(typedPaths.map((path) => [composed(path), true]));
  const isAhead = (entry: SharedInput): boolean =>
    entry.reason !== 'folder' ||
    (spec.setup !== undefined && entry.type !== 'file') ||
    // The disk has another version of such a file, or none.
    (entry.type === 'file' && (entry.stored ?? entry.content) !== undefined) ||
    /(^|\/)\.(git|skein)ignore$/.test(entry.path) ||
    topAmong(typed, entry.path) !== undefined;
  // The tasks' own files are typed too, but each task gets only its own.
  const ahead = shared.filter((entry) => entry.reason !== 'task-file' && isAhead(entry)).map(({ path }) => path);
  return { ...view, ahead, scope: { ...view.scope, isProjectAnswered: true } };
}

/** Whether a machine with a view has another system or processor, so that it gets no installed dependencies. */
export const hasOtherSystem = (workers: readonly PossibleWorker[]): boolean =>
  workers
    .filter(hasView)
    .some(({ attributes }) => attributes.os !== process.platform || attributes.arch !== process.arch);

/** A program that gets only the named files may miss others without failing. In a view it cannot, so those machines come first. */
export function preferringViews(plan: SubmissionPlan, workers: readonly PossibleWorker[]): SubmissionPlan {
  const { view, scope, job, spec } = plan;
  const isOnlyNamed = view !== undefined && (scope === 'named' || view.scope.isOnlyNamed === true);
  const mayMissFiles = isOnlyNamed && !job.mode.sendsFolder && !workers.every(hasView);
  if (!mayMissFiles || spec.needsView === true || spec.prefer !== undefined) return plan;
  const prefer = workers.filter(hasView).map(({ node }) => node);
  return { ...plan, spec: { ...spec, prefer: prefer.slice(0, requirementsMax) } };
}

/** Restricts a job to the machines that have a view, and says which of `workers` that leaves out. */
export function onlyInViews(plan: SubmissionPlan, workers: readonly PossibleWorker[]): SubmissionPlan {
  const leftOut = workers.filter((worker) => !hasView(worker)).map(({ name }) => name);
  const { workspace } = plan;
  return {
    ...plan,
    spec: { ...plan.spec, needsView: true },
    // What is not sent ahead still comes on demand, apart from dependencies that were installed for another system.
    workspace: workspace && { ...workspace, unsent: undefined, ...(!hasOtherSystem(workers) && { dependencies: [] }) },
    remarks: [
      ...(leftOut.length === 0 ? [] : [msg('submit.leftOutWithoutView', { names: formatNameList(leftOut) })]),
      ...plan.remarks,
    ],
  };
}
