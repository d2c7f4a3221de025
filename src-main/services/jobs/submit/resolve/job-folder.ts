/** The folder on this machine that a task's folder stands for, and the conversions of paths within it. */
import { dirname, isAbsolute, posix, resolve } from 'node:path';
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';
import { candidatePaths, tokenizeWithTargets } from '../guess/command-tokenizer.ts';

export interface JobFolder {
  /** An absolute path. The paths of all inputs are relative to it. */
  readonly root: string;
  /** The folder in which the command runs, `.` for the top one. */
  readonly workdir: string;
  /** The same for the set-up. */
  readonly setupDir: string;
}

export function jobFolderOf({ cwd, project }: Pick<ResolvedSubmission, 'cwd' | 'project'>): JobFolder {
  const { workdir = '.', setupDir = workdir } = project ?? {};
  return { root: resolve(cwd), workdir, setupDir };
}

/** The path of a file from elsewhere, such as an earlier step's result. It is put in the command's folder. */
export const inWorkdir = ({ workdir }: Pick<JobFolder, 'workdir'>, path: string): string =>
  path.startsWith(`${workdir}/`) ? path : posix.join(workdir, path);

/** The path of an input as the command names it. */
export const fromWorkdir = ({ workdir }: Pick<JobFolder, 'workdir'>, path: string): string =>
  posix.relative(`/${workdir}`, `/${path}`);

/**
 * The absolute paths that mean the folder: its own, its real one, and those by which the command reaches it through a link, as
 * `$PWD` may. The top of a disk has none, since every path lies in it.
 */
export async function findRoots({ cwd, argv, each }: ResolvedSubmission): Promise<readonly string[]> {
  const real = await realFolder(cwd);
  if (real === dirname(real)) return [];
  const roots = new Set([resolve(cwd), real]);
  const firstLine = each.type === 'lines' ? each.lines.slice(0, 1) : [];
  const texts = tokenizeWithTargets([...argv, ...firstLine]).flatMap(candidatePaths);
  // Looking at a network path may block for long.
  const paths = texts.filter((text) => isAbsolute(text) && !/^[\\/]{2}/.test(text));

  const folders = new Set(paths.map((path) => resolve(path)));
  for (const folder of folders) {
    if (roots.has(folder)) continue;
    const isRoot = pathInRoots([...roots], folder) === null && (await realPath(folder).catch(() => null)) === real;
    if (isRoot) roots.add(folder);
    else folders.add(dirname(folder));
  }
  return [...roots];
}

/** The path in a task's folder that an absolute path stands for; null if it is relative, or leads elsewhere. */
export function pathInRoots(roots: readonly string[], path: string): string | null {
  if (!isAbsolute(path)) return null;
  for (const root of roots) {
    const inside = resolve(path) === root ? '.' : pathWithin(root, path);
    if (inside !== null) return inside;
  }
  return null;
}
