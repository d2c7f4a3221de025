/** One run of `apply` or `undo`, or its preview: looks at paths, hands steps to the writer, and reports what became of them. */
import { hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { ChangeLine, LeftReason, Version } from '../../../formats/change-log.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { PathStat } from '../../../ports/user-files.ts';
import type { KeyedMutex } from '../../common/concurrency.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { FolderHistory } from '../history/folder-history.ts';
import { type Found, isAt, likelyHash, readPaths, unreadable } from '../history/read-paths.ts';
import { readdir } from '../paths/read-only-fs.ts';
import { parentsOf } from '../paths/relative-paths.ts';
import { FolderWriter, type Outcomes } from '../writer/folder-writer.ts';
import type { Outcome, RenameStep, Step } from '../writer/steps.ts';
import { ChangeReport } from './change-report.ts';

/** A path that changes under Skein's hands this often is left to the user. */
const passesMax = 4;

export interface ChangeRunOptions {
  readonly store: ContentStore;
  /** The locks by path that delivery takes too. */
  readonly mutex: KeyedMutex;
  /** Nothing is written, and a file with a known size and time is not read. */
  readonly isPreview: boolean;
}

/** The versions that a path is likely to have. */
type Likely = (name: string) => readonly (Version | null)[];

export class ChangeRun {
  readonly report = new ChangeReport();
  readonly log: ChangeLog;
  readonly writer: FolderWriter;
  readonly store: ContentStore;
  readonly isPreview: boolean;
  history: FolderHistory;
  readonly #mutex: KeyedMutex;
  readonly #found = new Map<string, Found>();
  /** The paths whose hash was taken from their size and time. */
  readonly #assumed = new Set<string>();
  /** What the steps of a preview would have made of their paths. */
  readonly #previewed = new Map<string, Version | null>();
  #hasMetChange = false;

  constructor(log: ChangeLog, history: FolderHistory, { store, mutex, isPreview }: ChangeRunOptions) {
    this.log = log;
    this.history = history;
    this.store = store;
    this.isPreview = isPreview;
    this.writer = new FolderWriter(log, store);
    this.#mutex = mutex;
  }

  /** Runs `pass`, and again if a path was not as expected, so that its fate is decided anew. */
  async untilSettled(pass: () => Promise<void>): Promise<void> {
    if (!this.isPreview) await this.#locked([...this.history.paths.keys()], (names) => this.writer.recover(names));
    for (let passes = 0; passes === 0 || (this.#hasMetChange && passes < passesMax); passes++) {
      this.#hasMetChange = false;
      this.report.left.length = 0;
      await pass();
    }
  }

  /**
   * Looks at these paths, for `at`. A preview takes a file with the size and time of a `likely` version for that version. With
   * `isOnlyMoved` a real run does so too for a large file, since a mistake then loses nothing.
   */
  async read(names: Iterable<string>, likely: Likely = () => [], { isOnlyMoved = false } = {}): Promise<void> {
    const all = [...new Set(names)].filter((name) => !this.#previewed.has(name));
    const indirect = await this.#behindLinks(all);
    const direct = all.filter((name) => !indirect.has(name));
    const knownHash = (stat: PathStat, index: number): ContentHash | undefined => {
      const name = direct[index] ?? '';
      const mayAssume = this.isPreview || (isOnlyMoved && stat.bytes > pieceBytes);
      const known = this.#hashIfUnchanged(name, stat);
      const assumed = known === undefined && mayAssume ? likelyHash(stat, likely(name)) : undefined;
      if (assumed === undefined) this.#assumed.delete(name);
      else this.#assumed.add(name);
      return known ?? assumed;
    };
    const found = await readPaths(this.store.userFiles, direct.map(this.log.pathOf), knownHash);
    for (const [index, name] of direct.entries()) this.#found.set(name, found[index] ?? unreadable);
    for (const name of indirect) this.#found.set(name, unreadable);
  }

  /** What `read` has last found. A path behind a link counts as unreadable. */
  at(name: string): Found {
    const previewed = this.#previewed.get(name);
    return previewed === undefined ? (this.#found.get(name) ?? unreadable) : { stat: null, version: previewed };
  }

  has(name: string, version: Version | null): boolean {
    return isAt(this.at(name), version);
  }

  /** Those of these paths at which nothing is. */
  async missingAmong(names: readonly string[]): Promise<readonly string[]> {
    const stats = await this.store.userFiles.inspect(names.map(this.log.pathOf));
    return names.filter(
      (name, index) => (this.#previewed.has(name) ? this.#previewed.get(name) : stats[index]) === null,
    );
  }

  /** The names in a folder, without those that a preview has deleted. Null if it cannot be read. */
  async entriesOf(name: string): Promise<readonly string[] | null> {
    const entries = await readdir(toFsPath(this.log.pathOf(name))).catch(() => null);
    return entries?.filter((entry) => this.#previewed.get(`${name}/${entry}`) !== null) ?? null;
  }

  /** Takes the steps in order, and creates the folders that they need. Returns those that were taken. */
  async take(steps: readonly Step[]): Promise<ReadonlySet<Step>> {
    if (steps.length === 0) return new Set();
    if (this.isPreview) return this.#record(await this.writer.preview(steps));
    await this.#restoreParents(steps);
    return this.#record(await this.#locked(steps.flatMap(namesOf), () => this.writer.run(steps)));
  }

  /** See `FolderWriter.rotate`. */
  async rotate(cycles: readonly (readonly RenameStep[])[]): Promise<void> {
    const steps = cycles.flat();
    const outcomes = this.isPreview
      ? await this.writer.preview(steps)
      : await this.#locked(steps.flatMap(namesOf), () => this.writer.rotate(cycles));
    const taken = [...this.#record(outcomes)];
    // A later step has recorded as vacated the name that an earlier one takes.
    for (const step of taken) if (step.type === 'rename') this.#arrive(step, step.lines.slice(1));
  }

  #locked<Value>(names: readonly string[], work: (names: readonly string[]) => Promise<Value>): Promise<Value> {
    const keys = names.map((name) => this.log.pathOf(name).toLowerCase());
    return this.#mutex.runAll(keys, () => work(names));
  }

  #hashIfUnchanged(name: string, now: PathStat): ContentHash | undefined {
    const { stat, version } = this.#found.get(name) ?? unreadable;
    const isSame = stat && !stat.isRacy && hasSameStat(stat, now) && !this.#assumed.has(name);
    return isSame && version?.type === 'file' ? version.hash : undefined;
  }

  async #behindLinks(names: readonly string[]): Promise<ReadonlySet<string>> {
    const parents = [...parentsOf(names)];
    const stats = await this.store.userFiles.inspect(parents.map(this.log.pathOf));
    const blocked = new Set(parents.filter((_, index) => stats[index] !== null && stats[index]?.type !== 'folder'));
    if (blocked.size === 0) return blocked;
    return new Set(names.filter((name) => [...parentsOf([name])].some((parent) => blocked.has(parent))));
  }

  /** The user may have removed a folder that the job left empty. The job's own folder, and any outside it, are never created. */
  async #restoreParents(steps: readonly Step[]): Promise<void> {
    const created = new Set(steps.flatMap((step) => (step.type === 'create' ? step.name : [])));
    const targets = [...created, ...steps.flatMap((step) => (step.type === 'rename' ? step.newName : []))];
    const parents = [...parentsOf(targets)].filter((name) => !created.has(name) && !/^(\.\.(\/|$)|\w:)/.test(name));
    const to: Version = { type: 'folder', mode: 0o777 };
    const missing = (await this.missingAmong(parents)).toSorted();
    await this.writer.run(missing.map((name) => ({ type: 'create', name, to, content: { type: 'copy' }, lines: [] })));
  }

  #record(outcomes: Outcomes): ReadonlySet<Step> {
    const taken = new Set<Step>();
    for (const [step, outcome] of outcomes) {
      if (outcome.type === 'done') {
        taken.add(step);
        this.#reach(step);
        this.report.addDone(step);
      } else this.#leave(step, outcome);
    }
    return taken;
  }

  #reach(step: Step): void {
    if (step.type === 'rename') this.#arrive(step, []);
    for (const line of step.lines) this.history.add(line);
    if (!this.isPreview || step.type === 'respell') return;
    this.#previewed.set(step.name, 'to' in step ? step.to : null);
  }

  #arrive(step: RenameStep, lines: readonly ChangeLine[]): void {
    for (const line of lines) this.history.add(line);
    if (this.isPreview) this.#previewed.set(step.newName, step.expected.version);
  }

  #leave(step: Step, { type }: Exclude<Outcome, { type: 'done' }>): void {
    this.#hasMetChange ||= type === 'changed';
    const { note } = this.history.paths.get(step.name) ?? {};
    const isUnkept = (note === 'rerun' || note === 'no-room') && step.lines.some(({ kind }) => kind === 'undone');
    const reasons: Record<typeof type, LeftReason> = {
      changed: 'changed',
      'no-room': 'no-room',
      expired: isUnkept ? 'not-kept' : 'expired',
      failed: 'unwritable',
    };
    this.report.leave(step.name, reasons[type], step.type === 'rename' ? [step.newName] : undefined);
  }
}

const namesOf = (step: Step): readonly string[] => ('newName' in step ? [step.name, step.newName] : [step.name]);
