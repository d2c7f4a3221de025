/** What a set-up has made. Commands also write their results there, as after `mkdir results`. */
import { existsSync, type Stats } from 'node:fs';
import { cp, link, lstat, mkdir, readdir, stat, symlink, unlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { hasSameSizeAndTime, stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import { isBirthTimeFaked } from '../../../os/birth-time.ts';
import { removeIfEmpty, removeTree } from '../../../os/own-folders.ts';
import type { TreeReader } from '../../../ports/file-stats.ts';
import { succeeds } from '../../common/succeeds.ts';
import { createFolderInside } from '../task-folders/paths-inside.ts';
import { scanTree } from './scan-tree.ts';

/** Programs write only caches into these. */
export const isPackageFolder = (root: string, path: string): boolean =>
  /(^|\/)(node_modules|\.?venv)$/.test(path) ||
  ['pyvenv.cfg', 'conda-meta'].some((name) => existsSync(join(root, path, name)));

const isCache = (root: string, path: string): boolean =>
  isPackageFolder(root, path) || /(^|\/)\./.test(path) || existsSync(join(root, path, 'CACHEDIR.TAG'));

export const isInstalled = (installed: readonly string[], path: string): boolean =>
  installed.some((top) => path.startsWith(top) && (path.length === top.length || path[top.length] === '/'));

/** The package folders at or below `paths`, down to such as `.pixi/envs/default`. */
export async function findPackageFolders(root: string, paths: readonly string[], depth = 2): Promise<string[]> {
  const found: string[] = [];
  for (const path of paths) {
    if ((await lstat(join(root, path)).catch(() => null))?.isDirectory() !== true) continue;
    if (isPackageFolder(root, path)) found.push(path);
    else if (depth > 0) {
      const entries = await readdir(join(root, path), { withFileTypes: true }).catch(() => []);
      const below = entries.flatMap((entry) => (entry.isDirectory() ? `${path}/${entry.name}` : []));
      found.push(...(await findPackageFolders(root, below, depth - 1)));
    }
  }
  return found;
}

/** Each costs every task a few system calls. */
const ownEntriesMax = 200;
/** A task gets its own copy of such a file, which may be the header of its result. */
const ownBytesMax = 64 * 1_024;
const asNewFile = { preserveTimestamps: true, force: false, errorOnExist: true };

/** Shows a set-up's files in the folder of one task. Small folders are the task's own, so what it adds to them is its result. */
export class InstalledLinks {
  readonly #folder: string;
  readonly #made: { readonly path: string; readonly stats: Stats }[] = [];

  constructor(taskFolder: string) {
    this.#folder = taskFolder;
  }

  async create(workspace: string, installed: readonly string[]): Promise<void> {
    const paths = [...installed];
    for (const path of paths) {
      const target = join(workspace, path);
      const at = await this.#inside(path);
      const found = await lstat(target).catch(() => null);
      const names = found?.isDirectory() && !isPackageFolder(workspace, path) ? await readdir(target) : null;
      const isOwn = names !== null && paths.length + names.length <= installed.length + ownEntriesMax;
      if (isOwn) paths.push(...names.map((name) => `${path}/${name}`));
      // Windows lets every user make junctions and hard links, but not symbolic links.
      const isFile = (process.platform === 'win32' ? await stat(target) : found)?.isFile() === true;
      const isSmall = found?.isFile() === true && found.size <= ownBytesMax;
      const isMade = isOwn
        ? await succeeds(mkdir(at))
        : (isFile && (await succeeds(isSmall ? cp(target, at, asNewFile) : link(target, at)))) ||
          (await succeeds(symlink(target, at, 'junction')));
      if (isMade) this.#made.push({ path, stats: await lstat(at) });
    }
  }

  /** Removes what the task has not changed, so that it is not taken for a result. */
  async remove(): Promise<void> {
    const removeOne = async (path: string, before: Stats): Promise<void> => {
      // Checking the parents would create those that the task has deleted.
      const now = await lstat(join(this.#folder, path));
      const at = await this.#inside(path);
      if (now.isDirectory()) await removeIfEmpty(at);
      else if (now.ino === before.ino && hasSameSizeAndTime(stampOfStats(now), stampOfStats(before))) await unlink(at);
    };
    for (const { path, stats } of this.#made.splice(0).reverse()) await succeeds(removeOne(path, stats));
  }

  /**
   * Moves what tasks have written into the workspace itself to this task's folder. Code that was installed with `pip install -e` takes
   * the workspace for its project, and large folders are only linked. Returns whether files were `added`, or older ones `changed`.
   */
  async collect(
    workspace: string,
    installed: readonly string[],
    since: number,
    statReader: TreeReader,
  ): Promise<'nothing' | 'added' | 'changed'> {
    const caches = installed.filter((path) => isCache(workspace, path));
    const { found } = await scanTree(workspace, {
      statReader,
      ignore: { exclude: [], git: [] },
      entriesMax: Infinity,
      override: (path) => !path.endsWith('__pycache__') && !caches.includes(path),
    });
    const hasBirthTimes = !(await isBirthTimeFaked());
    let outcome: 'nothing' | 'added' | 'changed' = 'nothing';
    for (const [path, { type, changedMs, modifiedMs }] of found) {
      if (type !== 'file' || changedMs < since) continue;
      const source = join(workspace, path);
      const isNew = hasBirthTimes && (await lstat(source)).birthtimeMs >= since;
      // Making a hard link also counts as a change.
      if (!isNew && (modifiedMs < since || modifiedMs > changedMs + 1)) continue;
      await this.#copy(source, path);
      await unlink(source);
      if (!isNew || outcome === 'nothing') outcome = isNew ? 'added' : 'changed';
    }
    return outcome;
  }

  /** Replaces the task's inputs with what the set-up has made of them. */
  async overlay(workspace: string, edited: readonly string[]): Promise<void> {
    for (const path of edited)
      this.#made.push({ path, stats: await lstat(await this.#copy(join(workspace, path), path)) });
  }

  async #copy(source: string, path: string): Promise<string> {
    const at = await this.#inside(path);
    await removeTree(at);
    await cp(source, at, asNewFile);
    return at;
  }

  async #inside(path: string): Promise<string> {
    if (path.includes('/')) await createFolderInside(this.#folder, posix.dirname(path));
    return join(this.#folder, path);
  }
}
