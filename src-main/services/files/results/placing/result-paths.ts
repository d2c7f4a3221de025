/** Works out where each of a task's results belongs in the user's folder, and creates the folders on the way. */
import { homedir } from 'node:os';
import { basename, dirname, join, posix } from 'node:path';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { StagedFile, StagedLink } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Version } from '../../../../formats/change-log.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { foldPath, sanitizePath } from '../../manifests/portable-paths.ts';
import { conflictName } from '../../paths/name-suffix.ts';
import { pathWithin } from '../../paths/path-matching.ts';
import { access, constants, lstat, type Stats } from '../../paths/read-only-fs.ts';
import { realPath } from '../../paths/real-path.ts';
import { renamedPath } from '../../paths/relative-paths.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import { leadsOutside } from './accepted-changes.ts';
import type { PlacingSteps } from './placing-steps.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { defaultAclBitsIn } from './default-acl.ts';
import { creationMode } from './result-modes.ts';

/** Entries of a home folder that hold the user's settings and start-up programs. */
export const homeSettingsName = /^(\.|(AppData|Library)$)/i;
/** Version control folders, which contain hooks that get executed. */
export const repositoryFolderName = /^\.(git|hg)$/i;

const isHomeSetting = (path: string, home: string | null): boolean =>
  dirname(path) === home && homeSettingsName.test(basename(path));

/** Whether a path is among the settings in the user's `home`, or is a repository's own folder. */
export const isProtectedPath = (path: string, home: string | null): boolean =>
  isHomeSetting(path, home) || repositoryFolderName.test(basename(path));

export interface PathRules {
  readonly store: ContentStore;
  readonly changes: PlacingSteps;
  /** The user-facing name of the results' producer: `job 81`, `task 81.3`. */
  readonly producerName: string;
  /** The symlinks that results may be written through, each with the target that it must still have. */
  readonly linkedInputs?: ReadonlyMap<string, string>;
  readonly umask: number;
  /** The platform whose file name rules apply to the folder. */
  readonly platform: NodeJS.Platform;
  /** Results that `--output` does not name never land in settings or hooks. */
  readonly policy: Pick<DeliveryPolicy, 'returnsCreatedFiles'>;
  /** For each folder that the task has renamed, the version of the user's original, by the new name. */
  readonly renamedFolders?: ReadonlyMap<string, Version> | undefined;
  /** See `TaskDifference.interimNames`. */
  readonly interimNames?: ReadonlyMap<string, string> | undefined;
  /** The names of the folders among the results. Outside the results folder, no others are created. */
  readonly resultFolders?: ReadonlySet<string> | undefined;
  /** Whether a link that leads out of the results folder may be created at this path. */
  readonly mayLeadOutside?: (link: StagedLink, path: string) => Promise<boolean>;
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
  /** Whether one of its folders could not be used, so that `path` is in a folder beside that one. */
  readonly isDiverted: boolean;
  /** Whether it waits under an interim name, from which it is moved as a whole. */
  readonly isInterim: boolean;
  /** Where it would be otherwise. */
  readonly ownPath: string;
  /** The permission bits that the default ACL of the result's folder allows; undefined if it has none. */
  readonly defaultAclBits: number | undefined;
}

/** Resolves the paths of one task's results. No path leads through an existing symlink, except for `linkedInputs`. */
export class ResultPaths {
  /** The folders that did not exist before. */
  readonly created = new Set<string>();
  readonly #rules: PathRules;
  readonly #remarks: Text[];
  readonly #folders = new Map<string, string>();
  /** The first result at each path, keyed by the path as this platform compares it. */
  readonly #firstByFoldedPath = new Map<string, string>();
  readonly #defaultAclBits = new Map<string, number | undefined>();
  /** The results folder, from which names that lead outside count, also for a task with a subfolder. */
  readonly #top: string;
  #root: string;
  #home: string | null = null;

  private constructor(root: string, rules: PathRules, remarks: Text[]) {
    this.#top = root;
    this.#root = root;
    this.#rules = rules;
    this.#remarks = remarks;
  }

  /** The instance adds a sentence to `remarks` for each result that does not go where the user would expect it. */
  static async in(root: string, rules: PathRules, remarks: Text[]): Promise<ResultPaths> {
    const paths = new ResultPaths((await realPath(root)) ?? root, rules, remarks);
    if (rules.policy.returnsCreatedFiles) paths.#home = await realPath(homedir());
    return paths;
  }

  /** From now on, results go into this subfolder. */
  async enter(subfolder: string): Promise<void> {
    this.#root = await this.#ensureFolder(subfolder);
    this.#folders.clear();
  }

  /** Returns the local path of a folder among the results, and creates the folder if it is missing. */
  async folderFor(path: string): Promise<string> {
    const name = this.#sanitize(this.#interimPathOf(path));
    if (posix.basename(name) === '..') return this.#existingOutside(name);
    const wanted = join(await this.#ensureFolder(posix.dirname(name)), posix.basename(name));
    // A read-only folder diverts only the files that would go into it.
    const found = await lstat(toFsPath(wanted)).catch(() => null);
    return found?.isDirectory() === true && !this.#isProtected(wanted) ? wanted : this.#ensureFolder(name);
  }

  /** Creates the result's parent folders. Returns null for a link that leads out of the results folder, and may not. */
  async locate(returned: StagedFile | StagedLink): Promise<LocatedResult | null> {
    const { platform, mayLeadOutside } = this.#rules;
    const leadsOut = returned.type === 'link' && !this.#staysInside(returned);
    if (leadsOut && (await mayLeadOutside?.(returned, this.ownPathOf(returned))) !== true) {
      this.#remarks.push(msg('results.linkSkipped', { path: readableName(returned.path) }));
      return null;
    }
    const entry =
      returned.type === 'link' ? { ...returned, target: sanitizePath(returned.target, platform) } : returned;
    const localName = this.#sanitize(this.#interimPathOf(entry.path));
    const path = join(await this.#ensureFolder(posix.dirname(localName)), posix.basename(localName));
    const isNameTaken = !this.#claimName(localName, entry.path);
    const defaultAclBits = await this.defaultAclBitsFor(path);
    const ownPath = this.ownPathOf(entry);
    return {
      entry,
      localName,
      path,
      isNameTaken,
      isDiverted: path !== ownPath,
      isInterim: this.#interimPathOf(entry.path) !== entry.path,
      ownPath,
      isHomeSetting: isHomeSetting(path, this.#home),
      defaultAclBits,
    };
  }

  /** The path of a result if nothing is in its way. */
  ownPathOf({ path }: { readonly path: string }): string {
    const from = leadsOutside(path) ? this.#top : this.#root;
    return join(from, sanitizePath(this.#interimPathOf(path), this.#rules.platform));
  }

  /** The `defaultAclBitsIn` of the folder that contains `path`, cached per folder. */
  async defaultAclBitsFor(path: string): Promise<number | undefined> {
    const folder = dirname(path);
    if (!this.#defaultAclBits.has(folder))
      this.#defaultAclBits.set(folder, await defaultAclBitsIn(folder, this.#rules.store.userFiles));
    return this.#defaultAclBits.get(folder);
  }

  #staysInside(link: StagedLink): boolean {
    const { platform, linkedInputs } = this.#rules;
    if (leadsOutside(link.path)) return linkStaysInside({ ...link, path: this.#withinResults(link.path) }, platform);
    // In a linked folder, `..` does not lead back to the results folder.
    const absolute = join(this.#root, sanitizePath(link.path, platform));
    const withinLinkedFolders = [...(linkedInputs?.keys() ?? [])].flatMap((top) => pathWithin(top, absolute) ?? []);
    return [link.path, ...withinLinkedFolders].every((path) => linkStaysInside({ ...link, path }, platform));
  }

  /** The part of a name outside the results folder that begins with the folder that the task has made, if it has made one. */
  #withinResults(name: string): string {
    const parent = posix.dirname(name);
    const isInResult = this.#rules.resultFolders?.has(parent) === true && this.created.has(join(this.#top, parent));
    return isInResult
      ? posix.join(this.#withinResults(posix.dirname(name)), posix.basename(name))
      : posix.basename(name);
  }

  #interimPathOf(path: string): string {
    const { interimNames } = this.#rules;
    return interimNames === undefined ? path : renamedPath(interimNames, path);
  }

  /** Returns the path sanitised for this platform, with a remark if it changed. */
  #sanitize(path: string): string {
    const name = sanitizePath(path, this.#rules.platform);
    if (name !== path) this.#remarks.push(msg('results.localName', { path: readableName(path), name }));
    return name;
  }

  /** Reserves `localName` for the result at `path`. Returns false if another result has already taken it. */
  #claimName(localName: string, path: string): boolean {
    const folded = foldPath(localName, this.#rules.platform);
    const first = this.#firstByFoldedPath.get(folded) ?? path;
    this.#firstByFoldedPath.set(folded, first);
    return first === path;
  }

  /**
   * Creates a folder and its parents if they are missing. If something else is in the way, especially a symlink, it is
   * left untouched and a folder beside it is used.
   */
  async #ensureFolder(name: string): Promise<string> {
    const cached = name === '.' ? this.#root : this.#folders.get(name);
    if (cached !== undefined) return cached;
    if (leadsOutside(name) && !this.#mayCreate(name)) return this.#existingOutside(name);
    const parent = await this.#ensureFolder(posix.dirname(name));
    const wanted = join(parent, posix.basename(name));
    const isProtected = this.#isProtected(wanted);
    const isUsable = !isProtected && (await this.#tryUseFolder(wanted, name));
    const folder = isUsable ? wanted : await this.#useFolderBeside(wanted, name, isProtected);
    this.#folders.set(name, folder);
    return folder;
  }

  #mayCreate(name: string): boolean {
    const { resultFolders, interimNames } = this.#rules;
    if (posix.basename(name) === '..') return false;
    // A repository's own folder is protected there as it is in the results folder.
    if (name.split('/').some((part) => repositoryFolderName.test(part))) return true;
    const ownNames = new Map([...(interimNames ?? [])].map(([own, interim]) => [interim, own]));
    return resultFolders?.has(renamedPath(ownNames, name)) === true;
  }

  /** The folder was real when the change in it was judged. Throws if it is no longer, so that the results wait for it. */
  async #existingOutside(name: string): Promise<string> {
    const folder = join(this.#top, name);
    if ((await realPath(folder)) !== folder)
      throw failureError('precondition-failed', msg('results.folderAway', { path: readableName(folder) }));
    this.#folders.set(name, folder);
    return folder;
  }

  /** A worker must not be able to add a git hook or an SSH key by itself. */
  #isProtected(folder: string): boolean {
    const parent = dirname(folder);
    const isRepository =
      repositoryFolderName.test(basename(folder)) && (parent === this.#root || !this.created.has(parent));
    return this.#rules.policy.returnsCreatedFiles && (isRepository || isHomeSetting(folder, this.#home));
  }

  async #useFolderBeside(wanted: string, name: string, isProtected: boolean): Promise<string> {
    const isReadOnly = !isProtected && (await lstat(toFsPath(wanted)).catch(() => null))?.isDirectory() === true;
    for (let count = 1; ; count++) {
      const beside = conflictName(wanted, this.#rules.producerName, count);
      if (!(await this.#tryUseFolder(beside, name))) continue;
      this.#remarks.push(
        msg(isReadOnly ? 'results.folderReadOnly' : 'results.pathBlocked', {
          path: readableName(basename(wanted)),
          other: readableName(basename(beside)),
        }),
      );
      return beside;
    }
  }

  /**
   * Creates the folder if it is missing. Returns false if the path is a file, a symlink that was not an input, or a
   * folder that was read-only before this job.
   */
  async #tryUseFolder(path: string, name: string): Promise<boolean> {
    const target = this.#rules.linkedInputs?.get(path);
    const isLinked = target !== undefined && (await realPath(path).catch(() => null)) === target;
    const found = await lstat(toFsPath(isLinked ? target : path)).catch(() => this.#makeFolder(path, name));
    if (!found.isDirectory()) return false;
    const isOwnWritableFolder = found.uid === process.getuid?.() && (found.mode & 0o300) === 0o300;
    if (isOwnWritableFolder || this.#rules.changes.hasMadeReadOnly(path, found.mode)) return true;
    return succeeds(access(toFsPath(path), constants.W_OK | constants.X_OK));
  }

  async #makeFolder(path: string, name: string): Promise<Stats> {
    const { changes, umask, renamedFolders } = this.#rules;
    const mode = creationMode({ mode: 0o777 }, { umask, defaultAclBits: await this.defaultAclBitsFor(path) });
    const version: Version = renamedFolders?.get(name) ?? { type: 'folder', mode };
    const step = changes.creating(path, version);
    if ((await changes.runSteps([step])).get(step)?.type === 'done') this.created.add(path);
    return lstat(toFsPath(path));
  }
}

/** Whether a symlink cannot lead out of the folder it is placed in, whatever else that folder contains. */
export function linkStaysInside({ path, target }: StagedLink, platform: NodeJS.Platform): boolean {
  const hasWindowsDriveOrSeparator = platform === 'win32' && /^[A-Za-z]:|\\/.test(target);
  if (target.startsWith('/') || hasWindowsDriveOrSeparator) return false;
  const parts = target.split('/').filter((part) => part !== '' && part !== '.');
  const firstName = parts.findIndex((part) => part !== '..');
  const levelsUp = firstName < 0 ? parts.length : firstName;
  // A `..` after a name is refused, because that name may be another link.
  return levelsUp < path.split('/').length && !parts.slice(levelsUp).includes('..');
}
