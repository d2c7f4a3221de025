import { constants, type Stats } from 'node:fs';
import { access, chmod, lstat, mkdir, rm, symlink, utimes } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, posix } from 'node:path';
import { readableName } from '../../../shared/domain/file-names.ts';
import { valueOf } from '../../../shared/domain/failure.ts';
import type { StagedEntry, StagedFile, StagedFolder, StagedLink } from '../../../shared/domain/task.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import type { ContentStore, KeptContents } from '../../ports/content-store.ts';
import type { Turns } from '../common/concurrency.ts';
import { patientRename } from '../../patient-rename.ts';
import { systemPath } from '../../system-path.ts';
import { succeeds } from '../common/succeeds.ts';
import { linkTarget, realPath } from './folder-walk.ts';
import { foldedPath, holdablePath } from './foreign-names.ts';
import { withAddition } from './free-names.ts';
import { keepOwnership, resultMode } from './result-modes.ts';
import { isSameContent, isSameFile } from './same-bytes.ts';
import { filesOf } from './staged-entries.ts';
import { withLinkFallback } from './link-copies.ts';

export interface ResultSource {
  readonly store: ContentStore;
  /** By path: what is there must not change between the look and the placing. */
  readonly turns: Turns;
  /** Who brings them, as people call it: `job 81`, `task 81.3`. */
  readonly from: string;
  /** Takes the place of whatever is there. */
  readonly overwrite: boolean;
  /** No pattern named these results: the worker chose the paths. They replace no input, and stay out of configuration. */
  readonly isUnnamed: boolean;
  /** By this machine's clock. */
  readonly submittedAt: number;
  readonly umask: number;
  /** Whose names the folder takes. */
  readonly platform: NodeJS.Platform;
  /** What the store must keep for others than this task. */
  kept(): Promise<KeptContents>;
  /** What the task was given, by its path. */
  sent(): Promise<ReadonlyMap<string, StagedEntry>>;
  /** Whose result a file is that lies there as it was brought: in the words of `from`; null when it is nobody's. */
  broughtBy(path: string): Promise<string | null>;
}

interface Spot {
  /** The path under which this system can hold it. */
  readonly held: string;
  readonly wanted: string;
  /** Whether another result of the same task has this path, which are two only elsewhere. */
  readonly isTaken: boolean;
}

const togetherMax = 1_024;
const setGroupBit = 0o2000;

/** Where a home folder has the settings and start-up programs of its user. */
const homeConfiguration = /^(\.|(AppData|Library)$)/i;
/** Folders whose files are run as hooks. */
const repository = /^\.(git|hg)$/i;

/** Small files that share a content, one after the other in the list. */
function placedTogether(entries: readonly StagedEntry[]): readonly (readonly StagedEntry[])[] {
  const groups: StagedEntry[][] = [];
  for (const entry of entries) {
    const group = groups.at(-1);
    const first = group?.[0];
    const goesAlong = entry.type === 'file' && first?.type === 'file' && first.hash === entry.hash;
    if (group !== undefined && goesAlong && entry.bytes <= pieceBytes && group.length < togetherMax) group.push(entry);
    else groups.push([entry]);
  }
  return groups;
}

/**
 * Puts results into a folder of a person without taking anything away. What was sent may be replaced by what became of it. The
 * result of another job makes room under a name that says whose it is; any other file keeps its name, and the result
 * lies beside it. Nothing is written through a link that lies there, wherever it leads.
 */
export class ResultFolder {
  readonly #root: string;
  readonly #source: ResultSource;
  /** What lies elsewhere than one would look for it, in sentences. */
  readonly remarks: string[] = [];
  readonly #folders = new Map<string, string>();
  /** What came to lie under a path, by that as this system tells it from others. */
  readonly #taken = new Map<string, string>();
  /** Folders that did not exist before. */
  readonly #created = new Set<string>();
  #home: string | null = null;

  constructor(root: string, source: ResultSource) {
    this.#root = root;
    this.#source = source;
  }

  /** Into the folder itself, or one in it that is called `own`. Throws a FailureError, or what the system answers. */
  async place(results: readonly StagedEntry[], own: string | null): Promise<void> {
    const { entries, remarks } = await withLinkFallback(results, this.#root);
    this.remarks.push(...remarks);
    this.#folders.set('.', (await realPath(this.#root)) ?? (await this.#makeRoot()));
    if (this.#source.isUnnamed && entries.length > 0) this.#home = await realPath(homedir());
    if (own !== null) {
      const inner = await this.#folderAt(own);
      this.#folders.clear();
      this.#folders.set('.', inner);
    }
    const made: { readonly path: string; readonly entry: StagedFolder }[] = [];
    const turnOf = ({ path }: StagedEntry): string => join(this.#root, own ?? '', path).toLowerCase();
    for (const group of placedTogether(entries)) {
      const [entry] = group;
      if (entry?.type === 'folder') made.push({ path: await this.#folderAt(this.#held(entry.path)), entry });
      else
        await this.#source.turns.runAll(group.map(turnOf), () =>
          entry?.type === 'link' ? this.#placeLink(entry) : this.#placeFiles(filesOf(group)),
        );
    }
    // Last, and inner ones first: a folder that may not be written to takes no files, and each file changes its date.
    for (const { path, entry } of made.sort((left, right) => right.path.length - left.path.length)) {
      // As with `mkdir -p`, a folder that was there stays as it is, unless the task was given it and changed it.
      const wasInput = !this.#created.has(path);
      if (wasInput && (await this.#source.sent()).get(entry.path)?.type !== 'folder') continue;
      const found = await lstat(systemPath(path));
      const mode = resultMode(entry.mode, { umask: this.#source.umask, replaced: wasInput ? found : null, wasInput });
      await chmod(systemPath(path), mode | (found.mode & setGroupBit));
      if (entry.modifiedMs !== null) await utimes(systemPath(path), entry.modifiedMs / 1_000, entry.modifiedMs / 1_000);
    }
  }

  async #makeRoot(): Promise<string> {
    await mkdir(systemPath(this.#root), { recursive: true, mode: 0o777 & ~this.#source.umask });
    return (await realPath(this.#root)) ?? this.#root;
  }

  /** Those in whose place nothing lies go first, together: what becomes of the others depends on what is there. */
  async #placeFiles(files: readonly StagedFile[]): Promise<void> {
    const { store } = this.#source;
    const spots: { readonly file: StagedFile; readonly spot: Spot }[] = [];
    for (const file of files) spots.push({ file, spot: await this.#spotOf(file) });
    const found = await store.looks.look(spots.map(({ spot }) => spot.wanted));
    const isClear = ({ spot }: (typeof spots)[number], at: number): boolean => found[at] === null && !spot.isTaken;
    const { umask } = this.#source;
    await this.#write(
      spots.filter(isClear).map(({ file, spot }) => ({ ...file, mode: file.mode & ~umask, to: spot.wanted })),
    );
    for (const [at, { file, spot }] of spots.entries()) {
      if (found[at] === null && !spot.isTaken) continue;
      const before = await lstat(systemPath(spot.wanted)).catch(() => null);
      const to = await this.#placeFor(file, spot, (there) => isSameFile(there, file, store));
      if (to === null) continue;
      const replaced = to === spot.wanted && before?.isFile() === true ? before : null;
      const wasInput = replaced !== null && (await this.#source.sent()).has(file.path);
      await this.#write([{ ...file, mode: resultMode(file.mode, { umask, replaced, wasInput }), to }]);
      if (replaced !== null) await keepOwnership(to, replaced);
    }
  }

  async #write(files: readonly (StagedFile & { readonly to: string })[]): Promise<void> {
    const { store, kept } = this.#source;
    const [first, second] = files;
    if (first === undefined) return;
    valueOf(
      second === undefined
        ? await store.place(first, first.to, { ...first, kept })
        : await store.placeTogether(first.hash, files),
    );
  }

  async #placeLink(entry: StagedLink): Promise<void> {
    const { platform } = this.#source;
    const link = { ...entry, target: holdablePath(entry.target, platform) };
    if (!staysInside(entry, platform)) {
      this.remarks.push(`${readableName(entry.path)} is a link out of its folder and was left out.`);
      return;
    }
    const path = await this.#placeFor(link, await this.#spotOf(link), (there) => isSameLink(there, link));
    if (path === null) return;
    const temporary = join(dirname(path), `.${this.#source.from} ${basename(path).slice(0, 50)}.tmp`);
    await rm(systemPath(temporary), { force: true });
    await symlink(systemPath(link.target), systemPath(temporary));
    await patientRename(systemPath(temporary), systemPath(path));
  }

  /**
   * Where an entry can go without taking anything away; null where it is no news. `isIt` tells whether it lies there already.
   */
  async #placeFor(
    entry: StagedFile | StagedLink,
    { held, wanted, isTaken }: Spot,
    isIt: (path: string) => Promise<boolean>,
  ): Promise<string | null> {
    if (this.#isHomeConfiguration(wanted)) {
      const beside = await freeName(wanted, this.#source.from, isIt);
      this.remarks.push(
        `${readableName(held)} would change your settings; the result is ${readableName(basename(beside))}.`,
      );
      return beside;
    }
    if ((await isFree(wanted)) || (await isIt(wanted))) return wanted;
    if (isTaken || (await this.#isFromOtherTask(wanted))) return this.#beside(wanted, held, isIt);
    const before = (await this.#source.sent()).get(entry.path);
    if (await this.#mayReplace(wanted, before)) return wanted;
    const owner = await this.#source.broughtBy(wanted);
    if (owner === this.#source.from) return wanted;
    if (owner !== null) {
      const aside = await freeName(wanted, owner);
      await patientRename(systemPath(wanted), systemPath(aside));
      this.remarks.push(`${readableName(held)} of ${owner} was renamed to ${readableName(basename(aside))}.`);
      return wanted;
    }
    if (before?.type === 'file' && entry.type === 'file' && (await isSameContent(entry, before, this.#source.store)))
      return null;
    return this.#beside(wanted, held, isIt);
  }

  /** Where an entry would lie if nothing else did. */
  async #spotOf({ path }: StagedFile | StagedLink): Promise<Spot> {
    const held = this.#held(path);
    const wanted = join(await this.#folderAt(posix.dirname(held)), posix.basename(held));
    return { held, wanted, isTaken: this.#isTaken(held, path) || this.#isHomeConfiguration(wanted) };
  }

  #isHomeConfiguration(path: string): boolean {
    return dirname(path) === this.#home && homeConfiguration.test(basename(path));
  }

  async #beside(wanted: string, held: string, isIt: (path: string) => Promise<boolean>): Promise<string> {
    const beside = await freeName(wanted, this.#source.from, isIt);
    this.remarks.push(`${readableName(held)} was there and is kept; the result is ${readableName(basename(beside))}.`);
    return beside;
  }

  /** The path under which this system can hold an entry. */
  #held(path: string): string {
    const held = holdablePath(path, this.#source.platform);
    if (held !== path) this.remarks.push(`${readableName(path)} is called ${held} here.`);
    return held;
  }

  /** Whether another result of the same task has this path, which are two only elsewhere. */
  #isTaken(held: string, path: string): boolean {
    const folded = foldedPath(held, this.#source.platform);
    const first = this.#taken.get(folded) ?? path;
    this.#taken.set(folded, first);
    return first !== path;
  }

  /** Without patterns, nobody can foresee that two tasks create the same name. Neither result may be lost, even with `overwrite`. */
  async #isFromOtherTask(path: string): Promise<boolean> {
    const { isUnnamed, submittedAt } = this.#source;
    return isUnnamed && (await lstat(systemPath(path))).ctimeMs > submittedAt;
  }

  async #mayReplace(path: string, before: StagedEntry | undefined): Promise<boolean> {
    const { overwrite, isUnnamed, store } = this.#source;
    if ((await lstat(systemPath(path))).isDirectory()) return false;
    if (overwrite || isUnnamed) return overwrite;
    if (before?.type === 'file') return isSameFile(path, before, store);
    return before?.type === 'link' && isSameLink(path, before);
  }

  /** The folder for this path, made where it is missing. What is in the way, a link above all, stays as it is. */
  async #folderAt(path: string): Promise<string> {
    const known = this.#folders.get(path);
    if (known !== undefined) return known;
    const above = await this.#folderAt(posix.dirname(path));
    const wanted = join(above, posix.basename(path));
    // A worker must not be able to add a git hook or an SSH key by itself.
    const isProtected =
      this.#source.isUnnamed &&
      (this.#isHomeConfiguration(wanted) ||
        (repository.test(basename(wanted)) && (above === this.#folders.get('.') || !this.#created.has(above))));
    const folder = (isProtected ? null : await this.#enter(wanted)) ?? (await this.#enterBeside(wanted));
    this.#folders.set(path, folder);
    return folder;
  }

  async #enterBeside(wanted: string): Promise<string> {
    for (let count = 1; ; count++) {
      const beside = nameFrom(wanted, this.#source.from, count);
      const folder = await this.#enter(beside);
      if (folder === null) continue;
      this.remarks.push(
        `${readableName(basename(wanted))} is in the way; the results are in ${readableName(basename(beside))}.`,
      );
      return folder;
    }
  }

  /** Null where something else is, also a link to a folder, or a folder that takes no files: an earlier result may be one. */
  async #enter(path: string): Promise<string | null> {
    const place = systemPath(path);
    const make = async (): Promise<Stats> => {
      await mkdir(place, 0o777 & ~this.#source.umask).then(
        () => this.#created.add(path),
        (error: NodeJS.ErrnoException) => {
          if (error.code !== 'EEXIST') throw error;
        },
      );
      return lstat(place);
    };
    const found = await lstat(place).catch(make);
    if (!found.isDirectory()) return null;
    const isOwnAndOpen = found.uid === process.getuid?.() && (found.mode & 0o300) === 0o300;
    return isOwnAndOpen || (await succeeds(access(place, constants.W_OK | constants.X_OK))) ? path : null;
  }
}

/** Whether a link cannot lead out of the folder that it is brought into, whatever lies there. */
export function staysInside({ path, target }: StagedLink, platform: NodeJS.Platform): boolean {
  if (target.startsWith('/') || /^[A-Za-z]:|\\/.test(platform === 'win32' ? target : '')) return false;
  const parts = target.split('/').filter((part) => part !== '' && part !== '.');
  const up = parts.findIndex((part) => part !== '..');
  const climbs = up < 0 ? parts.length : up;
  return climbs < path.split('/').length && !parts.slice(climbs).includes('..');
}

const isFree = (path: string): Promise<boolean> =>
  lstat(systemPath(path)).then(
    () => false,
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return true;
      throw error;
    },
  );

const isSameLink = async (path: string, { target }: StagedLink): Promise<boolean> =>
  linkTarget(path).then(
    (there) => there === target,
    () => false,
  );

/** `report (from job 81).pdf`, with a number where that is taken by something else than `isIt` knows. */
async function freeName(
  path: string,
  from: string,
  isIt: (path: string) => Promise<boolean> = () => Promise.resolve(false),
): Promise<string> {
  for (let count = 1; ; count++) {
    const name = nameFrom(path, from, count);
    if ((await isFree(name)) || (await isIt(name))) return name;
  }
}

/** `report (from job 81).pdf`: what a result is called that lies beside a file of its name. */
export const nameFrom = (path: string, from: string, count = 1): string =>
  withAddition(path, ` (from ${from}${count === 1 ? '' : `, ${count}`})`);
