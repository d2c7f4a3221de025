/** What a command has left in a project's workspace. */
import { fail, ok, type Result } from '../../../../../shared/domain/failure.ts';
import { hasSameStat } from '../../../../../shared/domain/file-stamp.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { ResultEntry, StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { canAt, levelOf } from '../../../../core/levels/feature-levels.ts';
import type { Drop } from '../../../../formats/followed-files.ts';
import { outputFilesMax } from '../../../../formats/staged-entries.ts';
import type { BlobPin, ContentStore } from '../../../../ports/content-store.ts';
import type { FileStat } from '../../../../ports/file-stats.ts';
import { selectFiles } from '../../../files/inputs/file-selection.ts';
import { type SelectedEntry, type SelectedFile, toEntries } from '../../../files/inputs/folder-walk.ts';
import { storeEntries } from '../../../files/manifests/store-entries.ts';
import { restoreInputModes } from '../../../files/manifests/windows-modes.ts';
import type { StoredOutputs } from '../../../files/task-folders/attempt-folder.ts';
import { findMissingPaths } from '../../../files/workspaces/drop-files.ts';
import { ownTimesAmong } from '../../../files/workspaces/file-times.ts';
import { findIgnoredChanges, isSelfIgnored, movedAmong } from '../../../files/workspaces/ignored-changes.ts';
import { type Changes, changesIn, type MirrorOptions, scanKept } from '../../../files/workspaces/mirror.ts';
import type { Mirrored } from '../../../files/workspaces/mirrored.ts';
import { isInGitFolder } from '../../../files/paths/relative-paths.ts';
import type { TreeScan } from '../../../files/workspaces/tree-index.ts';

/** The submitter names a few of the ignored paths that stay, and finds patterns for the rest. */
const withheldMax = 5_000;

interface WorkspaceState {
  readonly folder: string;
  readonly mirrored: Mirrored;
  readonly mirror: MirrorOptions;
  /** The swarm's feature level. */
  readonly level: () => number;
  /** What has come back to the user from any workspace. */
  readonly returned: readonly Drop[];
  /** Each is named only once. */
  readonly uncheckedFolders: Set<string>;
}

export interface ResultRequest {
  /** They name ignored files too. */
  readonly patterns: readonly string[];
  /** When the command started, on the file system's clock. */
  readonly startedAt: number;
  /** What earlier commands have written and not returned. */
  readonly rescued: readonly SelectedEntry[];
  readonly isList: boolean;
  /** Whether a pattern that matches nothing is a failure. */
  readonly needsEveryPattern: boolean;
  /** Earlier tasks of the list have searched the ignored folders. */
  readonly isLateInList: boolean;
  readonly hold: BlobPin;
}

export class WorkspaceResults {
  /** The paths that the command has added among the files of the set-up. */
  addedToInstalled: readonly (readonly [string, FileStat])[] = [];
  readonly #state: WorkspaceState;
  readonly #store: ContentStore;
  /** The files of the set-up before the command. */
  #installed: TreeScan['found'] = new Map();
  /** The named outputs that earlier commands have left. */
  #leftovers = new Map<string, SelectedEntry>();
  /** The returned files that this workspace lacked when the command started. */
  #missing: ReadonlySet<string> = new Set();

  private constructor(state: WorkspaceState) {
    this.#state = state;
    this.#store = state.mirror.store;
  }

  /** Call before the command starts. */
  static async begin(state: WorkspaceState, patterns: readonly string[]): Promise<WorkspaceResults> {
    const results = new WorkspaceResults(state);
    results.#installed = await scanKept(state.folder, state.mirrored, state.mirror);
    results.#missing = new Set(await results.#findMissing());
    const left = patterns.length === 0 ? null : await results.#select(patterns);
    if (left?.ok === true) results.#leftovers = new Map(left.value.entries.map((entry) => [entry.path, entry]));
    return results;
  }

  findChanges(): Promise<Changes> {
    const { folder, mirrored, mirror } = this.#state;
    return changesIn(folder, mirrored, mirror);
  }

  /** Stores what the command has changed in the project, and the ignored files that the patterns name. */
  async store(changes: Changes, request: ResultRequest): Promise<Result<StoredOutputs>> {
    const { mirrored, level } = this.#state;
    const { patterns, rescued, isList, startedAt } = request;
    const isMoved = movedAmong(changes.deleted, mirrored);
    const leftoverKind = (entry: SelectedEntry): StagedFile['leftover'] =>
      entry.type === 'file' ? this.#leftoverKind(entry, entry.changedMs >= startedAt || isMoved(entry)) : undefined;
    const inProject = changes.changed.filter(({ path }) => !isSelfIgnored(path, changes.ignored));
    const selected = new Map(
      [...inProject, ...(await this.#changesInInstalled()), ...rescued].map((entry) => [entry.path, entry]),
    );
    const remarks = this.#remarksOn(changes, rescued);

    for (const pattern of patterns) {
      const named = await this.#select([pattern]);
      if (!named.ok) return named;
      const { entries } = named.value;
      if (entries.length === 0) {
        if (request.needsEveryPattern) return fail('not-found', msg('results.outputNotMade', { pattern }));
        remarks.push(msg('results.outputNotMade', { pattern }));
      }
      for (const entry of entries) {
        // What a wildcard matches may be the work of the job's other tasks.
        const isOtherTasks = isList && entries.length > 1 && leftoverKind(entry) === 'untouched';
        if (!isOtherTasks && !mirrored.has(entry.path)) selected.set(entry.path, entry);
      }
    }
    remarks.push(...(await this.#remarksOnReturned((path) => selected.has(path))));
    if (selected.size > outputFilesMax)
      return ok({ entries: [], remarks: [msg('files.tooManyCreatedFiles', { max: outputFilesMax })] });

    const ownTimeOf = ownTimesAmong(changes.touched.flatMap((path) => mirrored.get(path) ?? []));
    const stored = (await this.#storeSelected([...selected.values()], request.hold)).map((entry) => {
      const file = selected.get(entry.path);
      if (entry.type !== 'file' || file?.type !== 'file') return entry;
      const lackedEarlier = this.#missing.has(entry.path) ? (true as const) : undefined;
      return { ...entry, modifiedMs: ownTimeOf(file), leftover: leftoverKind(file), lackedEarlier };
    });
    if (!canAt(level()).changeReports) return ok({ entries: stored, remarks });
    const absent = await this.#findAbsent(changes, request, (path) => selected.has(path));
    return ok({ entries: [...stored, ...absent.entries], remarks: [...remarks, ...absent.remarks] });
  }

  #remarksOn({ changed, deleted }: Changes, rescued: readonly SelectedEntry[]): Text[] {
    const remarks: Text[] = [];
    const gone = deleted.filter((path) => !isInGitFolder(path));
    if (gone.length > 0 && !canAt(this.#state.level()).changeReports)
      remarks.push(msg('results.deletedOnWorker', { names: formatNameList(gone) }));
    if (changed.some(({ path }) => /(^|\/)\.git\/(HEAD|refs\/)/.test(path)))
      remarks.push(msg('results.gitChangesStay'));
    for (const { path } of rescued) if (!path.includes('/')) remarks.push(msg('results.rescued', { folder: path }));
    return remarks;
  }

  /** Names the returned files that the command has not seen, or has deleted. The user still has both kinds. */
  async #remarksOnReturned(isReturnedAgain: (path: string) => boolean): Promise<Text[]> {
    const remarks: Text[] = [];
    const lacked = [...this.#missing].filter((path) => !isReturnedAgain(path));
    if (lacked.length > 0) remarks.push(msg('results.ignoredMissing', { names: formatNameList(lacked) }));
    const missingNow = await this.#findMissing();
    const deleted = missingNow.filter((path) => !this.#missing.has(path) && !this.#state.mirrored.has(path));
    if (deleted.length > 0) remarks.push(msg('results.ignoredDeleted', { names: formatNameList(deleted) }));
    return remarks;
  }

  #findMissing(): Promise<string[]> {
    return findMissingPaths(this.#state.folder, this.#state.returned, this.#store.userFiles);
  }

  #storeSelected(selected: readonly SelectedEntry[], hold: BlobPin): Promise<readonly StagedEntry[]> {
    const found = selected.filter(({ path }) => !isInGitFolder(path));
    const inputs = () => [...this.#state.mirrored.values()].map(({ entry }) => entry);
    const entries = process.platform === 'win32' ? restoreInputModes(inputs(), found) : found;
    return storeEntries(entries, this.#store, { hold, level: levelOf.workspaces, filesMax: outputFilesMax });
  }

  /** What the command has deleted, and what it has written that stays here. That may be all that is left of a deleted file. */
  async #findAbsent(
    { changed, deleted, ignored }: Changes,
    { startedAt, isLateInList }: ResultRequest,
    isReturned: (path: string) => boolean,
  ): Promise<{ readonly entries: readonly ResultEntry[]; readonly remarks: readonly Text[] }> {
    const { folder, mirrored, uncheckedFolders } = this.#state;
    const gone = deleted.filter((path) => !isInGitFolder(path));
    const usualDepth = isLateInList ? 'quick' : 'outputs';
    const { written, unchecked } = await findIgnoredChanges(folder, ignored, {
      statReader: this.#store.statReader,
      since: startedAt,
      isMoved: movedAmong(deleted, mirrored),
      isReturned,
      depth: gone.length > 0 ? 'all' : usualDepth,
    });
    const entries: ResultEntry[] = gone.map((path) => ({ type: 'deleted', path }));
    const withheld = written.filter(({ isCache }) => !isCache || gone.length > 0);
    for (const { path, isCache } of withheld.slice(0, withheldMax))
      entries.push({ type: 'withheld', path, ...(isCache && { isCache }) });
    if (gone.length > 0 && changed.some(({ path }) => isInGitFolder(path)))
      entries.push({ type: 'withheld', path: '.git' });
    const unnamed = unchecked.filter((path) => !uncheckedFolders.has(path));
    for (const path of unnamed) uncheckedFolders.add(path);
    const remarks = unnamed.length === 0 ? [] : [msg('results.ignoredUnchecked', { names: formatNameList(unnamed) })];
    return { entries, remarks };
  }

  #select(patterns: readonly string[]): ReturnType<typeof selectFiles> {
    return selectFiles(patterns, {
      cwd: this.#state.folder,
      foldersWhole: true,
      staysInside: true,
      mayMiss: true,
      filesMax: outputFilesMax,
      statReader: this.#store.statReader,
    });
  }

  /** A file that has grown in place may have been appended to, and then lacks what the user has changed since. */
  #leftoverKind(file: SelectedFile, isWritten: boolean): StagedFile['leftover'] {
    const { level, mirrored } = this.#state;
    if (!canAt(level()).leftoverFiles || mirrored.has(file.path)) return undefined;
    if (!isWritten) return 'untouched';
    const before = this.#leftovers.get(file.path);
    return before?.type === 'file' && before.inode === file.inode && before.bytes < file.bytes ? 'extended' : undefined;
  }

  /** What the command has written among the files of the set-up. */
  async #changesInInstalled(): Promise<readonly SelectedEntry[]> {
    const { folder, mirrored, mirror } = this.#state;
    const changed = [...(await scanKept(folder, mirrored, mirror))].filter(([path, now]) => {
      const before = this.#installed.get(path);
      return before === undefined || (now.type !== 'folder' && !hasSameStat(before, now));
    });
    this.addedToInstalled = changed.filter(([path]) => !this.#installed.has(path));
    return toEntries(folder, changed);
  }
}
