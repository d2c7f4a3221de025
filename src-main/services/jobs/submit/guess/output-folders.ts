import { join, posix } from 'node:path';
import type { StagedFolder } from '../../../../../shared/domain/task.ts';
import { listEntries } from '../../../../os/list-entries.ts';
import { toStagedFolder } from '../../../files/inputs/folder-walk.ts';
import { realPath } from '../../../files/paths/real-path.ts';
import type { CommandPaths } from './read-command.ts';
import type { InputOptions } from '../select/input-files.ts';

interface ExistingFolder {
  readonly folder: StagedFolder;
  readonly isEmpty: boolean;
}

/**
 * Finds the folders that exist here and that a command writes into. Its tasks get an empty folder of the same name, so
 * that `-o out/a.png` works on a worker as it does here.
 */
export class OutputFolders {
  readonly #options: InputOptions;
  readonly #found = new Map<string, Promise<ExistingFolder | null>>();
  readonly #listings = new Map<string, Promise<ReadonlySet<string>>>();

  constructor(options: InputOptions) {
    this.#options = options;
  }

  async of({ destinations, read, created }: CommandPaths, ownFile = ''): Promise<readonly StagedFolder[]> {
    const folders = new Map<string, StagedFolder>();
    for (const destination of destinations) {
      const names = destination.split('/');
      for (let depth = 1; depth <= names.length; depth++) {
        const path = names.slice(0, depth).join('/');
        const isUnusable = /(^|\/)(\.{0,2}|\.git)$|[*?:]/.test(path);
        if (isUnusable || created.includes(path)) break;
        // The folders above the task's own file exist anyway.
        if (`${ownFile}/`.startsWith(`${path}/`)) continue;
        const found = await this.#find(path);
        if (found === null) break;
        const isRead = read.some((other) => other === path || (/[*?]/.test(other) && other.startsWith(`${path}/`)));
        // An empty stand-in would give a wrong result if the command may read the folder's files.
        if (!found.isEmpty && (isRead || depth === names.length)) break;
        folders.set(path, found.folder);
      }
    }
    return [...folders.values()];
  }

  #find(path: string): Promise<ExistingFolder | null> {
    const found = this.#found.get(path) ?? this.#read(path).catch(() => null);
    this.#found.set(path, found);
    return found;
  }

  async #read(path: string): Promise<ExistingFolder | null> {
    const { cwd, statReader } = this.#options;
    if (!(await this.#namesIn(posix.dirname(path))).has(posix.basename(path).toLowerCase())) return null;
    const real = await realPath(join(cwd, path));
    const [stat] = real === null ? [] : await statReader.stat([real]);
    if (real === null || stat?.type !== 'folder') return null;
    const folder = toStagedFolder(path, { ...stat, mode: stat.mode | 0o700 });
    return { folder, isEmpty: (await statReader.list(real, 1)).names.length === 0 };
  }

  /** One listing saves a system call for each of the many words that name no folder. */
  #namesIn(folder: string): Promise<ReadonlySet<string>> {
    const names =
      this.#listings.get(folder) ??
      listEntries(join(this.#options.cwd, folder)).then(
        (entries) => new Set(entries.flatMap((entry) => (entry.isFile ? [] : entry.name.toLowerCase()))),
      );
    this.#listings.set(folder, names);
    return names;
  }
}
