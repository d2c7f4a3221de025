/** Works out where each of a task's results belongs in the user's folder, and creates the folders on the way. */
import { homedir } from 'node:os';
import { basename, dirname, join, posix } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedFile, StagedLink } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Version } from '../../../formats/change-log.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { succeeds } from '../../common/succeeds.ts';
import { foldPath, sanitizePath } from '../manifests/portable-paths.ts';
import { conflictName } from '../paths/name-suffix.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { access, constants, lstat, type Stats } from '../paths/read-only-fs.ts';
import { realPath } from '../paths/real-path.ts';
import type { TaskChanges } from './task-changes.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { defaultRightsIn } from './default-rights.ts';
import { creationMode } from './result-modes.ts';

/** Entries of a home folder that hold the user's settings and start-up programs. */
export const homeConfiguration = /^(\.|(AppData|Library)$)/i;
/** Folders whose files are run as hooks. */
export const repository = /^\.(git|hg)$/i;

export interface PathRules {
  readonly store: ContentStore;
  readonly changes: TaskChanges;
  /** The user-facing name of the results' producer: `job 81`, `task 81.3`. */
  readonly from: string;
  /** The links that count as folders while they have these targets. */
  readonly linkedInputs?: ReadonlyMap<string, string>;
  readonly umask: number;
  /** The platform whose file name rules apply to the folder. */
  readonly platform: NodeJS.Platform;
  /** Whether the worker chose the paths, because no pattern named them. Such results never land in configuration files. */
  readonly isUnnamed: boolean;
  /** What a new folder is like if it is an input that the task has renamed. */
  readonly renamedFolders?: ReadonlyMap<string, Version> | undefined;
}

/** A result, and where it would go if nothing were in the way. */
export interface LocatedResult {
  readonly entry: StagedFile | StagedLink;
  /** The entry's path, with names that this platform allows. */
  readonly localName: string;
  readonly path: string;
  /** Whether another result of the same task maps to this path; the two differ only on other platforms. */
  readonly isNameTaken: boolean;
  readonly isHomeSetting: boolean;
  /** Those of its folder. */
  readonly defaultRights: number | undefined;
}

/** No path leads through an existing symlink, except for `linkedInputs`. */
export class ResultPaths {
  /** The folders that did not exist before. */
  readonly created = new Set<string>();
  readonly #rules: PathRules;
  readonly #remarks: Text[];
  readonly #folders = new Map<string, string>();
  /** The first result at each path, keyed by the path as this platform compares it. */
  readonly #taken = new Map<string, string>();
  readonly #defaultRights = new Map<string, number | undefined>();
  #root: string;
  #home: string | null = null;

  private constructor(root: string, rules: PathRules, remarks: Text[]) {
    this.#root = root;
    this.#rules = rules;
    this.#remarks = remarks;
  }

  /** It adds to `remarks` whatever does not go where one would expect it. */
  static async in(root: string, rules: PathRules, remarks: Text[]): Promise<ResultPaths> {
    const paths = new ResultPaths((await realPath(root)) ?? root, rules, remarks);
    if (rules.isUnnamed) paths.#home = await realPath(homedir());
    return paths;
  }

  /** From now on, results go into this subfolder. */
  async enter(subfolder: string): Promise<void> {
    this.#root = await this.#ensureFolder(subfolder);
    this.#folders.clear();
  }

  /** Returns the folder for a folder among the results, and creates it if it is missing. */
  folderFor(path: string): Promise<string> {
    return this.#ensureFolder(this.#sanitize(path));
  }

  /** Null for a link that would lead out of the folder. */
  async locate(returned: StagedFile | StagedLink): Promise<LocatedResult | null> {
    const { platform } = this.#rules;
    if (returned.type === 'link' && !this.#staysInside(returned)) {
      this.#remarks.push(msg('results.linkSkipped', { path: readableName(returned.path) }));
      return null;
    }
    const entry =
      returned.type === 'link' ? { ...returned, target: sanitizePath(returned.target, platform) } : returned;
    const localName = this.#sanitize(entry.path);
    const path = join(await this.#ensureFolder(posix.dirname(localName)), posix.basename(localName));
    const isNameTaken = this.#isTaken(localName, entry.path);
    const defaultRights = await this.defaultRightsFor(path);
    return { entry, localName, path, isNameTaken, isHomeSetting: this.#isHomeConfiguration(path), defaultRights };
  }

  /** See `defaultRightsIn`. */
  async defaultRightsFor(path: string): Promise<number | undefined> {
    const folder = dirname(path);
    if (!this.#defaultRights.has(folder))
      this.#defaultRights.set(folder, await defaultRightsIn(folder, this.#rules.store.userFiles));
    return this.#defaultRights.get(folder);
  }

  #staysInside(link: StagedLink): boolean {
    const { platform, linkedInputs } = this.#rules;
    // In a linked folder, `..` does not lead back to the results folder.
    const at = join(this.#root, sanitizePath(link.path, platform));
    const inLinked = [...(linkedInputs?.keys() ?? [])].flatMap((top) => pathWithin(top, at) ?? []);
    return [link.path, ...inLinked].every((path) => linkStaysInside({ ...link, path }, platform));
  }

  #isHomeConfiguration(path: string): boolean {
    return dirname(path) === this.#home && homeConfiguration.test(basename(path));
  }

  /** Returns the path sanitised for this platform, with a remark if it changed. */
  #sanitize(path: string): string {
    const name = sanitizePath(path, this.#rules.platform);
    if (name !== path) this.#remarks.push(msg('results.localName', { path: readableName(path), name }));
    return name;
  }

  #isTaken(localName: string, path: string): boolean {
    const folded = foldPath(localName, this.#rules.platform);
    const first = this.#taken.get(folded) ?? path;
    this.#taken.set(folded, first);
    return first !== path;
  }

  /** Anything in the way, especially a symlink, is left untouched. */
  async #ensureFolder(name: string): Promise<string> {
    const known = name === '.' ? this.#root : this.#folders.get(name);
    if (known !== undefined) return known;
    const above = await this.#ensureFolder(posix.dirname(name));
    const wanted = join(above, posix.basename(name));
    // A worker must not be able to add a git hook or an SSH key by itself.
    const isRepository = repository.test(basename(wanted)) && (above === this.#root || !this.created.has(above));
    const isProtected = this.#rules.isUnnamed && (isRepository || this.#isHomeConfiguration(wanted));
    const isUsable = !isProtected && (await this.#tryUseFolder(wanted, name));
    const folder = isUsable ? wanted : await this.#useFolderBeside(wanted, name, isProtected);
    this.#folders.set(name, folder);
    return folder;
  }

  async #useFolderBeside(wanted: string, name: string, isProtected: boolean): Promise<string> {
    const isClosed = !isProtected && (await lstat(toFsPath(wanted)).catch(() => null))?.isDirectory() === true;
    for (let count = 1; ; count++) {
      const beside = conflictName(wanted, this.#rules.from, count);
      if (!(await this.#tryUseFolder(beside, name))) continue;
      this.#remarks.push(
        msg(isClosed ? 'results.folderReadOnly' : 'results.pathBlocked', {
          path: readableName(basename(wanted)),
          other: readableName(basename(beside)),
        }),
      );
      return beside;
    }
  }

  /** False if the path holds anything but a writable folder, including a symlink that was no input. An earlier result may be read-only. */
  async #tryUseFolder(path: string, name: string): Promise<boolean> {
    const target = this.#rules.linkedInputs?.get(path);
    const isLinked = target !== undefined && (await realPath(path).catch(() => null)) === target;
    const found = await lstat(toFsPath(isLinked ? target : path)).catch(() => this.#makeFolder(path, name));
    if (!found.isDirectory()) return false;
    const isOwnAndOpen = found.uid === process.getuid?.() && (found.mode & 0o300) === 0o300;
    return isOwnAndOpen || succeeds(access(toFsPath(path), constants.W_OK | constants.X_OK));
  }

  async #makeFolder(path: string, name: string): Promise<Stats> {
    const { changes, umask, renamedFolders } = this.#rules;
    const mode = creationMode({ mode: 0o777 }, { umask, defaultRights: await this.defaultRightsFor(path) });
    const version: Version = renamedFolders?.get(name) ?? { type: 'folder', mode };
    const step = changes.creating(path, version);
    if ((await changes.take([step])).get(step)?.type === 'done') this.created.add(path);
    return lstat(toFsPath(path));
  }
}

/** Whether a symlink cannot lead out of the folder it is placed in, whatever else that folder contains. */
export function linkStaysInside({ path, target }: StagedLink, platform: NodeJS.Platform): boolean {
  if (target.startsWith('/') || /^[A-Za-z]:|\\/.test(platform === 'win32' ? target : '')) return false;
  const parts = target.split('/').filter((part) => part !== '' && part !== '.');
  const up = parts.findIndex((part) => part !== '..');
  const climbs = up < 0 ? parts.length : up;
  return climbs < path.split('/').length && !parts.slice(climbs).includes('..');
}
