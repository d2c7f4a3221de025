/**
 * Finds the files that a process has left where nothing comes back from: in its temporary folders, and among the caches of its home.
 * If it has also deleted inputs, these files may be all that remains of them.
 */
import { existsSync, type Stats } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { changeTimeOf } from '../../../../../shared/domain/file-stamp.ts';
import { nameFromBytes } from '../../../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import type { HomeUse, StrayFile } from '../../../../ports/process-runner.ts';
import { normalizePath } from '../../../common/command-words/shell-state.ts';
import { machineFileKindOf } from '../../../files/inputs/machine-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';
import { isToolPathInHome, isToolPathInTemporary } from './tool-paths.ts';

/** One file is enough to hold the deletions back. A few help the user to see what has happened. */
const filesMax = 3;
/** The random ending that `mktemp` of macOS gives a name. */
const mktempEnding = /\.[A-Za-z0-9]{8,10}$/;

/** The folder that Windows gives to programs that ask it for a temporary one. */
export const ownersTmp = (): string => process.env['TMP'] || tmpdir();

/** The temporary folders that a task without a sandbox shares with the machine's owner. */
const sharedTemporaryFolders = (): readonly { readonly path: string; readonly place: string }[] =>
  process.platform === 'win32'
    ? [{ path: ownersTmp(), place: '%TMP%' }]
    : ['/tmp', '/var/tmp', '/dev/shm'].map((path) => ({ path, place: path }));

/** `path` has forward slashes. */
export const isSharedTemporaryFolder = (path: string): boolean =>
  [tmpdir(), '/private/tmp', ...sharedTemporaryFolders().map((folder) => folder.path)]
    .map(normalizePath)
    .includes(path);

interface Search {
  /** How the task's user calls the folder that is searched. */
  readonly place: string;
  readonly isToolPath: (path: string) => boolean;
  /** Older files are not the process's, unless it has moved a folder with one of the `deletedNames` in it. */
  readonly since: number;
  readonly deletedNames: ReadonlySet<string>;
  /** Limits the search to some files. */
  readonly isWanted?: ((path: string) => boolean) | undefined;
}

/** Call before the folder, which one process had to itself, is deleted. */
export const strayInTemporary = (
  folder: string,
  place: string,
  isWanted?: Search['isWanted'],
): Promise<readonly StrayFile[]> =>
  searchFolder(folder, { place, isToolPath: isToolPathInTemporary, since: 0, deletedNames: new Set(), isWanted });

/**
 * Searches the places that outlive the process, which has deleted the inputs `deleted`. The caches are shared, so a file that a
 * concurrent task of the same submitter has written there counts too.
 */
export async function strayInLastingPlaces(
  home: HomeUse,
  deleted: readonly string[],
  runTool: RunTool,
): Promise<readonly StrayFile[]> {
  const deletedNames = new Set(deleted.map((path) => posix.basename(path)));
  const search = { place: '~', isToolPath: isToolPathInHome, since: home.startedAt, deletedNames };
  // In this order, because the home's next process may move an entry to the caches meanwhile.
  const found = [...(await searchFolder(home.path, search)), ...(await searchFolder(home.caches, search))];
  if (home.isConfined) return found;
  for (const { path, place } of sharedTemporaryFolders()) found.push(...(await movedTo(path, { ...search, place })));
  if (process.platform === 'darwin') found.push(...(await leftByMktemp(home.startedAt, runTool)));
  return found;
}

/** Other programs write to this folder all the time, so only a new entry with the name of a deleted input counts. */
async function movedTo(folder: string, { place, since, deletedNames }: Search): Promise<readonly StrayFile[]> {
  const found: StrayFile[] = [];
  for (const name of await namesIn(folder).catch(() => [])) {
    const stats = deletedNames.has(name) ? await statsOf(join(folder, name)) : null;
    if (stats !== null && changeTimeOf(stats) >= since) found.push({ place, path: name });
    if (found.length === filesMax) break;
  }
  return found;
}

/**
 * On macOS, `mktemp` ignores `TMPDIR` and uses a folder that the task shares with the owner. Any entry that it may have made there
 * for the process counts, unless it is empty. The names inside it are not reported, since it may be the owner's.
 */
async function leftByMktemp(since: number, runTool: RunTool): Promise<readonly StrayFile[]> {
  const answer = await runTool(['/usr/bin/getconf', 'DARWIN_USER_TEMP_DIR'], {});
  const folder = answer.ok ? answer.value.trim() : tmpdir();
  const place = '/var/folders/…/T';
  const found: StrayFile[] = [];
  for (const name of await namesIn(folder).catch(() => [])) {
    const path = join(folder, name);
    const stats = mktempEnding.test(name) ? await statsOf(path).catch(() => null) : null;
    if (stats === null) continue;
    // A file that was moved here keeps its creation time.
    const isLeft = stats.isDirectory()
      ? stats.birthtimeMs >= since && (await strayInTemporary(path, place)).length > 0
      : stats.isFile() && changeTimeOf(stats) >= since && stats.size > 0;
    if (isLeft && found.push({ place, path: name }) === filesMax) break;
  }
  return found;
}

/** Follows no link. What cannot be examined counts as a file. */
async function searchFolder(root: string, search: Search): Promise<readonly StrayFile[]> {
  const { place, isToolPath, since, deletedNames, isWanted = () => true } = search;
  const found: StrayFile[] = [];

  async function visit(path: string, isInChangedFolder: boolean): Promise<void> {
    const absolute = join(root, path);
    const stats = isToolPath(path) ? null : await statsOf(absolute);
    if (stats === null || isCacheOrDependency(absolute, stats)) return;
    const isChanged = changeTimeOf(stats) >= since;
    if (stats.isDirectory()) return visitEntries(path, isChanged || isInChangedFolder);
    // Moving a folder leaves the times of its files as they are.
    const isNew = isChanged || (isInChangedFolder && deletedNames.has(posix.basename(path)));
    if (isNew && stats.isFile() && stats.size > 0 && isWanted(path) && (await liesIn(root, absolute)))
      found.push({ place, path });
  }

  async function visitEntries(folder: string, isInChangedFolder: boolean): Promise<void> {
    try {
      for (const name of await namesIn(join(root, folder)))
        if (found.length < filesMax) await visit(posix.join(folder, name), isInChangedFolder);
    } catch {
      if (isWanted(folder)) found.push({ place, path: folder === '' ? '*' : folder });
    }
  }

  await visitEntries('', false);
  return found;
}

export const isCacheOrDependency = (path: string, stats: Stats): boolean =>
  machineFileKindOf(path, stats.isDirectory()) !== null ||
  (stats.isDirectory() && existsSync(toFsPath(join(path, 'CACHEDIR.TAG'))));

/** A concurrent task may have replaced a folder with a link during the search, and must not learn the names of the owner's files. */
async function liesIn(root: string, path: string): Promise<boolean> {
  const real = await realPath(path);
  return real !== null && pathWithin(await realFolder(root), real) !== null;
}

export const namesIn = async (folder: string): Promise<readonly string[]> =>
  ((await readdir(toFsPath(folder), 'buffer').catch(nullIfGone)) ?? []).map(nameFromBytes);

const statsOf = (path: string): Promise<Stats | null> => lstat(toFsPath(path)).catch(nullIfGone);

function nullIfGone(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return null;
  throw error;
}
