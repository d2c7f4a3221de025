/**
 * Finds the root and the files of a project, which is a folder that is sent as a whole, and converts paths between that
 * root and the subfolder in which the command runs (`workdir`).
 */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve, extname, posix } from 'node:path';
import { type CheckedSubmission, type Project, projectOf } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import type { IgnorePatterns } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import { lossyName, toFsPath } from '../../../../os/fs-path.ts';
import { inProject } from '../../../../os/project-paths.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { asIgnorePattern } from '../../../files/inputs/exclusions.ts';
import { type SelectedEntry, toEntries } from '../../../files/inputs/folder-walk.ts';
import { readGitRules } from '../../../files/inputs/git-rules.ts';
import { isTracked, patternsOutside } from '../../../files/inputs/ignore-rules.ts';
import { containsPrivateKey, looksSecret } from '../../../files/inputs/secret-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { tooManyFiles } from '../../../files/workspaces/tree-index.ts';
import { isSystemFile } from '../../../../../shared/domain/system-files.ts';
import type { ProjectIndexes } from '../../../files/projects/project-indexes.ts';

/** The repository that contains `cwd`, or else that folder. Throws `bad-input` if that would send a whole home folder. */
export async function findProjectRoot(cwd: string): Promise<string> {
  await refuseHome(cwd);
  for (let folder = cwd; !(await containsHome(folder)); folder = dirname(folder))
    if (existsSync(join(folder, '.git'))) return folder;
  return cwd;
}

async function refuseHome(folder: string): Promise<void> {
  if (await containsHome(folder))
    throw usageError(msg('submit.notAProject', { folder }), msg('submit.changeToProject'));
}

/** Whether a folder is the user's home, lies above it, or is the top of a disk. */
export async function containsHome(path: string): Promise<boolean> {
  const folder = await realFolder(path);
  const home = await realFolder(homedir());
  return folder === home || folder === dirname(folder) || pathWithin(folder, home) !== null;
}

export interface ProjectFiles {
  /** The files, links and folders to send. */
  readonly entries: readonly SelectedEntry[];
  /** The ignore patterns that a worker cannot read from the files that are sent. */
  readonly ignore: IgnorePatterns;
  /** The topmost paths that the ignore rules leave out. */
  readonly ignored: readonly string[];
  readonly isInProject: (path: string) => boolean;
  /** The files that are left out because they look like secrets. */
  readonly secrets: readonly string[];
  /** The files such as `.DS_Store` that are left out because git does not track them. */
  readonly systemFiles: readonly string[];
  readonly warnings: readonly Text[];
}

/** Selects the files of a project by git's ignore rules. Throws a FailureError. */
export async function selectProjectFiles(
  { projectIndexes, runTool }: { readonly projectIndexes: ProjectIndexes; readonly runTool: RunTool },
  submission: Pick<CheckedSubmission, 'cwd' | 'exclude' | 'project'>,
): Promise<ProjectFiles> {
  const isFiltered = projectOf(submission)?.isFiltered === true;
  const { cwd } = submission;
  // Python's bytecode is ignored, or every task would return its own version of it.
  const exclude = [...(isFiltered ? ['__pycache__/'] : []), ...(submission.exclude ?? [])];
  // Without a repository, the ignore files alone decide.
  const git = existsSync(join(cwd, '.git')) ? await readGitRules(runTool, [resolve(cwd)]) : undefined;
  const outer = {
    exclude: exclude.map((pattern) => asIgnorePattern(pattern, cwd)),
    git: patternsOutside(resolve(cwd), git),
  };
  const { found, ignored } = await projectIndexes.scan(resolve(cwd), { ignore: outer, git });
  if (found.size > tasksPerJobMax) throw tooManyFiles();
  const nested = [...ignored.keys()]
    .flatMap((path) => /^(.+)\/\.git$/.exec(path)?.[1] ?? [])
    .map((path) => ({ path, git: patternsOutside(join(cwd, path), git) }));
  const ignore = nested.length === 0 ? outer : { ...outer, nested };

  const repository = git?.repositories.get(resolve(cwd));
  const candidates: SelectedEntry[] = [];
  const systemFiles: string[] = [];
  for (const entry of await toEntries(cwd, found)) {
    const isUntrackedSystemFile =
      entry.type === 'file' && isSystemFile(entry.path) && !isTracked(repository?.tracked, entry.path);
    if (isUntrackedSystemFile) systemFiles.push(entry.path);
    else candidates.push(entry);
  }

  const secrets = isFiltered ? await findSecrets(candidates) : new Set<SelectedEntry>();
  return {
    entries: candidates.filter((entry) => !secrets.has(entry)),
    ignore,
    ignored: [...ignored.keys()],
    isInProject: (path) => found.has(path),
    secrets: [...secrets].map(({ path }) => path),
    systemFiles,
    warnings: git?.warnings ?? [],
  };
}

async function findSecrets(entries: readonly SelectedEntry[]): Promise<ReadonlySet<SelectedEntry>> {
  const secrets = new Set<SelectedEntry>();
  for (const entry of entries) {
    if (entry.type !== 'file') continue;
    // Only files without an extension are read: keys often have none, and reading all files would take long.
    const isSecret = looksSecret(entry) || (extname(entry.path) === '' && (await containsPrivateKey(entry)));
    if (isSecret) secrets.add(entry);
  }
  return secrets;
}

/** Turns `project: true` into the object that it stands for. Throws like `findProjectRoot`. */
export async function withProjectRoot(submission: CheckedSubmission): Promise<CheckedSubmission> {
  const { project, cwd } = submission;
  if (projectOf(submission)?.isFiltered === true) await refuseHome(cwd);
  if (project !== true) return { ...submission, project: projectOf(submission) };
  const root = await findProjectRoot(resolve(cwd));
  const { paths, workdir } = inProject(submission, cwd, root);
  return { ...submission, ...(paths as Partial<CheckedSubmission>), cwd: root, project: { workdir, isFiltered: true } };
}

/**
 * The path in a project of a file from elsewhere, such as an earlier step's result. It is put in the command's folder.
 */
export const inWorkdir = ({ workdir }: Project, path: string): string =>
  path.startsWith(`${workdir}/`) ? path : posix.join(workdir, path);

/** The path of a project's file as the command names it. */
export const fromWorkdir = ({ workdir }: Project, path: string): string => posix.relative(`/${workdir}`, `/${path}`);

/** Returns a function that moves the entries which were selected outside a project into the command's folder. */
export async function outsideEntryMover(
  root: string,
  project: Project,
): Promise<<Entry extends SelectedEntry>(entry: Entry) => Entry> {
  const topLevelNames = new Set(await readdir(toFsPath(root)));
  return (entry) => {
    const topLevelName = lossyName(entry.path.split('/', 1)[0] ?? '');
    return topLevelNames.has(topLevelName) ? entry : { ...entry, path: inWorkdir(project, entry.path) };
  };
}
