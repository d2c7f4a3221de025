/**
 * The state that the phases of one `apply` or `undo` share. A phase reads paths, decides on steps and hands them to this class, which
 * passes them to the `FolderWriter` and keeps the report and the history up to date. In a preview the steps are only simulated.
 *
 * A job may have changed very many files, so paths are read, locked and written in batches.
 */
import { inBatches } from '../../../../shared/domain/collections.ts';
import { hasChangeTime, hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { ChangeLine, LeftReason, Version } from '../../../formats/change-log.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { PathStat } from '../../../ports/user-files.ts';
import type { KeyedMutex } from '../../common/concurrency.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { FolderHistory } from '../history/folder-history.ts';
import { type PathState, hasVersion, likelyHash, readPaths, unreadable } from '../history/read-paths.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { readdir } from '../paths/read-only-fs.ts';
import { parentsOf } from '../paths/relative-paths.ts';
import { batchSteps, FolderWriter, type Outcomes } from '../writer/folder-writer.ts';
import type { Outcome, RenameStep, ReplaceStep, Step } from '../writer/steps.ts';
import { ChangeReport } from './change-report.ts';

/** If a path still changes between being read and being written after this many passes, it is reported as changed. */
const passesMax = 4;

/** Matches a name that leads out of the job's folder: it begins with `..` or with a drive letter. */
const outsideFolderPattern = /^(\.\.(\/|$)|\w:)/;

const free: PathState = { stat: null, version: null };

export interface ChangeRunOptions {
  readonly store: ContentStore;
  /** Locks paths, so that delivery does not write them at the same time. */
  readonly mutex: KeyedMutex;
  /** Nothing is written, and a file with a known size and time is not read. */
  readonly isPreview: boolean;
}

/** The versions that a path is likely to have. */
type LikelyVersions = (name: string) => readonly (Version | null)[];

export class ChangeRun {
  readonly report = new ChangeReport();
  readonly log: ChangeLog;
  readonly writer: FolderWriter;
  readonly store: ContentStore;
  readonly isPreview: boolean;
  history: FolderHistory;
  readonly #mutex: KeyedMutex;
  readonly #found = new Map<string, PathState>();
  /** The paths whose hash was taken from their size and time. */
  readonly #assumed = new Set<string>();
  /** The versions that the simulated steps of a preview have given their paths. */
  readonly #previewed = new Map<string, Version | null>();
  /** The steps with which a preview has replaced files, by their folded names. */
  readonly #previewedReplacements = new Map<string, ReplaceStep>();
  /** Whether a step of the current pass found its path changed since it was read. */
  #needsAnotherPass = false;

  constructor(log: ChangeLog, history: FolderHistory, { store, mutex, isPreview }: ChangeRunOptions) {
    this.log = log;
    this.history = history;
    this.store = store;
    this.isPreview = isPreview;
    this.writer = new FolderWriter(log, store, (name) => this.history.paths.get(name)?.results.at(-1));
    this.#mutex = mutex;
  }

  /** Cleans up after a crash, and runs `pass`. Repeats it if a path changed in the meantime, so that the path's fate is decided anew. */
  async untilSettled(pass: () => Promise<void>): Promise<void> {
    if (!this.isPreview) await this.#recover();
    for (let passes = 0; passes < passesMax; passes++) {
      this.#needsAnotherPass = false;
      this.report.left.length = 0;
      await pass();
      if (!this.#needsAnotherPass) return;
    }
  }

  /**
   * Reads the current versions of these paths, for `found` and `hasVersion`. To save hashing, a preview assumes that a file with the size
   * and time of a `likely` version is that version. With `mayAssumeLargeFiles` a real run assumes the same for large files: the caller will at
   * most rename them, so a mistake loses nothing.
   */
  async read(
    names: Iterable<string>,
    likely: LikelyVersions = () => [],
    { mayAssumeLargeFiles = false } = {},
  ): Promise<void> {
    const wanted = new Set(names).values().filter((name) => !this.#previewed.has(name));
    for (const batch of inBatches(wanted, batchSteps)) await this.#readBatch(batch, likely, mayAssumeLargeFiles);
  }

  async #readBatch(wanted: readonly string[], likely: LikelyVersions, mayAssumeLargeFiles: boolean): Promise<void> {
    const behindLinks = await this.#namesBehindLinks(wanted);
    const direct = wanted.filter((name) => !behindLinks.has(name));
    const knownHash = (stat: PathStat, index: number): ContentHash | undefined => {
      const name = direct[index] ?? '';
      const mayAssume = this.isPreview || (mayAssumeLargeFiles && stat.bytes > pieceBytes);
      const unchangedHash = this.#hashIfUnchanged(name, stat);
      const assumedHash = unchangedHash === undefined && mayAssume ? likelyHash(stat, likely(name)) : undefined;
      if (assumedHash === undefined) this.#assumed.delete(name);
      else this.#assumed.add(name);
      return unchangedHash ?? assumedHash;
    };
    const found = await readPaths(this.store.userFiles, direct.map(this.log.pathOf), knownHash);
    for (const [index, name] of direct.entries()) this.#found.set(name, found[index] ?? unreadable);
    for (const [name, parent] of behindLinks) this.#found.set(name, this.#isPreviewedAway(parent) ? free : unreadable);
  }

  /** What the latest `read` found at a path. A path that has not been read, or lies behind a link, counts as unreadable. */
  found(name: string): PathState {
    const previewed = this.#previewed.get(name);
    if (previewed !== undefined) return { stat: null, version: previewed };
    const found = this.#found.get(name) ?? unreadable;
    // On a disk that ignores letter case, the file may have been replaced under another spelling.
    const replacement = this.isPreview && found.stat ? this.#previewedReplacements.get(foldName(name)) : undefined;
    const isReplaced = replacement !== undefined && replacement.expected.stat?.inode === found.stat?.inode;
    return isReplaced ? { stat: null, version: replacement.to } : found;
  }

  /** Whether the latest `read` found this version at a path. Null asks whether the path is free. */
  hasVersion(name: string, version: Version | null): boolean {
    return hasVersion(this.found(name), version);
  }

  /** The names at which nothing exists. Unlike `read`, this hashes no files. */
  async missingAmong(names: readonly string[]): Promise<readonly string[]> {
    const missing: string[] = [];
    for (const batch of inBatches(names, batchSteps)) {
      const stats = await this.store.userFiles.inspect(batch.map(this.log.pathOf));
      for (const [index, name] of batch.entries())
        if ((this.#previewed.has(name) ? this.#previewed.get(name) : stats[index]) === null) missing.push(name);
    }
    return missing;
  }

  /** The names in a folder, without those that a preview has deleted. Null if it cannot be read. */
  async entriesOf(name: string): Promise<readonly string[] | null> {
    const isOnlyPreviewed = this.#previewed.get(name)?.type === 'folder';
    const entries = await readdir(toFsPath(this.log.pathOf(name))).catch(() => (isOnlyPreviewed ? [] : null));
    return entries?.filter((entry) => this.#previewed.get(`${name}/${entry}`) !== null) ?? null;
  }

  /** Takes the steps in order, and creates the folders that they need. Returns the steps that succeeded. */
  async takeSteps(steps: readonly Step[]): Promise<ReadonlySet<Step>> {
    const taken = new Set<Step>();
    for (const batch of inBatches(steps, batchSteps))
      for (const step of this.#recordOutcomes(await this.#takeBatch(batch))) taken.add(step);
    return taken;
  }

  async #takeBatch(steps: readonly Step[]): Promise<Outcomes> {
    if (this.isPreview) return this.writer.preview(steps);
    await this.#restoreParents(steps);
    return this.#withLocks(steps.flatMap(namesOf), () => this.writer.run(steps));
  }

  /** Does `work`, and leaves the changes that it makes out of the report. */
  async unreported(work: () => Promise<void>): Promise<void> {
    const count = this.report.done.length;
    await work();
    this.report.done.length = count;
  }

  /** Renames files that take each other's names. See `FolderWriter.rotate`. */
  async rotate(cycles: readonly (readonly RenameStep[])[]): Promise<void> {
    const steps = cycles.flat();
    const outcomes = this.isPreview
      ? await this.writer.preview(steps)
      : await this.#withLocks(steps.flatMap(namesOf), () => this.writer.rotate(cycles));
    const taken = [...this.#recordOutcomes(outcomes)];
    // In a cycle, a later step has just recorded an earlier step's target as vacated. So every arrival is recorded again.
    for (const step of taken) if (step.type === 'rename') this.#recordArrival(step, step.lines.slice(1));
  }

  async #recover(): Promise<void> {
    await this.writer.recover([]);
    for (const names of inBatches(this.history.paths.keys(), batchSteps))
      await this.#withLocks(names, () => this.writer.recover(names));
  }

  #withLocks<Value>(names: readonly string[], work: () => Promise<Value>): Promise<Value> {
    const keys = names.map((name) => this.log.pathOf(name).toLowerCase());
    return this.#mutex.runAll(keys, work);
  }

  /** The hash from an earlier `read`, if the file cannot have changed since. */
  #hashIfUnchanged(name: string, now: PathStat): ContentHash | undefined {
    const { stat, version } = this.#found.get(name) ?? unreadable;
    const isSame = stat && !stat.isRacy && hasChangeTime(now) && hasSameStat(stat, now) && !this.#assumed.has(name);
    return isSame && version?.type === 'file' ? version.hash : undefined;
  }

  /** Whether a preview has removed the file or link at a path, so that nothing is behind it. */
  #isPreviewedAway(name: string): boolean {
    const version = this.#previewed.get(name);
    return version === null || version?.type === 'folder';
  }

  /** The names with a parent that is not a real folder, each with that parent. A link there could lead out of the job's folder. */
  async #namesBehindLinks(names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const parents = [...parentsOf(names)];
    const stats = await this.store.userFiles.inspect(parents.map(this.log.pathOf));
    const blocked = new Set(parents.filter((_, index) => stats[index] !== null && stats[index]?.type !== 'folder'));
    const behind = new Map<string, string>();
    if (blocked.size === 0) return behind;
    for (const name of names) for (const parent of parentsOf([name])) if (blocked.has(parent)) behind.set(name, parent);
    return behind;
  }

  /**
   * Creates missing parents, since the user may have removed a folder that the job left empty. Never creates the job's
   * folder or any outside it.
   */
  async #restoreParents(steps: readonly Step[]): Promise<void> {
    const created = new Set(steps.flatMap((step) => (step.type === 'create' ? step.name : [])));
    const targets = [...created, ...steps.flatMap((step) => (step.type === 'rename' ? step.newName : []))];
    const parents = [...parentsOf(targets)].filter((name) => !created.has(name) && !outsideFolderPattern.test(name));
    const to: Version = { type: 'folder', mode: 0o777 };
    const missing = (await this.missingAmong(parents)).toSorted();
    await this.writer.run(missing.map((name) => ({ type: 'create', name, to, content: { type: 'copy' }, lines: [] })));
  }

  #recordOutcomes(outcomes: Outcomes): ReadonlySet<Step> {
    const taken = new Set<Step>();
    for (const [step, outcome] of outcomes) {
      if (outcome.type === 'done') {
        taken.add(step);
        this.#recordTaken(step);
        this.report.addDone(step);
      } else {
        this.#recordSkipped(step, outcome);
      }
    }
    return taken;
  }

  #recordTaken(step: Step): void {
    if (step.type === 'rename') this.#recordArrival(step, []);
    for (const line of step.lines) this.history.add(line);
    if (!this.isPreview || step.type === 'respell') return;
    this.#previewed.set(step.name, 'to' in step ? step.to : null);
    if (step.type === 'replace') this.#previewedReplacements.set(foldName(step.name), step);
  }

  #recordArrival(step: RenameStep, lines: readonly ChangeLine[]): void {
    for (const line of lines) this.history.add(line);
    if (this.isPreview) this.#previewed.set(step.newName, step.expected.version);
  }

  #recordSkipped(step: Step, { type }: Exclude<Outcome, { type: 'done' }>): void {
    this.#needsAnotherPass ||= type === 'changed';
    const { note } = this.history.paths.get(step.name) ?? {};
    const hadNoCopy = note === 'rerun' || note === 'no-room';
    const isUndoStep = step.lines.some(({ kind }) => kind === 'undone');
    const reasons: Record<typeof type, LeftReason> = {
      changed: 'changed',
      'no-room': 'no-room',
      expired: hadNoCopy && isUndoStep ? 'not-kept' : 'expired',
      failed: 'unwritable',
    };
    this.report.leave(step.name, reasons[type], step.type === 'rename' ? [step.newName] : undefined);
  }
}

const namesOf = (step: Step): readonly string[] => ('newName' in step ? [step.name, step.newName] : [step.name]);
