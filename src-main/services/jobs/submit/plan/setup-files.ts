/** Finds the files that a job's set-up depends on, and the key that tells a worker when the set-up must run again. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { findNamedFiles } from '../guess/files-named-in-command.ts';
import type { ResolvedJob } from './submission-plan.ts';
import { selectInputs } from '../select/input-files.ts';

/** The files in which package managers list dependencies. */
const dependencyList =
  /(^|\/)([^/]*[.-]lock(b|\.json|\.ya?ml)?|(package|npm-shrinkwrap|composer)\.json|requirements[^/]*\.txt|(pyproject|Cargo|pixi)\.toml|environment\.ya?ml|go\.(mod|sum)|(Gem|Pip)file)$/;

const onlyFiles = (entries: readonly SelectedEntry[]): readonly SelectedFile[] =>
  entries.filter((entry) => entry.type === 'file');

const select = async ({ selecting }: ResolvedJob, patterns: readonly string[]): Promise<readonly SelectedFile[]> =>
  onlyFiles((await selectInputs(patterns, 'shared', selecting)).entries);

/**
 * The files that `--setup-files` lists, or else those of `sent` that are dependency lists, that the set-up names, or that it
 * installs with pip. The set-up that `--with` adds has its files in the job's packages.
 */
export async function setupFilesAmong(
  job: ResolvedJob,
  sent: readonly SelectedEntry[],
): Promise<readonly SelectedFile[]> {
  const { setup, setupFiles } = job.submission;
  if (setupFiles !== undefined && job.requestedSpec.setup !== undefined) return select(job, setupFiles);
  if (setup === undefined) return [];

  const { setupDir } = job.folder;
  const namedPaths = new Set(setup.split(/[\s;&|<>='"]+/).map((word) => posix.join(setupDir, word)));
  const copiedFolders = foldersCopiedByPip(setup).map((folder) => posix.join('/', setupDir, folder, '/'));
  const isCopiedCode = (path: string): boolean =>
    /\.(py[ix]?|c|cpp|h|rs|cfg)$/.test(path) && copiedFolders.some((folder) => `/${path}`.startsWith(folder));
  return onlyFiles(sent.filter(({ path }) => namedPaths.has(path) || isCopiedCode(path) || dependencyList.test(path)));
}

/** For a job that does not send its folder: the dependency lists at its top, and the files that the set-up names besides `sent`. */
export async function setupFilesInFolder(
  job: ResolvedJob,
  sent: readonly SelectedEntry[],
): Promise<readonly SelectedFile[]> {
  const { setup, setupFiles } = job.submission;
  if (setup === undefined || setupFiles !== undefined) return [];
  const { root } = job.folder;
  const lists = (await readdir(root)).filter((name) => dependencyList.test(name)).map((name) => join(root, name));
  const command = { argv: ['sh', '-c', setup], outputs: [], tasks: [{ index: 0 }], entries: sent };
  return [...(await select(job, lists)), ...(await findNamedFiles(command, job.selecting)).shared];
}

/** Without `-e`, pip installs a copy of a folder's code, which an edit makes stale. */
function foldersCopiedByPip(setup: string): string[] {
  return [...setup.matchAll(/\bpip3? install ([^;&|\n]*)/g)].flatMap(([, args = '']) => {
    const words = args.replaceAll(/['"]|\[.*?\]/g, '').split(/\s+/);
    return words.filter((word, index) => {
      const isFolder = /^\.$|^[^-].*\/|^\.\//.test(word);
      const isFlagValue = /^(-[etf]|--editable|--target|--find-links)$/.test(words[index - 1] ?? '');
      return isFolder && !isFlagValue;
    });
  });
}

/**
 * A hash of the set-up's command, folder, variables and files. A worker runs the set-up again when it changes. Files are
 * hashed by content, because switching branches rewrites files without changing them.
 */
export async function setupKeyOf(
  { packages, folder: { setupDir } }: ResolvedJob,
  spec: JobSpec,
  setupInputs: readonly SelectedFile[],
): Promise<string> {
  const setupWords = new Set(spec.setup?.split(/\W+/));
  const usedVariables = Object.entries(spec.env).filter(([name]) => setupWords.has(name));
  const settings = [`${spec.setup}`, setupDir, ...Object.entries(packages?.variables ?? {}), ...usedVariables];
  const hash = createHash('sha256').update(settings.join('\0'));
  for (const { path, absolute, stored } of [...setupInputs, ...(packages?.pipFiles ?? [])]) {
    hash.update(`\0${path}\0${stored?.hash ?? ''}`);
    if (stored === undefined)
      for await (const chunk of createReadStream(toFsPath(absolute))) hash.update(chunk as Buffer);
  }
  return hash.digest('hex');
}
