/**
 * Guesses from a command which files it appends to and which folders it writes into. Its tasks need these in order to
 * write on a worker as the command would locally.
 */
import { posix } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { StagedFolder } from '../../../../../shared/domain/task.ts';
import {
  expandPlaceholders,
  placeholdersIn,
  replaceBraces,
  type PlaceholderValues,
} from '../../../common/placeholders.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { expandWords, tokenizeWithTargets } from '../../../common/command-words/command-tokenizer.ts';
import { readCommand, type CommandPaths } from './read-command.ts';
import { normalizePath } from '../../../common/command-words/shell-state.ts';
import { pathInRoots } from '../resolve/job-folder.ts';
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

interface Job {
  readonly env: Readonly<Record<string, string>>;
  /** The folder in which the command runs. */
  readonly workdir?: string;
  /** Whether the tasks get the folders that they write into. */
  readonly sendsFolders?: boolean;
  /** Whether they get a file that they append to even if git ignores it. */
  readonly sendsOwnResults?: boolean;
  /** A view finds the files of a task, and sees what it appends, so its scripts need not be read. */
  readonly skipsScripts: boolean;
  readonly argv: readonly string[];
  readonly outputs: readonly string[];
  /** Empty if the tasks are too many to list, or their values come from other members. */
  readonly tasks: readonly PlaceholderValues[];
  /** How many tasks get the files that they append to; 0 to send none. */
  readonly taskCount: number;
}

/** Throws a FailureError for an unreadable ignore file. */
export async function findWrittenFiles(job: Job, options: InputOptions): Promise<WrittenFiles> {
  const { argv, outputs, env, tasks, workdir = '.', sendsFolders = false, sendsOwnResults = false } = job;
  const appended = new AppendTargets(options, sendsOwnResults);
  const folders = new OutputFolders(options);
  const inTaskFolder = (path: string): string => {
    const inside = pathInRoots(options.roots ?? [], path);
    // A slash at the end marks a folder.
    return inside === null ? path : inside + (path.endsWith('/') ? '/' : '');
  };
  const inProject = (path: string): string =>
    workdir === '.' || /^([/~]|\w:)/.test(path) ? inTaskFolder(path) : posix.join(workdir, path);
  const commandWords = tokenizeWithTargets(argv);
  const words =
    job.skipsScripts === true
      ? commandWords
      : await withScriptFiles(commandWords, inProject, new CommandPathResolver(options, []));
  const projectPaths = mapPaths(readCommand(words, env), (paths) => paths.map(inProject));
  const paths = {
    ...projectPaths,
    destinations: [...projectPaths.destinations, ...outputs.map((output) => `${normalizePath(output)}/`)],
  };
  const targetsOf = async (written: CommandPaths, count: number, ownFile?: string): Promise<WriteTargets> => ({
    files: await appended.add(written, job.taskCount === 0 ? 0 : count),
    folders: sendsFolders ? await folders.of(written, ownFile) : [],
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
      ? readCommand(expandWords(words, task), env)
      : mapPaths(varying, (list) => list.map((path) => inTaskFolder(posix.normalize(expandPlaceholders(path, task)))));
    const found = await targetsOf(written, 1, task.file);
    perTask.push({
      files: found.files.filter(({ path }) => path !== task.file),
      folders: found.folders.filter((folder) => !shared.folders.includes(folder)),
    });
    if (perTask.length % tasksPerTurn === 0) await setImmediate();
  }
  return { shared, perTask, appended };
}

const mapPaths = (paths: CommandPaths, change: (list: readonly string[]) => readonly string[]): CommandPaths => ({
  appended: change(paths.appended),
  initialised: change(paths.initialised),
  replaced: change(paths.replaced),
  destinations: change(paths.destinations),
  read: change(paths.read),
  created: change(paths.created),
});
