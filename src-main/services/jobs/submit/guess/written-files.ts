/**
 * Guesses from a command which files it appends to and which folders it writes into. Its tasks need these in order to
 * write on a worker as the command would locally.
 */
import { posix } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type CheckedSubmission, projectOf } from '../../../../../shared/contract/submission.ts';
import type { StagedFolder } from '../../../../../shared/domain/task.ts';
import {
  expandPlaceholders,
  placeholdersIn,
  replaceBraces,
  type PlaceholderValues,
} from '../../../common/placeholders.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { expandWords, tokenizeWithTargets } from './command-tokenizer.ts';
import { normalizePath, writtenPathsOf, type WrittenPaths } from './written-paths.ts';
import { AppendTargets } from './append-targets.ts';
import { CommandPathResolver } from './command-path-resolver.ts';
import type { InputOptions } from '../select/input-files.ts';
import { OutputFolders } from './output-folders.ts';
import { withScriptFiles } from './script-words.ts';

/** The event loop gets a turn after this many tasks. */
const tasksPerTurn = 256;

interface WriteTargets {
  /** The files that are appended to. */
  readonly files: readonly SelectedFile[];
  readonly folders: readonly StagedFolder[];
}

export interface WrittenFiles {
  readonly shared: WriteTargets;
  /** The targets whose paths contain placeholders, in task order. */
  readonly perTask: readonly WriteTargets[];
  readonly appended: Pick<AppendTargets, 'record' | 'remarks'>;
}

interface Job extends Pick<CheckedSubmission, 'env' | 'namedFiles' | 'project'> {
  readonly argv: readonly string[];
  readonly outputs: readonly string[];
  /** Empty if the tasks are too many to list, or their values come from other members. */
  readonly tasks: readonly PlaceholderValues[];
  readonly taskCount: number;
}

/** Throws a FailureError for an unreadable ignore file. */
export async function findWrittenFiles(job: Job, options: InputOptions): Promise<WrittenFiles> {
  const { argv, outputs, env, tasks, namedFiles = false } = job;
  const project = projectOf(job);
  const appended = new AppendTargets(options);
  const folders = new OutputFolders(options);
  const inProject = (path: string): string =>
    project === undefined || /^([/~]|\w:)/.test(path) ? path : posix.join(project.workdir, path);
  const commandWords = tokenizeWithTargets(argv);
  const words = await withScriptFiles(commandWords, inProject, new CommandPathResolver(options, []));
  const projectPaths = mapPaths(writtenPathsOf(words, env), (paths) => paths.map(inProject));
  const paths = {
    ...projectPaths,
    destinations: [...projectPaths.destinations, ...outputs.map((output) => `${normalizePath(output)}/`)],
  };
  const targetsOf = async (written: WrittenPaths, count: number, ownFile?: string): Promise<WriteTargets> => ({
    files: await appended.add(written, namedFiles ? count : 0),
    folders: namedFiles || project !== undefined ? await folders.of(written, ownFile) : [],
  });

  const varies = (path: string): boolean => placeholdersIn([path]).length > 0;
  const differsByTask = (path: string): boolean => tasks.length > 0 && varies(path) && !path.includes('*');
  const sharedAppends = paths.appended
    .filter((path) => !differsByTask(path))
    .map((path) => replaceBraces(path, () => '*'));
  const shared = await targetsOf({ ...paths, appended: sharedAppends }, job.taskCount);

  const varying = {
    ...paths,
    appended: paths.appended.filter(differsByTask),
    destinations: paths.destinations.filter(varies),
  };
  const hasScripts = words.some(({ role }) => role === 'script');
  const perTask: WriteTargets[] = [];
  for (const task of varying.destinations.length === 0 ? [] : tasks) {
    const written = hasScripts
      ? writtenPathsOf(expandWords(words, task), env)
      : mapPaths(varying, (list) => list.map((path) => posix.normalize(expandPlaceholders(path, task))));
    const found = await targetsOf(written, 1, task.file);
    perTask.push({
      files: found.files.filter(({ path }) => path !== task.file),
      folders: found.folders.filter((folder) => !shared.folders.includes(folder)),
    });
    if (perTask.length % tasksPerTurn === 0) await setImmediate();
  }
  return { shared, perTask, appended };
}

const mapPaths = (paths: WrittenPaths, change: (list: readonly string[]) => readonly string[]): WrittenPaths => ({
  appended: change(paths.appended),
  initialised: change(paths.initialised),
  replaced: change(paths.replaced),
  destinations: change(paths.destinations),
  read: change(paths.read),
  created: change(paths.created),
});
