/**
 * Finds the root of a project, which is a folder that is sent as a whole, and converts paths between that
 * root and the subfolder in which the command runs (`workdir`).
 */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve, posix } from 'node:path';
import { type CheckedSubmission, type Project, projectOf } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { lossyName, toFsPath } from '../../../../os/fs-path.ts';
import { inProject } from '../../../../os/project-paths.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder } from '../../../files/paths/real-path.ts';

/** The repository that contains `cwd`, or else that folder. Throws `bad-input` if that would send a whole home folder. */
export async function findProjectRoot(cwd: string): Promise<string> {
  await refuseHome(cwd);
  return findRepository(cwd);
}

/** Like `findProjectRoot`, but a home folder is its own root. */
export async function findRepository(cwd: string): Promise<string> {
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
