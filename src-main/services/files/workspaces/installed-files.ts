/** What a set-up has made. Commands also write their results there, as after `mkdir results`. */
import { existsSync, type Stats } from 'node:fs';
import { link, lstat, mkdir, readdir, stat, symlink, unlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { removeIfEmpty } from '../../../os/own-folders.ts';
import { succeeds } from '../../common/succeeds.ts';
import { createFolderInside } from '../task-folders/paths-inside.ts';

/** Programs write only caches into these. */
export const isPackageFolder = (root: string, path: string): boolean =>
  /(^|\/)(node_modules|\.?venv)$/.test(path) ||
  ['pyvenv.cfg', 'conda-meta'].some((name) => existsSync(join(root, path, name)));

export const isInstalled = (installed: readonly string[], path: string): boolean =>
  installed.some((top) => path.startsWith(top) && (path.length === top.length || path[top.length] === '/'));

/** Each costs every task a few system calls. */
const ownEntriesMax = 200;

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
      const [target, at] = [join(workspace, path), await this.#inside(path)];
      const found = await lstat(target).catch(() => null);
      const names = found?.isDirectory() && !isPackageFolder(workspace, path) ? await readdir(target) : null;
      const isOwn = names !== null && paths.length + names.length <= installed.length + ownEntriesMax;
      if (isOwn) paths.push(...names.map((name) => `${path}/${name}`));
      // Windows lets every user make junctions and hard links, but not symbolic links.
      const isFile = (process.platform === 'win32' ? await stat(target) : found)?.isFile() === true;
      const isMade = isOwn
        ? await succeeds(mkdir(at))
        : (isFile && (await succeeds(link(target, at)))) || (await succeeds(symlink(target, at, 'junction')));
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
      else if (now.ino === before.ino && now.mtimeMs === before.mtimeMs && now.size === before.size) await unlink(at);
    };
    for (const { path, stats } of this.#made.splice(0).reverse()) await succeeds(removeOne(path, stats));
  }

  async #inside(path: string): Promise<string> {
    if (path.includes('/')) await createFolderInside(this.#folder, posix.dirname(path));
    return join(this.#folder, path);
  }
}
