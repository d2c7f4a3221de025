/** Where a project's files lie in a task's folder. `scripts/project.py` is the other side. */
import { join, posix } from 'node:path';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { toSelectedFile, type SelectedFile } from '../../files/inputs/folder-walk.ts';
import { pathKey } from '../../files/ledger/runs.ts';
import { scriptsFolderOf } from '../scripts-folder.ts';

export const localScripts = (): string => scriptsFolderOf('blender');
/** Hidden, so that nothing in it counts as a result. */
export const taskScripts = '.skein-blender';

/** The form in which the scripts write this machine's paths: `C:\a` is `/c/a`, and `\\nas\a` is `/unc/nas/a`. */
export const toPortable = (path: string, platform = process.platform): string =>
  platform !== 'win32'
    ? path
    : path
        .replace(/^([a-z]):/i, (_, drive: string) => `/${drive.toLowerCase()}`)
        .replace(/^\\\\/, '/unc/')
        .replaceAll('\\', '/');

export const fromPortable = (path: string, platform = process.platform): string =>
  platform !== 'win32'
    ? path
    : path
        .replace(/^\/([a-z])(\/|$)/, (_, drive: string) => `${drive.toUpperCase()}:/`)
        .replace(/^\/unc\//, '//')
        .replaceAll('/', '\\');

/** Keeps files in their places relative to each other, below the deepest folder that has them all. */
export class ProjectLayout {
  readonly root: string;
  readonly #depth: number;
  readonly #spellings = new Map<string, string>();

  /** Takes portable paths of files. */
  constructor(paths: readonly string[]) {
    const [first = [], ...others] = paths.map((path) => path.split('/').slice(0, -1));
    const differs = first.findIndex((name, at) => others.some((other) => pathKey(other[at] ?? '/') !== pathKey(name)));
    this.#depth = differs < 0 ? first.length : differs;
    this.root = first.slice(0, this.#depth).join('/') || '/';
  }

  /** Gives files with portable paths their paths in the task's folder, and drops duplicates. */
  place(files: readonly SelectedFile[]): SelectedFile[] {
    const placed = files.map((file) => ({ ...file, path: this.pathOf(file.path) }));
    return [...new Map(placed.map((file) => [file.path, file])).values()];
  }

  /** Where letter case does not matter, the first spelling of a name is used. */
  pathOf(portable: string): string {
    let path = `${taskScripts}/files`;
    for (const name of portable.split('/').slice(this.#depth)) {
      const next = posix.join(path, name);
      path = this.#spellings.get(pathKey(next)) ?? next;
      this.#spellings.set(pathKey(next), path);
    }
    return path;
  }
}

export async function scriptFiles(stats: FileStatReader): Promise<SelectedFile[]> {
  const folder = localScripts();
  const { names, entryStats } = await stats.list(folder, 100);
  return names.flatMap((name, at) =>
    entryStats[at]?.type === 'file' ? toSelectedFile(`${taskScripts}/${name}`, join(folder, name), entryStats[at]) : [],
  );
}
