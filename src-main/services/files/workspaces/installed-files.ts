/**
 * The files that a job's `--setup` command has installed in a workspace: recognises them, and makes them available in
 * the folders of tasks. They are not only packages. Tasks also write their results into such folders, for example after
 * the set-up `mkdir results`.
 */
import { existsSync, type Stats } from 'node:fs';
import { cp, link, lstat, mkdir, readdir, stat, symlink, unlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { hasSameSizeAndTime, stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import { isBirthTimeFaked } from '../../../os/birth-time.ts';
import { removeIfEmpty, removeTree } from '../../../os/own-folders.ts';
import type { TreeReader } from '../../../ports/file-stats.ts';
import { succeeds } from '../../common/succeeds.ts';
import { dependencyFolderNames, isPythonEnvironment } from '../paths/dependency-folders.ts';
import { createFolderInside } from '../task-folders/paths-inside.ts';
import { scanTree } from './scan-tree.ts';

/** Whether a folder holds installed packages. Commands write only caches there, never results. */
export function isPackageFolder(root: string, path: string): boolean {
  const name = posix.basename(path);
  // Among what a set-up has created, the name `venv` is enough.
  return dependencyFolderNames.has(name) || name === 'venv' || isPythonEnvironment(join(root, path));
}

/** Package folders, hidden paths and folders with a `CACHEDIR.TAG` are assumed to hold no results. */
const isCache = (root: string, path: string): boolean =>
  isPackageFolder(root, path) || /(^|\/)\./.test(path) || existsSync(join(root, path, 'CACHEDIR.TAG'));

/** Whether `path` is one of the `installed` paths, or lies below one. */
export const isInstalled = (installed: readonly string[], path: string): boolean =>
  installed.some((top) => path.startsWith(top) && (path.length === top.length || path[top.length] === '/'));

/** Returns the package folders at or up to `depth` levels below `paths`. Two levels reach `.pixi/envs/default`. */
export async function findPackageFolders(root: string, paths: readonly string[], depth = 2): Promise<string[]> {
  const found: string[] = [];
  for (const path of paths) {
    const stats = await lstat(join(root, path)).catch(() => null);
    if (stats?.isDirectory() !== true) continue;
    if (isPackageFolder(root, path)) found.push(path);
    else if (depth > 0) {
      const entries = await readdir(join(root, path), { withFileTypes: true }).catch(() => []);
      const subfolders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => `${path}/${name}`);
      found.push(...(await findPackageFolders(root, subfolders, depth - 1)));
    }
  }
  return found;
}

/**
 * The most entries that are copied or linked one by one inside installed folders. Each costs every task a few system
 * calls.
 */
const recreatedEntriesMax = 200;
/** Files up to this size are copied instead of linked: a task may append its result to one, such as a CSV header. */
const copiedBytesMax = 64 * 1_024;
const copyWithoutOverwriting = { preserveTimestamps: true, force: false, errorOnExist: true };

type CollectOutcome = 'nothing' | 'added' | 'changed';

/**
 * Makes the installed files of a shared workspace visible in the folder of one task. Package folders and large folders
 * are linked. Small folders are recreated, so that files which the task adds to them count as its results.
 */
export class InstalledLinks {
  readonly #taskFolder: string;
  readonly #created: { readonly path: string; readonly stats: Stats }[] = [];

  constructor(taskFolder: string) {
    this.#taskFolder = taskFolder;
  }

  async create(workspace: string, installed: readonly string[]): Promise<void> {
    // The entries of each recreated folder are appended, so the loop visits them too.
    const paths = [...installed];
    for (const path of paths) {
      const source = join(workspace, path);
      const destination = await this.#ensureParents(path);
      const stats = await lstat(source).catch(() => null);

      const names = stats?.isDirectory() && !isPackageFolder(workspace, path) ? await readdir(source) : null;
      const isRecreated = names !== null && paths.length + names.length <= installed.length + recreatedEntriesMax;
      if (isRecreated) paths.push(...names.map((name) => `${path}/${name}`));

      // Windows lets every user make junctions and hard links, but not symbolic links.
      const isFile = (process.platform === 'win32' ? await stat(source) : stats)?.isFile() === true;
      const isSmall = stats?.isFile() === true && stats.size <= copiedBytesMax;
      let isCreated = false;
      if (isRecreated) isCreated = await succeeds(mkdir(destination));
      else {
        if (isFile)
          isCreated = await succeeds(
            isSmall ? cp(source, destination, copyWithoutOverwriting) : link(source, destination),
          );
        if (!isCreated) isCreated = await succeeds(symlink(source, destination, 'junction'));
      }
      if (isCreated) this.#created.push({ path, stats: await lstat(destination) });
    }
  }

  /** Removes the links, copies and folders that the task has not changed, so that they are not taken for results. */
  async remove(): Promise<void> {
    const removeOne = async (path: string, before: Stats): Promise<void> => {
      // This throws for a deleted path. It comes first, because `#ensureParents` would recreate folders that the task
      // has deleted.
      const now = await lstat(join(this.#taskFolder, path));
      const destination = await this.#ensureParents(path);
      if (now.isDirectory()) await removeIfEmpty(destination);
      else if (now.ino === before.ino && hasSameSizeAndTime(stampOfStats(now), stampOfStats(before)))
        await unlink(destination);
    };
    for (const { path, stats } of this.#created.splice(0).reverse()) await succeeds(removeOne(path, stats));
  }

  /**
   * Moves the files that tasks have written into the workspace itself to this task's folder. That happens because large
   * folders are only linked, and because code installed with `pip install -e` takes the workspace for its project.
   * Returns `changed` if any of them existed before `since`, and `added` if all are new.
   */
  async collect(
    workspace: string,
    installed: readonly string[],
    since: number,
    statReader: TreeReader,
  ): Promise<CollectOutcome> {
    const caches = installed.filter((path) => isCache(workspace, path));
    const { found } = await scanTree(workspace, {
      statReader,
      ignore: { exclude: [], git: [] },
      entriesMax: Infinity,
      override: (path) => !path.endsWith('__pycache__') && !caches.includes(path),
    });

    const hasBirthTimes = !(await isBirthTimeFaked());
    let outcome: CollectOutcome = 'nothing';
    for (const [path, { type, changedMs, modifiedMs }] of found) {
      if (type !== 'file' || changedMs < since) continue;
      const source = join(workspace, path);
      const isNew = hasBirthTimes && (await lstat(source)).birthtimeMs >= since;
      // Making a hard link also changes a file's ctime, so an existing file counts only if its mtime shows a write.
      const wasWritten = modifiedMs >= since && modifiedMs <= changedMs + 1;
      if (!isNew && !wasWritten) continue;

      await this.#copy(source, path);
      await unlink(source);
      if (!isNew) outcome = 'changed';
      else if (outcome === 'nothing') outcome = 'added';
    }
    return outcome;
  }

  /** Replaces the task's copies of the `edited` inputs with the versions that the set-up has left in the workspace. */
  async overlay(workspace: string, edited: readonly string[]): Promise<void> {
    for (const path of edited) {
      const copy = await this.#copy(join(workspace, path), path);
      this.#created.push({ path, stats: await lstat(copy) });
    }
  }

  async #copy(source: string, path: string): Promise<string> {
    const destination = await this.#ensureParents(path);
    await removeTree(destination);
    await cp(source, destination, copyWithoutOverwriting);
    return destination;
  }

  /** Creates the parent folders of `path` in the task's folder, and returns its absolute path. */
  async #ensureParents(path: string): Promise<string> {
    if (path.includes('/')) await createFolderInside(this.#taskFolder, posix.dirname(path));
    return join(this.#taskFolder, path);
  }
}
