/** Takes paths in a user's folder from one version to another, and keeps each version that it removes. */
import type { Stats } from 'node:fs';
import { chmod, lstat, mkdir, readdir, symlink, utimes, truncate } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { inBatches } from '../../../../shared/domain/collections.ts';
import type { ChangeLine, FileVersion, LeftReason, Version } from '../../../formats/change-log.ts';
import { keepOwnership, readAttributes, writeAttributes } from '../../../os/extended-attributes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { respell, removeEmptyFolder, removeFile, renameFile, syncFolder } from '../../../os/single-files.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { forEachConcurrently, type KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import { shortHash } from '../ledger/runs.ts';
import { isMissing } from '../paths/existence.ts';
import type { FolderHistory } from './folder-history.ts';
import { copyVersion, type ChangeLog } from './change-log.ts';
import { isSameVersion, readVersion, statsAt } from './versions.ts';

/** The steps of one batch share their syncs. */
const batchSize = 256;
const concurrentSteps = 16;
export const concurrentReads = 8;

/** A path as it was found. `found` is undefined if it lies behind a link or cannot be read. */
export interface Current {
  readonly name: string;
  readonly found: Stats | null | undefined;
  readonly version: Version | null;
}

export interface Step {
  readonly from: Current;
  readonly to: Version | null;
  /** A file in the folder that may begin with the content of `to`, if that has no copy. */
  readonly source?: string | undefined;
  readonly line: ChangeLine;
}

export interface ChangeReport {
  readonly done: {
    readonly name: string;
    readonly action: 'create' | 'replace' | 'delete' | 'rename';
    readonly isFolder: boolean;
  }[];
  readonly left: { readonly name: string; readonly reason: LeftReason; readonly causes?: readonly string[] }[];
}

export interface FolderEditorOptions {
  readonly clock: Clock;
  readonly store: ContentStore;
  /** The locks by path that delivery takes too. */
  readonly mutex: KeyedMutex;
  /** Nothing is written, and a file with a known size and time is not read. */
  readonly isPreview: boolean;
}

export class FolderEditor {
  readonly report: ChangeReport = { done: [], left: [] };
  readonly log: ChangeLog;
  readonly history: FolderHistory;
  readonly #options: FolderEditorOptions;
  /** What this editor has made of each path, or would have. */
  readonly #reached = new Map<string, Version | null>();
  readonly #isDirect = new Map<string, Promise<boolean>>();

  constructor(log: ChangeLog, history: FolderHistory, options: FolderEditorOptions) {
    this.log = log;
    this.history = history;
    this.#options = options;
  }

  async look(name: string, likely: readonly (Version | null)[] = []): Promise<Current> {
    const { store, isPreview } = this.#options;
    const [path, reached] = [this.log.pathOf(name), this.#reached.get(name)];
    if (reached !== undefined && isPreview) return { name, found: null, version: reached };
    try {
      const found = (await this.#isReachedDirectly(dirname(path))) ? await statsAt(path) : undefined;
      const assumed = isPreview ? likely : [reached ?? null];
      return { name, found, version: await readVersion(store, path, found ?? null, assumed) };
    } catch {
      return { name, found: undefined, version: null };
    }
  }

  /** Whether the path has this version. */
  async has(name: string, version: Version | null): Promise<boolean> {
    return isAt(await this.look(name, [version]), version);
  }

  async exists(name: string): Promise<boolean> {
    const reached = this.#reached.get(name);
    return reached === undefined ? !(await isMissing(this.log.pathOf(name))) : reached !== null;
  }

  /** Whether a folder has nothing but what has been deleted. */
  async isEmpty(name: string): Promise<boolean> {
    const entries = await readdir(toFsPath(this.log.pathOf(name))).catch(() => null);
    return entries?.every((entry) => this.#reached.get(`${name}/${entry}`) === null) === true;
  }

  leave(name: string, reason: LeftReason, causes?: readonly string[]): void {
    this.report.left.push({ name, reason, ...(causes && { causes }) });
  }

  /** The steps must not depend on each other. Throws if the log cannot be written, before any step of that batch. */
  async run(steps: readonly Step[]): Promise<void> {
    for (const batch of inBatches(steps, batchSize)) {
      const outcomes = new Map<Step, LeftReason | null>();
      await forEachConcurrently(batch, concurrentSteps, async (step) =>
        outcomes.set(step, await this.#prepare(step).catch(() => 'unwritable')),
      );
      const ready = batch.filter((step) => outcomes.get(step) === null);
      if (!this.#options.isPreview) {
        await this.log.add(
          ready.map(({ line }) => line),
          true,
        );
        await forEachConcurrently(ready, concurrentSteps, async (step) =>
          outcomes.set(step, await this.#carryOut(step).catch(() => 'unwritable')),
        );
      }
      for (const step of batch) this.#record(step, outcomes.get(step) ?? null);
    }
  }

  /** Removes the temporary files that a crash in an earlier run may have left. */
  async removeLeftovers(): Promise<void> {
    for (const [name, { isApplied, isUndone, isRedone }] of this.#options.isPreview ? [] : this.history.paths)
      if (isApplied || isUndone || isRedone) await succeeds(removeFile(toFsPath(temporaryFor(this.log.pathOf(name)))));
  }

  /** Gives an entry the spelling `to`, unless it has that already. */
  async respell(name: string, to: string): Promise<void> {
    const [from, target] = [this.log.pathOf(name), this.log.pathOf(to)];
    if (basename(from) === basename(target) || !(await isListed(from)) || (await isListed(target))) return;
    if (!this.#options.isPreview && !(await succeeds(respell(from, target)))) return this.leave(name, 'unwritable');
    this.report.done.push({ name, action: 'rename', isFolder: false });
  }

  #record({ from, to, line }: Step, reason: LeftReason | null): void {
    if (reason !== null) return this.leave(from.name, reason);
    this.#reached.set(from.name, to);
    this.history.add(line);
    const action = to === null ? 'delete' : from.version === null ? 'create' : 'replace';
    this.report.done.push({ name: from.name, action, isFolder: (to ?? from.version)?.type === 'folder' });
  }

  /** Returns why the step cannot be taken; null if it can. */
  async #prepare(step: Step): Promise<LeftReason | null> {
    const { from, to } = step;
    if (isSameVersion(from.version, to)) return null;
    if (to?.type === 'file' && (await this.#sourceOf(step, to)) === null) {
      const { note } = this.history.paths.get(from.name) ?? {};
      return step.line.kind === 'undone' && (note === 'rerun' || note === 'no-room') ? 'not-kept' : 'expired';
    }
    if (from.version?.type !== 'file' || this.#options.isPreview) return null;
    return (await this.log.keep(this.log.pathOf(from.name), from.version)) ? null : 'no-room';
  }

  async #sourceOf({ source }: Step, version: FileVersion): Promise<string | null> {
    const copy = await this.log.copyOf(version);
    if (copy !== null || source === undefined) return copy;
    const path = this.log.pathOf(source);
    return (await this.#options.store.hashOf(path, version.bytes).catch(() => null)) === version.hash ? path : null;
  }

  #carryOut(step: Step): Promise<LeftReason | null> {
    const { from, to } = step;
    const path = this.log.pathOf(from.name);
    return this.#options.mutex.runAll([path.toLowerCase()], async () => {
      const found = await statsAt(path);
      if (!isUnchanged(from.found, found)) return 'changed';
      if (to === null) await (found?.isDirectory() === true ? removeEmptyFolder : removeFile)(toFsPath(path));
      else if (to.type !== 'link' && isSameVersion(from.version, to))
        await chmod(toFsPath(path), to.mode | ((found?.mode ?? 0) & 0o7000));
      else if (to.type === 'folder') await mkdir(toFsPath(path), { recursive: true, mode: to.mode | 0o700 });
      else return this.#write(step, to, found);
      return null;
    });
  }

  /** Replaces the path in one step. */
  async #write(step: Step, to: Exclude<Version, { type: 'folder' }>, found: Stats | null): Promise<LeftReason | null> {
    const path = this.log.pathOf(step.from.name);
    // An append has changed the file under all its names, and so must its undoing.
    if (to.type === 'file' && (await this.#hasOtherNames(step.from)) && (await this.#sourceOf(step, to)) === path) {
      await truncate(toFsPath(path), to.bytes);
      return null;
    }
    const temporary = temporaryFor(path);
    await mkdir(toFsPath(dirname(path)), { recursive: true });
    await removeFile(toFsPath(temporary));
    try {
      if (to.type === 'link') await symlink(toFsPath(to.target), toFsPath(temporary));
      else {
        const source = await this.#sourceOf(step, to);
        if (source === null) return 'expired';
        await copyVersion(source, temporary, to);
        if ((await this.#options.store.hashOf(temporary, to.bytes)) !== to.hash) return 'expired';
        if (found?.isFile() === true) await writeAttributes(temporary, await readAttributes(path), to.mode);
        await keepOwnership(temporary, found ?? (await lstat(toFsPath(source))));
        await chmod(toFsPath(temporary), to.mode);
        if (to.modifiedMs !== null)
          await utimes(toFsPath(temporary), this.#options.clock.wall() / 1_000, to.modifiedMs / 1_000);
      }
      await renameFile(toFsPath(temporary), toFsPath(path), { retry: true });
      await syncFolder(dirname(path));
      return null;
    } finally {
      await removeFile(toFsPath(temporary));
    }
  }

  /** Whether a file has hard links, and its own copy is none of them. */
  async #hasOtherNames({ found, version }: Current): Promise<boolean> {
    const copy = found && found.nlink > 1 && version?.type === 'file' ? await this.log.copyOf(version) : null;
    return copy !== null && (await lstat(copy)).ino !== found?.ino;
  }

  /** Whether no link lies on the way to a folder. Its last parts may be missing. */
  #isReachedDirectly(folder: string): Promise<boolean> {
    const check = async (): Promise<boolean> =>
      folder === this.log.folder ||
      folder === dirname(folder) ||
      ((await this.#isReachedDirectly(dirname(folder))) && (await statsAt(folder))?.isDirectory() !== false);
    const isDirect = this.#isDirect.get(folder) ?? check();
    this.#isDirect.set(folder, isDirect);
    return isDirect;
  }
}

const temporaryFor = (path: string): string => join(dirname(path), `.skein-${shortHash(basename(path))}.tmp`);

export const isAt = ({ found, version }: Current, wanted: Version | null): boolean =>
  found !== undefined && isSameVersion(version, wanted);

/** Whether a folder has an entry with exactly this spelling. */
export const isListed = async (path: string): Promise<boolean> =>
  (await readdir(toFsPath(dirname(path))).catch(() => [] as string[])).includes(basename(path));

/** A copy by hard link changes the other times, and a folder's time follows its entries. */
function isUnchanged(before: Stats | null | undefined, now: Stats | null): boolean {
  if (!before || now === null) return before === now || (before === null && now?.isDirectory() === true);
  return before.isDirectory() ? now.isDirectory() : before.size === now.size && before.mtimeMs === now.mtimeMs;
}

/** Deepest first, so that a folder is emptied before its turn. */
export const byDepth = <Item>(items: readonly Item[], nameOf: (item: Item) => string): readonly (readonly Item[])[] =>
  [...Map.groupBy(items, (item) => nameOf(item).split('/').length)]
    .sort(([one], [other]) => other - one)
    .map(([, level]) => level);

/** A step of `apply`. */
export const stepTo = (
  from: Current,
  to: Version | null,
  task: number,
  note: 'applied' | 'redone' = 'applied',
): Step => ({
  from,
  to,
  line: { kind: 'placed', task, path: from.name, before: from.version, after: to, note },
});
