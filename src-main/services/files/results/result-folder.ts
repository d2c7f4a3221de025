import { constants, type Stats } from 'node:fs';
import { access, chmod, lstat, mkdir, symlink, utimes } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, posix } from 'node:path';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry, StagedFile, StagedFolder, StagedLink } from '../../../../shared/domain/task.ts';
import { storedText, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { AppendedFiles } from '../../../formats/job-records.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import { readAttributes, writeAttributes } from '../../../os/extended-attributes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { removeFile, renameFile } from '../../../os/single-files.ts';
import type { ContentStore, RetainedBlobs } from '../../../ports/content-store.ts';
import type { KeyedMutex } from '../../common/concurrency.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';
import { succeeds } from '../../common/succeeds.ts';
import { readLinkTarget } from '../inputs/folder-walk.ts';
import { isSameContent, isSameFile } from '../manifests/compare-files.ts';
import { foldPath, sanitizePath } from '../manifests/portable-paths.ts';
import { withLinkFallback } from '../manifests/symlink-fallback.ts';
import { conflictName } from '../paths/name-suffix.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realPath } from '../paths/real-path.ts';
import { addedPart, appendOnce, appendRuleFor, type AppendJournal } from './appended-results.ts';
import { keepOwnership, resultMode } from './result-modes.ts';

export interface ResultSource {
  readonly store: ContentStore;
  /** Locks by path, so that a destination cannot change between checking it and writing it. */
  readonly mutex: KeyedMutex;
  /** The user-facing name of the results' producer: `job 81`, `task 81.3`. */
  readonly from: string;
  /** Whether results replace existing files. */
  readonly overwrite: boolean;
  /**
   * Whether the worker chose the paths, because no pattern named them. Such results never replace an input or land in
   * configuration files.
   */
  readonly isUnnamed: boolean;
  /** Present if the folder is a project, whose files are replaced unless the user has changed them meanwhile. */
  readonly project?: { readonly namedOutputs: ReadonlySet<string> } | undefined;
  /** Whether the inputs were at their own paths in this folder, so that a missing one has been deleted or moved. */
  readonly heldInputs?: boolean;
  /** The links that count as folders while they have these targets. */
  readonly linkedInputs?: ReadonlyMap<string, string>;
  /** The folder of `--state`, whose files are meant to change. */
  readonly state?: string | undefined;
  readonly appends?: (AppendJournal & { readonly files: AppendedFiles }) | undefined;
  /** Whether the job names no log, so that one among its results may be a program's own, which it has appended to. */
  readonly hasUnknownLogs?: boolean;
  /** Submission time by this machine's clock. */
  readonly submittedAt: number;
  readonly umask: number;
  /** The platform whose file name rules apply to the folder. */
  readonly platform: NodeJS.Platform;
  /** Returns the blobs that the store must retain for anything other than this task. */
  kept(): Promise<RetainedBlobs>;
  /** Returns the task's inputs by path. */
  sent(): Promise<ReadonlyMap<string, StagedEntry>>;
  /** With `newOnly`, whether the file is the same command's result for another input. */
  isFromSkippedTask?(path: string): Promise<boolean>;
  /** Whether the file is the result of a later submission of the same command, which has overtaken this one. */
  isFromLaterRun?(path: string): Promise<boolean>;
  /** If the file at `path` is an unmodified result, returns its producer in the format of `from`; otherwise null. */
  broughtBy(path: string): Promise<{ readonly name: string; readonly isThisTask: boolean } | null>;
}

interface Destination {
  /** The entry's path, sanitised for this platform. */
  readonly held: string;
  readonly wanted: string;
  /** Whether another result of the same task maps to this path; the two differ only on other platforms. */
  readonly isTaken: boolean;
}

interface PlannedFile {
  readonly file: StagedFile;
  readonly spot: Destination;
}

const batchFilesMax = 1_024;
const overlapFilesMin = 8;
const concurrentPacks = 12;
const setGroupBit = 0o2000;

/** Entries of a home folder that hold the user's settings and start-up programs. */
export const homeConfiguration = /^(\.|(AppData|Library)$)/i;
/** Folders whose files are run as hooks. */
export const repository = /^\.(git|hg)$/i;

/** Groups consecutive small files that share a blob, so that they are written together. */
function batchByBlob(entries: readonly StagedEntry[]): readonly (readonly StagedEntry[])[] {
  const groups: StagedEntry[][] = [];
  for (const entry of entries) {
    const group = groups.at(-1);
    const first = group?.[0];
    const goesAlong = entry.type === 'file' && first?.type === 'file' && first.hash === entry.hash;
    if (group !== undefined && goesAlong && entry.bytes <= pieceBytes && group.length < batchFilesMax)
      group.push(entry);
    else groups.push([entry]);
  }
  return groups;
}

/**
 * Writes results into a user's folder without destroying anything. An input may be replaced by its modified version.
 * Another job's result is renamed to say whose it is; any other file keeps its name, and the result is written beside
 * it. Nothing is written through an existing symlink, except for `linkedInputs`.
 */
export class ResultFolder {
  readonly #root: string;
  readonly #source: ResultSource;
  /** Sentences for the user about results that are not where one would expect them. */
  readonly remarks: Text[] = [];
  readonly #folders = new Map<string, string>();
  /** The first result placed at each path, keyed by the path as this platform compares it. */
  readonly #taken = new Map<string, string>();
  /** Folders that did not exist before. */
  readonly #created = new Set<string>();
  #home: string | null = null;
  /** The inputs that were in the folder when the job was submitted. */
  #originals: ReadonlyMap<string, StagedEntry> = new Map();

  constructor(root: string, source: ResultSource) {
    this.#root = root;
    this.#source = source;
  }

  /** Writes `results` into the existing folder, or into its subfolder `own`. Throws a FailureError or a file system error. */
  async place(results: readonly StagedEntry[], own: string | null): Promise<void> {
    const { entries, remarks } = await withLinkFallback(results, this.#root, { needsFolder: true });
    this.remarks.push(...remarks);
    this.#folders.set('.', (await realPath(this.#root)) ?? this.#root);
    if (this.#source.isUnnamed && entries.length > 0) this.#home = await realPath(homedir());
    if (own === null && this.#source.heldInputs === true && !this.#source.overwrite)
      this.#originals = await this.#source.sent();
    const others = await this.#placeAppended(entries);
    if (own !== null) {
      const inner = await this.#ensureFolder(own);
      this.#folders.clear();
      this.#folders.set('.', inner);
    }
    const made: { readonly path: string; readonly entry: StagedFolder }[] = [];
    const lockKeyOf = ({ path }: StagedEntry): string => join(this.#root, own ?? '', path).toLowerCase();
    const writing: Promise<void>[] = [];
    try {
      for (const group of batchByBlob(others)) {
        const [entry] = group;
        if (entry?.type === 'folder') {
          made.push({ path: await this.#ensureFolder(this.#sanitize(entry.path)), entry });
          continue;
        }
        const files: PlannedFile[] = [];
        for (const file of filesOf(group)) files.push({ file, spot: await this.#destinationOf(file) });
        // Packs of small files are written side by side, and share their syncs. Everything else keeps its order.
        const mayOverlap = files.length >= overlapFilesMin && !files.some(({ spot }) => spot.isTaken);
        await (mayOverlap ? writing.at(-concurrentPacks) : Promise.all(writing).then(() => (writing.length = 0)));
        const placing = this.#source.mutex.runAll(group.map(lockKeyOf), () =>
          entry?.type === 'link' ? this.#placeLink(entry) : this.#placeFiles(files),
        );
        placing.catch(() => undefined);
        if (mayOverlap) writing.push(placing);
        else await placing;
      }
      await Promise.all(writing);
    } finally {
      await Promise.allSettled(writing);
    }
    // Set folder modes and times last, innermost first: a read-only folder accepts no files, and each new file changes
    // its mtime.
    for (const { path, entry } of made.sort((left, right) => right.path.length - left.path.length)) {
      // As with `mkdir -p`, an existing folder is left unchanged, unless it was an input that the task changed.
      const wasInput = !this.#created.has(path);
      if (wasInput && (await this.#source.sent()).get(entry.path)?.type !== 'folder') continue;
      const found = await lstat(toFsPath(path));
      if (found.isSymbolicLink()) continue;
      const mode = resultMode(entry.mode, { umask: this.#source.umask, replaced: wasInput ? found : null, wasInput });
      await chmod(toFsPath(path), mode | (found.mode & setGroupBit));
      if (entry.modifiedMs !== null) await utimes(toFsPath(path), entry.modifiedMs / 1_000, entry.modifiedMs / 1_000);
    }
  }

  /** Adds new lines to the files that all tasks share. Returns the other entries. */
  async #placeAppended(entries: readonly StagedEntry[]): Promise<readonly StagedEntry[]> {
    const { appends, store, mutex, umask } = this.#source;
    if (appends === undefined) return entries;
    const placed = new Set<StagedEntry>();
    for (const file of filesOf(entries)) {
      const rule = appendRuleFor(appends.files, file.path);
      if (rule === null || file.leftover === 'untouched') continue;
      const sent = (await this.#source.sent()).get(file.path);
      const added = sent?.type === 'file' ? await addedPart(file, sent, store) : rule === 'merged' ? file : null;
      if (added === null) continue;
      const { wanted, isTaken } = await this.#destinationOf(file);
      await mutex.runAll([join(this.#root, file.path).toLowerCase()], async () => {
        const found = await lstat(toFsPath(wanted)).catch(nullIfNotFound(wanted));
        if (isTaken || found?.isFile() === false) return;
        // The result of a deleted input is kept whole, under another name.
        if (found === null && this.#originals.has(file.path)) return;
        // In another folder, the file begins as a copy of the user's.
        if (found === null && sent?.type === 'file')
          unwrapResult(await store.placeTogether(sent.hash, [{ ...sent, to: wanted }]));
        await appendOnce({ ...added, mode: file.mode & ~umask }, wanted, appends, store);
        if (sent?.type === 'file' && sent.mode !== file.mode)
          await chmod(toFsPath(wanted), resultMode(file.mode, { umask, replaced: found, wasInput: true }));
        placed.add(file);
      });
    }
    return entries.filter((entry) => !placed.has(entry));
  }

  /** Whether the task appended to a file that it was not sent, so that its result lacks the user's lines. */
  async #lacksOldLines(entry: StagedEntry, wanted: string): Promise<boolean> {
    const { appends, store } = this.#source;
    if (entry.type !== 'file' || entry.leftover === 'untouched' || appendRuleFor(appends?.files, entry.path) === null)
      return false;
    const found = await lstat(toFsPath(wanted)).catch(nullIfNotFound(wanted));
    if (found?.isSymbolicLink() === true) return true;
    if (found === null || (await this.#source.sent()).has(entry.path)) return false;
    if ((await this.#source.broughtBy(wanted))?.isThisTask === true) return false;
    // A workspace may still have them from an earlier command.
    return (
      entry.leftover !== 'extended' ||
      found.size > entry.bytes ||
      !(await isSameFile(wanted, { ...entry, bytes: found.size }, store))
    );
  }

  /** Writes the files with free destinations first, in one batch; the others depend on what is already there. */
  async #placeFiles(destinations: readonly PlannedFile[]): Promise<void> {
    const { store } = this.#source;
    const found = await store.statReader.stat(destinations.map(({ spot: destination }) => destination.wanted));
    const isClear = ({ file, spot }: PlannedFile, at: number): boolean =>
      found[at] === null && !spot.isTaken && !this.#originals.has(file.path);
    const { umask } = this.#source;
    await this.#write(
      destinations
        .filter(isClear)
        .map(({ file, spot: destination }) => ({ ...file, mode: file.mode & ~umask, to: destination.wanted })),
    );
    for (const [at, { file, spot: destination }] of destinations.entries()) {
      if (isClear({ file, spot: destination }, at)) continue;
      const before = await lstat(toFsPath(destination.wanted)).catch(nullIfNotFound(destination.wanted));
      const to = await this.#resolveConflict(file, destination, (there) => isSameFile(there, file, store));
      if (to === null) continue;
      const replaced = to === destination.wanted && before?.isFile() === true ? before : null;
      const sent = replaced === null ? undefined : (await this.#source.sent()).get(file.path);
      // Unless the task has changed the permissions, those that the file has now stay.
      const isKept = replaced !== null && sent?.type === 'file' && sent.mode === file.mode;
      const mode = isKept
        ? replaced.mode & 0o777
        : resultMode(file.mode, { umask, replaced, wasInput: sent !== undefined });
      const attributes = replaced === null ? null : await readAttributes(to);
      await this.#write([{ ...file, mode, to }]);
      if (attributes !== null) await writeAttributes(to, attributes, mode);
      if (replaced !== null) await keepOwnership(to, replaced);
    }
  }

  async #write(files: readonly (StagedFile & { readonly to: string })[]): Promise<void> {
    const { store, kept } = this.#source;
    const [first, second] = files;
    if (first === undefined) return;
    unwrapResult(
      second === undefined
        ? await store.place(first, first.to, { ...first, kept, needsFolder: true })
        : await store.placeTogether(
            first.hash,
            files.map((file) => ({ ...file, needsFolder: true })),
          ),
    );
  }

  async #placeLink(entry: StagedLink): Promise<void> {
    const { platform } = this.#source;
    const link = { ...entry, target: sanitizePath(entry.target, platform) };
    // In a linked folder, `..` does not lead back to the results folder.
    const at = join(this.#folders.get('.') ?? this.#root, sanitizePath(entry.path, platform));
    const inLinked = [...(this.#source.linkedInputs?.keys() ?? [])].flatMap((top) => pathWithin(top, at) ?? []);
    if (![entry.path, ...inLinked].every((path) => linkStaysInside({ ...entry, path }, platform))) {
      this.remarks.push(msg('results.linkSkipped', { path: readableName(entry.path) }));
      return;
    }
    const path = await this.#resolveConflict(link, await this.#destinationOf(link), (there) => isSameLink(there, link));
    if (path === null) return;
    const temporary = join(dirname(path), `.${this.#source.from} ${basename(path).slice(0, 50)}.tmp`);
    await removeFile(toFsPath(temporary));
    await symlink(toFsPath(link.target), toFsPath(temporary));
    await renameFile(toFsPath(temporary), toFsPath(path), { retry: true });
  }

  /**
   * Returns the path at which an entry can be written without destroying anything; null if it equals its input and is
   * skipped. `isSameEntry` checks whether a path already holds the entry.
   */
  async #resolveConflict(
    entry: StagedFile | StagedLink,
    { held, wanted, isTaken }: Destination,
    isSameEntry: (path: string) => Promise<boolean>,
  ): Promise<string | null> {
    if (this.#isHomeConfiguration(wanted)) {
      const beside = await findFreeName(wanted, this.#source.from, isSameEntry);
      this.remarks.push(
        msg('results.wouldChangeSettings', { path: readableName(held), other: readableName(basename(beside)) }),
      );
      return beside;
    }
    const original = this.#originals.get(entry.path);
    if (original?.type === 'file' && entry.type === 'file' && (await isFree(wanted))) {
      if (await isSameContent(entry, original, this.#source.store)) return null;
      // The result is kept, because the user may have deleted the input only to make space for it.
      const beside = await findFreeName(wanted, this.#source.from, isSameEntry);
      this.remarks.push(msg('files.inputDeleted', { path: readableName(held), other: readableName(basename(beside)) }));
      return beside;
    }
    if (await this.#lacksOldLines(entry, wanted))
      return this.#placeBeside(wanted, held, isSameEntry, 'results.appendedBeside');
    if ((await isFree(wanted)) || (await isSameEntry(wanted))) return wanted;
    if (isTaken || (await this.#isFromOtherTask(wanted))) return this.#placeBeside(wanted, held, isSameEntry);
    const before = (await this.#source.sent()).get(entry.path);
    if (entry.type === 'file' && entry.leftover !== undefined && (await this.#source.broughtBy(wanted)) === null) {
      if (entry.leftover === 'extended') return this.#placeBeside(wanted, held, isSameEntry);
      this.remarks.push(msg('results.leftoverIgnored', { path: readableName(held) }));
      return null;
    }
    if (await this.#mayReplace(wanted, entry.path, before)) return wanted;
    const producer = await this.#source.broughtBy(wanted);
    if (producer?.isThisTask === true) return wanted;
    if (producer !== null) {
      const owner = producer.name;
      const aside = await findFreeName(wanted, owner);
      await renameFile(toFsPath(wanted), toFsPath(aside), { retry: true });
      this.remarks.push(
        msg('results.renamed', {
          path: readableName(held),
          owner: storedText(owner),
          other: readableName(basename(aside)),
        }),
      );
      return wanted;
    }
    if (before?.type === 'file' && entry.type === 'file' && (await isSameContent(entry, before, this.#source.store)))
      return null;
    return this.#placeBeside(wanted, held, isSameEntry);
  }

  /** Returns where an entry would go if nothing were in the way. */
  async #destinationOf({ path }: StagedFile | StagedLink): Promise<Destination> {
    const held = this.#sanitize(path);
    const wanted = join(await this.#ensureFolder(posix.dirname(held)), posix.basename(held));
    return { held, wanted, isTaken: this.#isTaken(held, path) || this.#isHomeConfiguration(wanted) };
  }

  #isHomeConfiguration(path: string): boolean {
    return dirname(path) === this.#home && homeConfiguration.test(basename(path));
  }

  async #placeBeside(
    wanted: string,
    held: string,
    isSameEntry: (path: string) => Promise<boolean>,
    remark: 'results.existingFileKept' | 'results.appendedBeside' = 'results.existingFileKept',
  ): Promise<string> {
    const beside = await findFreeName(wanted, this.#source.from, isSameEntry);
    this.remarks.push(msg(remark, { path: readableName(held), other: readableName(basename(beside)) }));
    return beside;
  }

  /** Returns the path sanitised for this platform, with a remark if it changed. */
  #sanitize(path: string): string {
    const held = sanitizePath(path, this.#source.platform);
    if (held !== path) this.remarks.push(msg('results.localName', { path: readableName(path), name: held }));
    return held;
  }

  /** Whether another result of the same task maps to this path; the two differ only on other platforms. */
  #isTaken(held: string, path: string): boolean {
    const folded = foldPath(held, this.#source.platform);
    const first = this.#taken.get(folded) ?? path;
    this.#taken.set(folded, first);
    return first !== path;
  }

  /**
   * Whether another task created `path`. Without output patterns such collisions cannot be predicted, and both results
   * must be kept, even with `overwrite`.
   */
  async #isFromOtherTask(path: string): Promise<boolean> {
    const { isUnnamed, submittedAt, overwrite } = this.#source;
    if (isUnnamed && overwrite && (await this.#source.isFromSkippedTask?.(path)) === true) return true;
    if ((await lstat(toFsPath(path))).ctimeMs <= submittedAt) return false;
    return isUnnamed || (await this.#source.isFromLaterRun?.(path)) === true;
  }

  async #mayReplace(path: string, name: string, before: StagedEntry | undefined): Promise<boolean> {
    const { overwrite, isUnnamed, store, project, state } = this.#source;
    if ((await lstat(toFsPath(path))).isDirectory()) return false;
    const mayBeHistory = this.#source.hasUnknownLogs === true && before === undefined && name.endsWith('.log');
    if (mayBeHistory && (await this.#source.broughtBy(path)) === null) return false;
    const isState = state !== undefined && name.startsWith(`${state}/`);
    if (overwrite || (isUnnamed && project === undefined && !isState)) return overwrite;
    if (before === undefined) return project?.namedOutputs.has(name) === true;
    if (before.type === 'file') return isSameFile(path, before, store);
    return before.type === 'link' && isSameLink(path, before);
  }

  /**
   * Returns the folder for this path, creating it if missing. Anything in the way, especially a symlink, is left
   * untouched.
   */
  async #ensureFolder(path: string): Promise<string> {
    const known = this.#folders.get(path);
    if (known !== undefined) return known;
    const above = await this.#ensureFolder(posix.dirname(path));
    const wanted = join(above, posix.basename(path));
    // A worker must not be able to add a git hook or an SSH key by itself.
    const isProtected =
      this.#source.isUnnamed &&
      (this.#isHomeConfiguration(wanted) ||
        (repository.test(basename(wanted)) && (above === this.#folders.get('.') || !this.#created.has(above))));
    const folder = (isProtected ? null : await this.#tryUseFolder(wanted)) ?? (await this.#useFolderBeside(wanted));
    this.#folders.set(path, folder);
    return folder;
  }

  async #useFolderBeside(wanted: string): Promise<string> {
    for (let count = 1; ; count++) {
      const beside = conflictName(wanted, this.#source.from, count);
      const folder = await this.#tryUseFolder(beside);
      if (folder === null) continue;
      this.remarks.push(
        msg('results.pathBlocked', { path: readableName(basename(wanted)), other: readableName(basename(beside)) }),
      );
      return folder;
    }
  }

  /**
   * Returns null if the path holds anything but a writable folder, including a symlink that was no input. An earlier result may be
   * a read-only folder.
   */
  async #tryUseFolder(path: string): Promise<string | null> {
    const place = toFsPath(path);
    const make = async (): Promise<Stats> => {
      await mkdir(place, 0o777 & ~this.#source.umask).then(
        () => this.#created.add(path),
        (error: NodeJS.ErrnoException) => {
          if (error.code !== 'EEXIST') throw error;
        },
      );
      return lstat(place);
    };
    const target = this.#source.linkedInputs?.get(path);
    const isLinked = target !== undefined && (await realPath(path).catch(() => null)) === target;
    const found = await lstat(isLinked ? toFsPath(target) : place).catch(make);
    if (!found.isDirectory()) return null;
    const isOwnAndOpen = found.uid === process.getuid?.() && (found.mode & 0o300) === 0o300;
    return isOwnAndOpen || (await succeeds(access(place, constants.W_OK | constants.X_OK))) ? path : null;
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

const isFree = (path: string): Promise<boolean> =>
  lstat(toFsPath(path)).then(
    () => false,
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return true;
      throw error;
    },
  );

const isSameLink = async (path: string, { target }: StagedLink): Promise<boolean> =>
  readLinkTarget(path).then(
    (there) => there === target,
    () => false,
  );

/**
 * Returns a name like `report (from job 81).pdf`, adding a number while the name is taken by something that
 * `isSameEntry` does not recognise.
 */
async function findFreeName(
  path: string,
  from: string,
  isSameEntry: (path: string) => Promise<boolean> = () => Promise.resolve(false),
): Promise<string> {
  for (let count = 1; ; count++) {
    const name = conflictName(path, from, count);
    if ((await isFree(name)) || (await isSameEntry(name))) return name;
  }
}
