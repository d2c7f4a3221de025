/**
 * Works out which of its inputs one task has deleted or renamed, and which files it withheld. Delivery only writes this
 * to the change log: files are moved and deleted when the job has ended, or by `skein apply`.
 */
import { homedir } from 'node:os';
import { join, posix } from 'node:path';
import type { AbsentEntry, StagedEntry } from '../../../../../shared/domain/task.ts';
import type { FileVersion, LineOf, Move, Retyped, Version } from '../../../../formats/change-log.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { readPaths } from '../../history/read-paths.ts';
import { areSameFiles } from '../../history/same-files.ts';
import { entryVersion, isSameVersion } from '../../history/versions.ts';
import { foldName } from '../../manifests/portable-paths.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import { findRenames, type Renames } from './find-moves.ts';
import { findRetyped } from './find-retyped.ts';
import type { JobChangeLog } from './job-change-log.ts';
import { isProtectedPath } from './result-paths.ts';
import { interimNamesOf } from '../../changes/retyped-paths.ts';
import { realPath } from '../../paths/real-path.ts';
import type { GivenFiles } from './given-files.ts';
import { givenVersions } from './given-versions.ts';
import type { SubmissionHistory } from '../records/submission-history.ts';
import type { Origin } from '../../writer/steps.ts';
import { parentsOf } from '../../paths/relative-paths.ts';

interface DifferenceOptions {
  readonly store: ContentStore;
  readonly job: { readonly taskCount: number; readonly record: SubmissionHistory };
  readonly policy: DeliveryPolicy;
  readonly changeLog: JobChangeLog;
  readonly task: {
    readonly index: number;
    readonly name: string;
    readonly failed: boolean;
    readonly isFromWindows: boolean;
    readonly hadView?: boolean;
  };
  /** The real path of the results folder. */
  readonly folder: string;
  /** The subfolder for the task's results; null if they go directly into `folder`. */
  readonly subfolder: string | null;
  /** The name under which the change log knows a path. */
  readonly nameOf: (path: string) => string;
  /** A file that has changed after this time may differ from the input that was read from it. */
  readonly submittedAt: number;
  readonly given: GivenFiles;
  /** See `TaskResults`. No other task needs the inputs that such a task has deleted. */
  readonly isRefreshed: boolean;
  readonly entries: readonly StagedEntry[];
  /** The entries of the result list that name deleted or withheld files. */
  readonly absent: readonly AbsentEntry[];
  readonly versionOf: (entry: StagedEntry) => Version;
}

const noRenames: Renames = { moves: [], origins: new Map(), folders: new Map(), inheritedModes: new Set() };

/** Whether the input was read, as a whole file, from its own path in the results folder. */
const isInputFromHere = ({ job, given, folder }: DifferenceOptions, name: string): boolean =>
  job.record.splits === undefined && given.sourceOf(name) === join(folder, name);

const deletedPathsOf = ({ absent }: DifferenceOptions): readonly string[] =>
  absent.flatMap(({ type, path }) => (type === 'deleted' ? path : []));

/** The worker creates the parent folders of an input, so the task can delete them although they are not inputs. */
const emptiedFoldersOf = (options: DifferenceOptions): ReadonlySet<string> =>
  parentsOf(
    deletedPathsOf(options).filter((path) => options.given.get(path) !== undefined && isInputFromHere(options, path)),
  );

/** A failed task deletes nothing, and so retypes nothing. */
async function retypedBy(options: DifferenceOptions): Promise<readonly Retyped[]> {
  const { store, changeLog, policy, task, folder, subfolder, given, entries } = options;
  if (task.failed || subfolder !== null) return [];
  const emptied = emptiedFoldersOf(options);
  const inputTypeAt = (name: string) => {
    const type = given.get(name)?.type ?? (emptied.has(name) ? 'folder' : undefined);
    return type !== undefined && isInputFromHere(options, name) ? type : undefined;
  };
  const retyped = await findRetyped(entries, { files: store.userFiles, changeLog, inputTypeAt });
  if (retyped.length === 0 || !policy.returnsCreatedFiles) return retyped;
  const home = await realPath(homedir());
  return retyped.filter(({ path }) => !isProtectedPath(join(folder, path), home));
}

export class TaskDifference {
  /**
   * The inputs that the task has deleted. The list comes from the worker, so paths that were not inputs are ignored.
   */
  readonly deleted: readonly StagedEntry[];
  /** The names under which the successors of retyped inputs are written, by their own. */
  readonly interimNames: ReadonlyMap<string, string>;
  readonly #retyped: readonly Retyped[];
  readonly #options: DifferenceOptions;
  #versions: ReadonlyMap<string, Version> = new Map();
  #renames = noRenames;
  /**
   * Inputs of which the task changed only the letter case of the name, if this disk ignores case. Keyed by the new
   * name.
   */
  #respelled: ReadonlyMap<string, StagedEntry> = new Map();

  /** The inputs that the task has left as they were, and that have the content of one that it has deleted. */
  #survivingTwins: LineOf<'deleted'>['results'] = [];

  private constructor(options: DifferenceOptions, retyped: readonly Retyped[]) {
    const { given } = options;
    this.#options = options;
    this.#retyped = retyped;
    this.interimNames = interimNamesOf(retyped);
    const paths = [...deletedPathsOf(options), ...this.interimNames.keys()];
    const inputs = paths.flatMap((path) => given.get(path) ?? []);
    const parents = emptiedFoldersOf(options);
    const folders = paths.filter((path) => parents.has(path) && given.get(path) === undefined);
    this.deleted = [
      ...inputs,
      ...folders.map((path) => ({ type: 'folder' as const, path, mode: 0o755, modifiedMs: null })),
    ];
  }

  static async of(options: DifferenceOptions): Promise<TaskDifference> {
    const { store, job, folder, subfolder, given, entries } = options;
    const difference = new TaskDifference(options, await retypedBy(options));
    const returned = entries.flatMap(({ path }) => given.get(path) ?? []);
    const aliases = difference.deleted.flatMap(({ path }) => given.aliasesOf(path));
    difference.#versions = await givenVersions([...new Set([...difference.deleted, ...returned, ...aliases])], {
      store,
      submittedAt: options.submittedAt,
      pathOf: (name) => join(folder, name),
    });
    if (subfolder !== null) return difference;
    difference.#respelled = await difference.#findRespelled();
    difference.#renames = await difference.#findRenames();
    if (job.taskCount === 1) difference.#survivingTwins = await difference.#findSurvivingTwins();
    return difference;
  }

  /** The input that the task had at this path. The successor of a retyped input counts as new. */
  given(name: string): StagedEntry | undefined {
    if (this.interimNames.has(name)) return undefined;
    return this.#options.given.get(name) ?? this.#respelled.get(name);
  }

  /** The version of an input that the task has deleted or returned. */
  givenVersion(name: string): Version | undefined {
    if (this.interimNames.has(name)) return undefined;
    return this.#versions.get(this.#respelled.get(name)?.path ?? name);
  }

  get inheritedModes(): ReadonlySet<string> {
    return this.#renames.inheritedModes;
  }

  /** Whether the task has deleted a file that is deleted here too, when the job ends or by `skein apply`. */
  get deletesOriginals(): boolean {
    if (this.#options.task.failed) return false;
    const originals = filesOf(this.deleted).map(({ path }) => this.#originalOf(path));
    return originals.some(({ isFromHere, isElsewhere }) => isFromHere || isElsewhere === true);
  }

  /** The results that may be produced by moving an input when the job has ended. */
  get movable(): ReadonlySet<string> {
    const { policy, task } = this.#options;
    const moves = policy.movesInputs && !task.failed ? this.#renames.moves : [];
    return new Set(
      moves.filter(({ from, to }) => this.#isFromHere(from) && !this.#respelled.has(to)).map(({ to }) => to),
    );
  }

  /** The user's file that the task has renamed to `name`, if there is one. */
  originOf(name: string): Origin | undefined {
    const origin = this.#renames.origins.get(name);
    return origin !== undefined && this.#isFromHere(origin.name) ? origin : undefined;
  }

  /** The current versions of the user's folders that the task has renamed, by their new names. */
  async renamedFolders(): Promise<ReadonlyMap<string, Version>> {
    const { store, folder } = this.#options;
    const renamed = [...this.#renames.folders].filter(([, from]) => this.#isFromHere(from));
    const found = await readPaths(
      store.userFiles,
      renamed.map(([, from]) => join(folder, from)),
    );
    const versions = new Map<string, Version>();
    for (const [index, [to]] of renamed.entries()) {
      const { stat, version } = found[index] ?? {};
      if (stat?.type === 'folder' && version) versions.set(to, version);
    }
    return versions;
  }

  /** The lines for the change log, once delivery has `appended` some results and `postponed` others. */
  lines({
    appended,
    postponed,
  }: {
    readonly appended: ReadonlySet<StagedEntry>;
    readonly postponed: ReadonlySet<string>;
  }): readonly LineOf<'deleted' | 'withheld'>[] {
    const { policy, task, given, absent, entries, versionOf } = this.#options;
    if (task.failed && !policy.placesFailedResults) return [];

    const inFolder = absent.filter(({ type, place }) => type === 'withheld' && place === undefined);
    const outputs = inFolder.flatMap(({ path, isCache }) => (isCache === true ? [] : path));
    // The summary mentions withheld files other than caches. Outside a project, it mentions only inputs and ignored files.
    const ignored = policy.followsGit ? outputs : inFolder.flatMap(({ path, isIgnored }) => (isIgnored ? path : []));
    const inputs = policy.followsGit ? [] : outputs.filter((path) => given.get(path) !== undefined);
    const lines: LineOf<'deleted' | 'withheld'>[] = [];
    if (ignored.length > 0) lines.push({ kind: 'withheld', paths: ignored, isIgnored: true });
    if (inputs.length > 0) lines.push({ kind: 'withheld', paths: inputs, isIgnored: false });

    const moves: Move[] = this.#renames.moves
      .filter(({ to }) => postponed.has(to))
      .map((move) => ({ ...move, isShared: this.#isShared(move.from) }));
    if (this.deleted.length + moves.length === 0) return lines;

    const results = entries.map((entry) => ({
      path: entry.path,
      ...(!appended.has(entry) && { version: versionOf(entry) }),
    }));
    lines.push({
      kind: 'deleted',
      task: task.index,
      files: this.#deletedFiles(),
      results: [...results, ...this.#unchangedAliases(), ...this.#survivingTwins],
      // A cache, such as Python's compiled files, is no reason to fail a job.
      withheld: outputs,
      hasFailed: task.failed,
      ...(moves.length > 0 && { moves, attempt: task.name }),
      ...(this.#retyped.length > 0 && { retyped: [...this.#retyped] }),
    });
    return lines;
  }

  #deletedFiles(): LineOf<'deleted'>['files'] {
    const outsideFolderOf = this.#outsideFolderFinder();
    const newNames = new Map([...this.#renames.folders].map(([to, from]) => [from, to]));
    return this.deleted.map((entry) => {
      const given = this.#versions.get(entry.path) ?? entryVersion(entry);
      return {
        ...this.#originalOf(entry.path),
        given,
        isShared: this.#isShared(entry.path),
        renamedTo: newNames.get(entry.path),
        ...(given.type === 'file' && { outsideFolder: outsideFolderOf(entry.path, given.hash) }),
      };
    });
  }

  /** Which of the user's files a deleted input stands for. */
  #originalOf(name: string): Pick<LineOf<'deleted'>['files'][number], 'path' | 'isFromHere' | 'isElsewhere'> {
    const { policy, given, nameOf } = this.#options;
    const source = given.sourceOf(name);
    const isFromHere = this.#isFromHere(name);
    return isFromHere || source === null || !policy.changesOriginals
      ? { path: name, isFromHere }
      : { path: nameOf(source), isFromHere, isElsewhere: true };
  }

  /**
   * Returns a function that tells where on the worker a deleted file may have gone, unless a result has its content: to a file that
   * the task has left outside its folder, or to a folder that the command names. The latter is weak evidence, which a result with
   * the file's name and another extension outweighs.
   */
  #outsideFolderFinder(): (name: string, hash: string) => string | undefined {
    const { entries, versionOf, absent, job, task } = this.#options;
    const named = task.hadView === true ? undefined : job.record.outsideFolder;
    const strays = absent.flatMap(({ place, path }) => (place === undefined ? [] : `${place}/${path}`));
    if (named === undefined && strays.length === 0) return () => undefined;
    const hashes = new Set<string>();
    const stems = new Set<string>();
    for (const file of filesOf(entries)) {
      const version = versionOf(file);
      if (version.type === 'file') hashes.add(version.hash);
      stems.add(posix.parse(file.path).name);
    }
    return (name, hash) => {
      if (hashes.has(hash)) return undefined;
      const { base, name: stem } = posix.parse(name);
      const stray = strays.find((path) => posix.basename(path) === base) ?? strays[0];
      return stray ?? (stems.has(stem) || stems.has(base) ? undefined : named);
    };
  }

  /**
   * Inputs that are other names for a deleted file. The task may have moved the file onto such a name, which then looks
   * unchanged. It must still exist before the file is deleted here.
   */
  #unchangedAliases(): LineOf<'deleted'>['results'] {
    const { given, entries } = this.#options;
    const changed = new Set([...this.deleted, ...entries].map(({ path }) => path));
    return this.deleted
      .flatMap(({ path }) => given.aliasesOf(path))
      .filter(({ path }) => !changed.has(path))
      .map(({ path }) => ({ path, version: this.#versions.get(path) }));
  }

  /**
   * The versions of the inputs that the task has changed, plus identical inputs from which a result could equally have
   * been copied.
   */
  async #withTwins(returned: ReadonlyMap<string, Version>): Promise<ReadonlyMap<string, Version>> {
    const { given, store } = this.#options;
    const versions = new Map(this.#versions);
    const changed = new Set([...versions.values()].flatMap((version) => (version.type === 'file' ? version.hash : [])));
    for (const [name, result] of returned) {
      if (result.type !== 'file' || !changed.has(result.hash) || isSameVersion(versions.get(name) ?? null, result))
        continue;
      // Two of each kind are enough to show that a match by content, or by content and time, is ambiguous.
      const { sameContent, sameTime } = await given.twinsOf(result, store);
      for (const twin of [...sameContent.slice(0, 2), ...sameTime.slice(0, 2)])
        if (!versions.has(twin.path)) versions.set(twin.path, entryVersion({ ...twin, hash: result.hash }));
    }
    return versions;
  }

  /**
   * For each deleted content that no result has, finds an unchanged input with that content. A command that removes
   * duplicates relies on that copy, so it must still exist before the deletion is applied.
   */
  async #findSurvivingTwins(): Promise<LineOf<'deleted'>['results']> {
    const { given, store, entries, versionOf } = this.#options;
    const changed = new Set([...this.deleted, ...entries].map(({ path }) => path));
    const lost = new Map<string, FileVersion>();
    for (const { path } of this.deleted) {
      const version = this.#versions.get(path);
      if (version?.type === 'file' && version.bytes > 0) lost.set(version.hash, version);
    }
    for (const version of entries.map(versionOf)) if (version.type === 'file') lost.delete(version.hash);
    const twins: LineOf<'deleted'>['results'] = [];
    for (const version of lost.values()) {
      const { sameContent } = await given.twinsOf(version, store);
      const twin = sameContent.find(({ path }) => !changed.has(path) && this.#isFromHere(path));
      if (twin !== undefined) twins.push({ path: twin.path, version: entryVersion({ ...twin, hash: version.hash }) });
    }
    return twins;
  }

  async #findRespelled(): Promise<ReadonlyMap<string, StagedEntry>> {
    const { store, folder, entries, given } = this.#options;
    const deleted = new Map(filesOf(this.deleted).map((input) => [foldName(input.path), input]));
    const pairs = filesOf(entries).flatMap(({ path }) => {
      const input = given.get(path) === undefined ? deleted.get(foldName(path)) : undefined;
      return input === undefined ? [] : { path, input };
    });
    const areSame = await areSameFiles(
      store.userFiles,
      pairs.map(({ path, input }) => [join(folder, path), join(folder, input.path)]),
    );
    return new Map(pairs.filter((_, index) => areSame[index]).map(({ path, input }) => [path, input]));
  }

  async #findRenames(): Promise<Renames> {
    const { entries, versionOf, task, given } = this.#options;
    const written = entries.filter((entry) => entry.type !== 'file' || entry.leftover === undefined);
    const returned = new Map(written.map((entry) => [entry.path, versionOf(entry)]));
    return findRenames({
      given: await this.#withTwins(returned),
      returned,
      deleted: new Set(this.deleted.map(({ path }) => path).filter((path) => given.get(path) !== undefined)),
      hasModes: !task.isFromWindows,
    });
  }

  #isFromHere(name: string): boolean {
    return isInputFromHere(this.#options, name);
  }

  #isShared(name: string): boolean {
    const { job, given, isRefreshed } = this.#options;
    return job.taskCount > 1 && !isRefreshed && given.isShared(name);
  }
}
