import { constants, type Stats } from 'node:fs';
import { access, chmod, lstat, mkdir, symlink, utimes } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, posix } from 'node:path';
import { assert } from '../../../../shared/assert.ts';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry, StagedFile, StagedFolder, StagedLink } from '../../../../shared/domain/task.ts';
import { storedText, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { fateOf } from '../../../core/delivery/file-fate.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { Version } from '../../../formats/change-log.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import { readAttributes, writeAttributes, keepOwnership } from '../../../os/extended-attributes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { removeFile, renameFile } from '../../../os/single-files.ts';
import type { RetainedBlobs } from '../../../ports/content-store.ts';
import type { KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import { readVersion, statsAt } from '../changes/versions.ts';
import { foldPath, sanitizePath } from '../manifests/portable-paths.ts';
import { withLinkFallback } from '../manifests/symlink-fallback.ts';
import { conflictName } from '../paths/name-suffix.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realPath } from '../paths/real-path.ts';
import { appendOnce, appendRuleFor } from './appended-results.ts';
import { type Findings, type ResultPolicy, type Spot, examine, givenVersions, holds } from './file-facts.ts';
import type { Replacement } from './task-changes.ts';

export interface ResultSource extends ResultPolicy {
  /** Locks by path, so that a destination cannot change between checking it and writing it. */
  readonly mutex: KeyedMutex;
  /** The user-facing name of the results' producer: `job 81`, `task 81.3`. */
  readonly from: string;
  /** The links that count as folders while they have these targets. */
  readonly linkedInputs?: ReadonlyMap<string, string>;
  readonly umask: number;
  /** The platform whose file name rules apply to the folder. */
  readonly platform: NodeJS.Platform;
  /** Returns the blobs that the store must retain for anything other than this task. */
  kept(): Promise<RetainedBlobs>;
  /** Whether the input of this name was read from `path`. */
  isSentFrom(name: string, path: string): boolean;
}

interface Planned {
  readonly entry: StagedFile | StagedLink;
  readonly spot: Spot;
}

/** A result that takes the place of a file. */
type Replacing = Planned & Findings & Replacement;

const besideRemarks = {
  setting: 'results.wouldChangeSettings',
  'input-gone': 'files.inputDeleted',
  'old-lines': 'results.appendedBeside',
  sibling: 'results.existingFileKept',
  'in-use': 'results.databaseOpen',
  existing: 'results.existingFileKept',
  'no-room': 'results.noRoomToReplace',
} as const;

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

/** Writes one task's results into a user's folder as `fateOf` decides. Nothing is written through an existing symlink, except for `linkedInputs`. */
export class ResultFolder {
  readonly #root: string;
  readonly #source: ResultSource;
  /** Sentences for the user about results that are not where one would expect them. */
  readonly remarks: Text[] = [];
  /** The results whose new lines were added to a file. */
  readonly appended = new Set<StagedEntry>();
  readonly #folders = new Map<string, string>();
  /** The first result placed at each path, keyed by the path as this platform compares it. */
  readonly #taken = new Map<string, string>();
  /** Folders that did not exist before. */
  readonly #created = new Set<string>();
  #home: string | null = null;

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
    // Files that all tasks append to are never in a task's own folder.
    const shared = own === null ? [] : await this.#placeShared(entries);
    const others = entries.filter((entry) => !shared.includes(entry));
    if (own !== null) {
      const inner = await this.#ensureFolder(own);
      this.#folders.clear();
      this.#folders.set('.', inner);
    }
    const made: { readonly path: string; readonly entry: StagedFolder }[] = [];

    const writing: Promise<void>[] = [];
    try {
      for (const group of batchByBlob(others)) {
        const [entry] = group;
        if (entry?.type === 'folder') {
          made.push({ path: await this.#ensureFolder(this.#sanitize(entry.path)), entry });
          continue;
        }
        const files: Planned[] = [];
        for (const each of group)
          files.push(...[(each.type === 'folder' ? null : await this.#plan(each)) ?? []].flat());
        // Packs of small files are written side by side, and share their syncs. Everything else keeps its order.
        const mayOverlap = files.length >= overlapFilesMin && !files.some(({ spot }) => spot.isNameTaken);
        await (mayOverlap ? writing.at(-concurrentPacks) : Promise.all(writing).then(() => (writing.length = 0)));
        const keys = files.map(({ spot }) => spot.wanted.toLowerCase());
        const placing = this.#source.mutex.runAll(keys, () => this.#placeGroup(files));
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
      if (wasInput && this.#source.given(entry.path)?.type !== 'folder') continue;
      const found = await lstat(toFsPath(path));
      if (found.isSymbolicLink()) continue;
      const mode = resultMode(entry.mode, { umask: this.#source.umask, replaced: wasInput ? found : null, wasInput });
      await this.#source.changes.changingMode(path, found.mode & 0o777, mode);
      await chmod(toFsPath(path), mode | (found.mode & setGroupBit));
      if (entry.modifiedMs !== null) await utimes(toFsPath(path), entry.modifiedMs / 1_000, entry.modifiedMs / 1_000);
    }
  }

  /** Returns the entries whose lines it has added to files in the job's folder. */
  async #placeShared(entries: readonly StagedEntry[]): Promise<readonly StagedEntry[]> {
    const { appends, mutex } = this.#source;
    for (const file of filesOf(entries)) {
      const planned = appendRuleFor(appends?.files, file.path) === null ? null : await this.#plan(file);
      if (planned === null) continue;
      await mutex.runAll([planned.spot.wanted.toLowerCase()], async () => {
        const findings = await examine(file, planned.spot, this.#source);
        if (fateOf(findings.facts).action === 'append') await this.#append(file, planned.spot, findings);
      });
    }
    return [...this.appended];
  }

  /** Writes the files with free destinations first, in one batch; the others depend on what is already there. */
  async #placeGroup(group: readonly Planned[]): Promise<void> {
    const { store, umask, changes, appends } = this.#source;
    const found = await store.statReader.stat(group.map(({ spot }) => spot.wanted));
    const isNew = ({ entry, spot }: Planned, at: number): boolean =>
      found[at] === null &&
      entry.type === 'file' &&
      !spot.isNameTaken &&
      !spot.isHomeSetting &&
      this.#source.given(entry.path) === undefined &&
      appendRuleFor(appends?.files, entry.path) === null;
    const created = group.filter(isNew);
    await changes.creating(created.map(({ entry, spot }) => ({ path: spot.wanted, after: changes.versionOf(entry) })));
    await this.#write(
      created.flatMap(({ entry, spot }) =>
        entry.type === 'file' ? { ...entry, mode: entry.mode & ~umask, to: spot.wanted } : [],
      ),
    );
    const replacing: Replacing[] = [];
    for (const planned of group.filter((each, at) => !isNew(each, at)))
      replacing.push(...(await this.#follow(planned)));
    await this.#replace(replacing);
  }

  /** Carries out an entry's fate. A replacement is only returned, so that those of a group share their syncs. */
  async #follow({ entry, spot }: Planned): Promise<readonly Replacing[]> {
    const { store, changes, from } = this.#source;
    const findings = await examine(entry, spot, this.#source);
    const { facts, found, producer, given } = findings;
    const [fate, path] = [fateOf(facts), spot.wanted];
    const isCollision =
      facts.producer === 'sibling' &&
      (facts.returned === 'created' || facts.returned === 'edited') &&
      fate.action !== 'append';
    if (isCollision && (facts.here !== 'returned' || found?.size !== 0))
      await changes.collided(path, facts.here !== 'returned' || facts.returned === 'edited');
    if (fate.action === 'append') await this.#append(entry, spot, findings);
    else if (fate.action === 'beside') await this.#placeBeside(entry, spot, findings, fate.reason);
    else if (fate.action === 'discard')
      this.remarks.push(msg('results.leftoverIgnored', { path: readableName(spot.held) }));
    if (facts.returned === 'cached' && found === null)
      this.remarks.push(msg('results.fromEarlierRun', { path: readableName(spot.held) }));
    if (fate.action !== 'write' && fate.action !== 'replace' && fate.action !== 'set-aside') return [];

    const before =
      facts.here === 'returned' && found !== null
        ? withMode(changes.versionOf(entry), found)
        : await readVersion(store, path, found);
    if (before === null) await this.#create(entry, path);
    else if (fate.action === 'set-aside') {
      const owner = producer?.name ?? from;
      const aside = await findFreeName(path, owner);
      await changes.settingAside(entry, path, aside, before);
      await renameFile(toFsPath(path), toFsPath(aside), { retry: true });
      this.remarks.push(
        msg('results.renamed', {
          path: readableName(spot.held),
          owner: storedText(owner),
          other: readableName(basename(aside)),
        }),
      );
      await this.#put(entry, path, null);
    } else {
      const isSeen = fate.action === 'write' || findings.isGivenVersion || changes.isWritten(path);
      const isRerun = given === undefined && producer?.isRepeatable === true;
      return [{ entry, spot, ...findings, path, before, note: isSeen ? undefined : isRerun ? 'rerun' : 'unseen' }];
    }
    return [];
  }

  /** Without room for a copy, only the replacements that releases have always made go ahead. */
  async #replace(all: readonly Replacing[]): Promise<void> {
    if (all.length === 0) return;
    const released = new Set<Replacement>(
      all.filter(({ facts }) => ['write', 'replace'].includes(fateOf({ ...facts, applies: false }).action)),
    );
    const unkept = await this.#source.changes.replacing(all, (each) => released.has(each));
    for (const each of all) {
      const { entry, spot, path, found } = each;
      if (unkept.has(each) && !released.has(each)) await this.#placeBeside(entry, spot, each, 'no-room');
      else await this.#put(entry, path, found?.isFile() === true ? found : null);
      if (unkept.has(each) && released.has(each))
        this.remarks.push(msg('results.replacedWithoutCopy', { path: readableName(spot.held) }));
    }
  }

  async #placeBeside(
    entry: StagedFile | StagedLink,
    { held, wanted }: Spot,
    { facts, given, added }: Findings,
    reason: keyof typeof besideRemarks,
  ): Promise<void> {
    const { store, changes, from } = this.#source;
    const beside = await findFreeName(wanted, from, (path) => holds(path, entry, store));
    this.remarks.push(msg(besideRemarks[reason], { path: readableName(held), other: readableName(basename(beside)) }));
    const isHeldBack =
      given !== undefined &&
      given.type !== 'folder' &&
      facts.returned === 'edited' &&
      reason !== 'setting' &&
      this.#source.isSentFrom(entry.path, wanted);
    const [version] = isHeldBack ? await givenVersions([{ given, path: wanted }], this.#source) : [];
    if (version !== undefined)
      await changes.holdingBack(entry, { path: wanted, beside, given: version, isAppend: added !== null });
    await this.#create(entry, beside);
  }

  /** Adds the task's new lines to the file that all tasks share. */
  async #append(entry: StagedFile | StagedLink, { wanted }: Spot, { found, given, added }: Findings): Promise<void> {
    const { appends, store, umask, changes } = this.#source;
    assert(appends !== undefined && added !== null && entry.type === 'file', 'the task has added lines');
    // In another folder, the file begins as a copy of the user's.
    if (found === null && given?.type === 'file')
      unwrapResult(await store.placeTogether(given.hash, [{ ...given, to: wanted }]));
    const before = changes.isWritten(wanted) ? undefined : await readVersion(store, wanted, found);
    const record = async (path: string, offset: number): Promise<void> => {
      await changes.appending(wanted, offset, added.text, before);
      await appends.record(path, offset, added.text.isLines ? added.text : undefined);
    };
    await appendOnce({ ...added, mode: entry.mode & ~umask }, wanted, { ...appends, record }, store);
    if (given?.type === 'file' && given.mode !== entry.mode)
      await chmod(toFsPath(wanted), resultMode(entry.mode, { umask, replaced: found, wasInput: true }));
    this.appended.add(entry);
  }

  async #create(entry: StagedFile | StagedLink, path: string): Promise<void> {
    await this.#source.changes.creating([{ path, after: this.#source.changes.versionOf(entry) }]);
    await this.#put(entry, path, null);
  }

  /** Writes an entry atomically. A file takes over the owner and the attributes of the one that it has `replaced`. */
  async #put(entry: StagedFile | StagedLink, to: string, replaced: Stats | null): Promise<void> {
    const { umask, from } = this.#source;
    if (entry.type === 'link') {
      const temporary = join(dirname(to), `.${from} ${basename(to).slice(0, 50)}.tmp`);
      await removeFile(toFsPath(temporary));
      await symlink(toFsPath(entry.target), toFsPath(temporary));
      return renameFile(toFsPath(temporary), toFsPath(to), { retry: true });
    }
    const given = this.#source.given(entry.path);
    // Unless the task has changed the permissions, those that the file has now stay.
    const isKept = replaced !== null && given?.type === 'file' && given.mode === entry.mode;
    const mode = isKept
      ? replaced.mode & 0o777
      : resultMode(entry.mode, { umask, replaced, wasInput: given !== undefined });
    const attributes = replaced === null ? null : await readAttributes(to);
    await this.#write([{ ...entry, mode, to }]);
    if (attributes !== null) await writeAttributes(to, attributes, mode);
    if (replaced !== null) await keepOwnership(to, replaced);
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

  /** Returns where an entry would go if nothing were in the way; null for a link that would lead out of the folder. */
  async #plan(returned: StagedFile | StagedLink): Promise<Planned | null> {
    const { platform, linkedInputs } = this.#source;
    const entry =
      returned.type === 'link' ? { ...returned, target: sanitizePath(returned.target, platform) } : returned;
    if (returned.type === 'link') {
      // In a linked folder, `..` does not lead back to the results folder.
      const at = join(this.#folders.get('.') ?? this.#root, sanitizePath(returned.path, platform));
      const inLinked = [...(linkedInputs?.keys() ?? [])].flatMap((top) => pathWithin(top, at) ?? []);
      if (![returned.path, ...inLinked].every((path) => linkStaysInside({ ...returned, path }, platform))) {
        this.remarks.push(msg('results.linkSkipped', { path: readableName(returned.path) }));
        return null;
      }
    }
    const held = this.#sanitize(entry.path);
    const wanted = join(await this.#ensureFolder(posix.dirname(held)), posix.basename(held));
    return {
      entry,
      spot: {
        held,
        wanted,
        isNameTaken: this.#isTaken(held, entry.path),
        isHomeSetting: this.#isHomeConfiguration(wanted),
      },
    };
  }

  #isHomeConfiguration(path: string): boolean {
    return dirname(path) === this.#home && homeConfiguration.test(basename(path));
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
      const mode = 0o777 & ~this.#source.umask;
      await this.#source.changes.creating([{ path, after: { type: 'folder', mode } }]);
      await mkdir(place, mode).then(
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

const withMode = (version: Version, { mode, mtimeMs }: Stats): Version =>
  version.type === 'file' ? { ...version, mode: mode & 0o777, modifiedMs: mtimeMs } : version;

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
    if ((await statsAt(name)) === null || (await isSameEntry(name))) return name;
  }
}

/** The permission bits of a result, as close as possible to what the same command would have left locally. */
function resultMode(
  made: number,
  {
    umask,
    replaced,
    wasInput,
  }: { readonly umask: number; readonly replaced: Stats | null; readonly wasInput: boolean },
): number {
  if (replaced === null) return made & ~umask;
  const old = replaced.mode & 0o777;
  // The task received the file with the old bits, so any difference is the process's own chmod.
  if (wasInput) return made & (~umask | old);
  // Overwriting a file keeps its permissions, but a result that the process made private stays private.
  const executable = made & 0o111 & (old >> 2);
  return ((old & 0o666) | executable) & ((made & 0o077) === 0 ? 0o700 : 0o777);
}
