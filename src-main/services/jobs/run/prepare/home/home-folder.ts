/**
 * The folder that is `~` for one process of another member. Processes that run at the same time have different ones, so that it is
 * certain which of them has left a file. They share their caches, which lie in one folder and are linked into each home.
 * Windows lets every user link to folders, but not to files. There each process gets copies, and those that it changes are moved back.
 *
 * A task controls everything below the top level of both folders, so only their own entries are moved, and no link is followed.
 */
import { chmodSync, constants, lstatSync, mkdirSync, readdirSync, readlinkSync, type Dirent } from 'node:fs';
import { chmod, copyFile, mkdir, stat, symlink } from 'node:fs/promises';
import { join, resolve, win32 } from 'node:path';
import { changeTimeOf } from '../../../../../../shared/domain/file-stamp.ts';
import { nameFromBytes } from '../../../../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../../../../os/fs-path.ts';
import { moveTree, removeTree } from '../../../../../os/own-folders.ts';
import { removeSharedTree } from '../../../../../os/remove-shared-tree.ts';
import { succeeds } from '../../../../common/succeeds.ts';
import { isToolFolder } from '../../../../common/tool-folders.ts';
import type { Variables } from '../../attempt/attempt-context.ts';

const isCache = (name: string, isFile: boolean): boolean => name.startsWith('.') || (!isFile && isToolFolder(name));

/** The caches that exist from the start, so that the first tasks share them too. Windows programs fail without theirs. */
export const initialCaches = (platform: NodeJS.Platform): readonly string[] => [
  '.cache',
  '.local',
  ...(platform === 'darwin' ? ['Library/Caches'] : []),
  ...(platform === 'win32' ? ['AppData/Local', 'AppData/Roaming'] : []),
];

/** The variables by which programs find the home. Tasks inherit no `XDG_*` variables, whose defaults follow `HOME`. */
export function homeVariables(home: string, platform: NodeJS.Platform): Variables {
  // Apple's frameworks ignore HOME.
  if (platform === 'darwin') return { HOME: home, CFFIXED_USER_HOME: home };
  if (platform !== 'win32') return { HOME: home };
  const drive = win32.parse(home).root.replace(/\\$/, '');
  return {
    HOME: home,
    USERPROFILE: home,
    HOMEDRIVE: drive,
    HOMEPATH: home.slice(drive.length),
    APPDATA: win32.join(home, 'AppData', 'Roaming'),
    LOCALAPPDATA: win32.join(home, 'AppData', 'Local'),
  };
}

/** The folders that all homes of one submitter share. */
export interface SharedFolders {
  readonly caches: string;
  /** Deleted caches are removed here, where no task can replace them by links. */
  readonly trash: string;
}

export class HomeFolder {
  readonly path: string;
  readonly #caches: string;
  readonly #trash: string;
  readonly #platform: NodeJS.Platform;
  /** The caches that were linked when the process started. */
  #linked: readonly string[] = [];
  /** The files that were copied instead, with the version of each copy. */
  readonly #copied = new Map<string, string | null>();

  constructor(path: string, { caches, trash }: SharedFolders, platform: NodeJS.Platform) {
    this.path = path;
    this.#caches = caches;
    this.#trash = trash;
    this.#platform = platform;
  }

  /** Call before the process starts. Returns the time on the file system's clock. */
  async open(): Promise<number> {
    mkdirSync(this.path, { recursive: true, mode: 0o700 });
    const caches = entriesOf(this.#caches).filter(({ name, isFile }) => isCache(name, isFile));
    const missing = new Set(caches.filter((entry) => !this.#needsCopy(entry)).map(({ name }) => name));
    for (const { name, isFile } of entriesOf(this.path)) {
      // A crash may have left files, and another task may have deleted a cache.
      const isWanted = this.#isLinked(name) ? missing.has(name) : isCache(name, isFile);
      if (isWanted) missing.delete(name);
      else await removeTree(join(this.path, name));
    }
    for (const name of missing) await this.#link(name);
    for (const entry of caches) if (this.#needsCopy(entry)) await succeeds(this.#copy(entry.name));
    if (this.#platform === 'win32') for (const { name } of caches) await this.#unlinkIfRefused(name);
    this.#linked = caches.map(({ name }) => name).filter((name) => this.#isLinked(name));
    // On a disk without links, each home has caches of its own.
    for (const cache of initialCaches(this.#platform)) {
      const isShared = this.#linked.some((name) => `${cache}/`.startsWith(`${name}/`));
      if (!isShared) await succeeds(mkdir(join(this.path, cache), { recursive: true }));
    }
    chmodSync(this.path, 0o700);
    return changeTimeOf(lstatSync(this.path));
  }

  /** Call when the process has ended. Shares its new caches, deletes everything else, and returns the deleted files' paths. */
  async close(): Promise<readonly string[]> {
    await succeeds(chmod(this.path, 0o700));
    const deleted = this.#linked.filter((name) => !this.#isLinked(name));
    for (const name of deleted) await succeeds(this.#discard(name));
    for (const [name, version] of this.#copied) {
      const current = versionOf(join(this.path, name));
      if (current === null) await succeeds(this.#discard(name));
      // An unchanged copy must not undo what a concurrent task has written.
      else if (current === version) await succeeds(removeTree(join(this.path, name)));
    }

    const left: string[] = [];
    for (const entry of entriesOf(this.path)) {
      if (this.#isLinked(entry.name)) continue;
      if (isCache(entry.name, entry.isFile)) await succeeds(this.#share(entry));
      else {
        left.push(...someFilesOf(this.path, entry));
        await succeeds(removeTree(join(this.path, entry.name)));
      }
    }
    return left;
  }

  /** If another task has created the same cache meanwhile, this home keeps its own. Of copied files, the last one wins. */
  async #share(entry: Entry): Promise<void> {
    const { name, isFolder } = entry;
    if (this.#needsCopy(entry)) return moveTree(join(this.path, name), join(this.#caches, name));
    if (this.#platform === 'win32' && !isFolder) return;
    if (lstatSync(toFsPath(join(this.#caches, name)), { throwIfNoEntry: false }) !== undefined) return;
    await moveTree(join(this.path, name), join(this.#caches, name));
    await this.#link(name);
  }

  #needsCopy({ isFile }: Entry): boolean {
    return isFile && this.#platform === 'win32';
  }

  async #copy(name: string): Promise<void> {
    const copy = join(this.path, name);
    await removeTree(copy);
    await copyFile(toFsPath(join(this.#caches, name)), toFsPath(copy), constants.COPYFILE_EXCL);
    this.#copied.set(name, versionOf(copy));
  }

  #discard(name: string): Promise<void> {
    return removeSharedTree(join(this.#caches, name), this.#trash);
  }

  #link(name: string): Promise<boolean> {
    return succeeds(symlink(toFsPath(join(this.#caches, name)), toFsPath(join(this.path, name)), 'junction'));
  }

  /** Under Redirection Guard, as when OpenSSH has started the node, a junction can be created and read, but not followed. */
  async #unlinkIfRefused(name: string): Promise<void> {
    const link = join(this.path, name);
    if (this.#isLinked(name) && !(await succeeds(stat(toFsPath(link))))) await removeTree(link);
  }

  #isLinked(name: string): boolean {
    try {
      const target = nameFromBytes(readlinkSync(toFsPath(join(this.path, name)), 'buffer'));
      return resolve(this.path, target) === join(this.#caches, name);
    } catch {
      return false;
    }
  }
}

/** Changes when a file is written or replaced. Null if there is none. */
function versionOf(path: string): string | null {
  const stats = lstatSync(toFsPath(path), { throwIfNoEntry: false });
  return stats === undefined ? null : `${stats.ino} ${stats.size} ${stats.mtimeMs}`;
}

interface Entry {
  readonly name: string;
  readonly isFile: boolean;
  readonly isFolder: boolean;
}

const toEntry = (entry: Dirent<Buffer>): Entry => ({
  name: nameFromBytes(entry.name),
  isFile: entry.isFile(),
  isFolder: entry.isDirectory(),
});

/** Synchronous, because a home has few entries and the task keeps its slot meanwhile. A deleted folder has none. */
function entriesOf(folder: string): readonly Entry[] {
  if (lstatSync(toFsPath(folder), { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  return readdirSync(toFsPath(folder), { encoding: 'buffer', withFileTypes: true }).map(toEntry);
}

/** The entry itself, or the first file in it. An empty folder has none, and one that cannot be read counts as a file. */
function someFilesOf(parent: string, { name, isFolder }: Entry): readonly string[] {
  if (!isFolder) return [name];
  try {
    for (const entry of entriesOf(join(parent, name))) {
      const [file] = someFilesOf(join(parent, name), entry);
      if (file !== undefined) return [`${name}/${file}`];
    }
    return [];
  } catch {
    return [name];
  }
}
