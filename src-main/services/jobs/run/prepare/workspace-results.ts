/**
 * Finds and stores the results of a command that ran in a project's workspace, by comparing the workspace before and
 * after the command. The results also list deleted files and warnings ("remarks") for the user.
 */
import { fail, ok, type Result } from '../../../../../shared/domain/failure.ts';
import { hasSameStat } from '../../../../../shared/domain/file-stamp.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { ResultEntry, StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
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
import { originalTimesAmong } from '../../../files/workspaces/file-times.ts';
import { findIgnoredChanges, isSelfIgnored, movedAmong } from '../../../files/workspaces/ignored-changes.ts';
import { type Changes, changesIn, type MirrorOptions, scanInstalled } from '../../../files/workspaces/mirror.ts';
import type { Mirrored } from '../../../files/workspaces/mirrored.ts';
import { isInGitFolder } from '../../../files/paths/relative-paths.ts';
import type { TreeScan } from '../../../files/workspaces/tree-index.ts';

/** The most withheld paths to report. The submitter shows only a few, and suggests output patterns for the rest. */
const withheldMax = 5_000;

interface WorkspaceState {
  readonly folder: string;
  /** The project's files as they were copied to the workspace. */
  readonly mirrored: Mirrored;
  readonly mirror: MirrorOptions;
  /** The files that earlier commands have returned to the user, from any workspace. */
  readonly returned: readonly Drop[];
  /** The ignored folders that the user has already been told were not searched. Each is reported only once. */
  readonly uncheckedFolders: Set<string>;
}

export interface ResultRequest {
  /** The `--output` patterns. Files that match are returned even if the project ignores them. */
  readonly patterns: readonly string[];
  /** When the command started, on the file system's clock. */
  readonly startedAt: number;
  /** Files that earlier commands wrote in this workspace but never returned. */
  readonly rescued: readonly SelectedEntry[];
  /** Whether the task is one of a list that runs in the project. */
  readonly isList: boolean;
  /** Whether a pattern that matches nothing is a failure. */
  readonly needsEveryPattern: boolean;
  /** Whether earlier tasks of the list have already searched the ignored folders, so that a quick search is enough. */
  readonly isLateInList: boolean;
  readonly hold: BlobPin;
}

export class WorkspaceResults {
  /** The paths that the command has added among the files that the set-up installed. */
  addedToInstalled: readonly (readonly [string, FileStat])[] = [];
  readonly #state: WorkspaceState;
  readonly #store: ContentStore;
  /** The files that the set-up installed, as they were before the command started. */
  #installedAtStart: TreeScan['found'] = new Map();
  /** The files that already matched the output patterns before the command started. */
  #leftovers = new Map<string, SelectedEntry>();
  /** The files that were returned to the user earlier, but were not in this workspace when the command started. */
  #missingAtStart: ReadonlySet<string> = new Set();

  private constructor(state: WorkspaceState) {
    this.#state = state;
    this.#store = state.mirror.store;
  }

  /** Records the state of the workspace. Call before the command starts. */
  static async begin(state: WorkspaceState, patterns: readonly string[]): Promise<WorkspaceResults> {
    const results = new WorkspaceResults(state);
    results.#installedAtStart = await scanInstalled(state.folder, state.mirrored, state.mirror);
    results.#missingAtStart = new Set(await results.#findMissing());
    if (patterns.length > 0) {
      const existing = await results.#select(patterns);
      if (existing.ok) results.#leftovers = new Map(existing.value.entries.map((entry) => [entry.path, entry]));
    }
    return results;
  }

  findChanges(): Promise<Changes> {
    const { folder, mirrored, mirror } = this.#state;
    return changesIn(folder, mirrored, mirror);
  }

  /** Stores the project files that the command has changed, and the ignored files that match the output patterns. */
  async store(changes: Changes, request: ResultRequest): Promise<Result<StoredOutputs>> {
    const { mirrored } = this.#state;
    const { patterns, rescued, isList, startedAt } = request;
    const isMoved = movedAmong(changes.deleted, mirrored);
    const leftoverKind = (entry: SelectedEntry): StagedFile['leftover'] =>
      entry.type === 'file' ? this.#leftoverKind(entry, entry.changedMs >= startedAt || isMoved(entry)) : undefined;
    const inProject = changes.changed.filter(({ path }) => !isSelfIgnored(path, changes.ignored));
    const amongInstalled = await this.#changesInInstalled();
    const selected = new Map([...inProject, ...amongInstalled, ...rescued].map((entry) => [entry.path, entry]));
    const remarks = this.#remarksOn(changes, rescued);

    for (const pattern of patterns) {
      const matched = await this.#select([pattern]);
      if (!matched.ok) return matched;
      const { entries } = matched.value;
      if (entries.length === 0) {
        if (request.needsEveryPattern) return fail('not-found', msg('results.outputNotMade', { pattern }));
        remarks.push(msg('results.outputNotMade', { pattern }));
      }
      for (const entry of entries) {
        // A wildcard may also match files that the job's other tasks wrote in this workspace.
        const isFromOtherTask = isList && entries.length > 1 && leftoverKind(entry) === 'untouched';
        if (!isFromOtherTask && !mirrored.has(entry.path)) selected.set(entry.path, entry);
      }
    }

    const isSelected = (path: string): boolean => selected.has(path);
    remarks.push(...(await this.#remarksOnReturned(isSelected)));
    if (selected.size > outputFilesMax)
      return ok({ entries: [], remarks: [msg('files.tooManyCreatedFiles', { max: outputFilesMax })] });

    const originalTimeOf = originalTimesAmong(changes.touched.flatMap((path) => mirrored.get(path) ?? []));
    const staged = await this.#storeSelected([...selected.values()], request.hold);
    const stored = staged.map((entry) => {
      const file = selected.get(entry.path);
      if (entry.type !== 'file' || file?.type !== 'file') return entry;
      const lackedEarlier = this.#missingAtStart.has(entry.path) ? (true as const) : undefined;
      return { ...entry, modifiedMs: originalTimeOf(file), leftover: leftoverKind(file), lackedEarlier };
    });

    const absent = await this.#findDeletedAndWithheld(changes, request, isSelected);
    return ok({ entries: [...stored, ...absent.entries], remarks: [...remarks, ...absent.remarks] });
  }

  /** Warns about Git commits, which do not reach the user, and names rescued files. */
  #remarksOn({ changed }: Changes, rescued: readonly SelectedEntry[]): Text[] {
    const remarks: Text[] = [];
    const hasChangedGitRefs = changed.some(({ path }) => /(^|\/)\.git\/(HEAD|refs\/)/.test(path));
    if (hasChangedGitRefs) remarks.push(msg('results.gitChangesStay'));
    for (const { path } of rescued) if (!path.includes('/')) remarks.push(msg('results.rescued', { folder: path }));
    return remarks;
  }

  /**
   * Warns about files that were returned earlier and that this command either could not see or has deleted. In both
   * cases the user's copy stays as it is.
   */
  async #remarksOnReturned(isReturnedAgain: (path: string) => boolean): Promise<Text[]> {
    const remarks: Text[] = [];
    const lacked = [...this.#missingAtStart].filter((path) => !isReturnedAgain(path));
    if (lacked.length > 0) remarks.push(msg('results.ignoredMissing', { names: formatNameList(lacked) }));
    const missingNow = await this.#findMissing();
    const deleted = missingNow.filter((path) => !this.#missingAtStart.has(path) && !this.#state.mirrored.has(path));
    if (deleted.length > 0) remarks.push(msg('results.ignoredDeleted', { names: formatNameList(deleted) }));
    return remarks;
  }

  #findMissing(): Promise<string[]> {
    return findMissingPaths(this.#state.folder, this.#state.returned, this.#store.userFiles);
  }

  #storeSelected(selected: readonly SelectedEntry[], hold: BlobPin): Promise<readonly StagedEntry[]> {
    const outsideGit = selected.filter(({ path }) => !isInGitFolder(path));
    const inputs = () => [...this.#state.mirrored.values()].map(({ entry }) => entry);
    const entries = process.platform === 'win32' ? restoreInputModes(inputs(), outsideGit) : outsideGit;
    return storeEntries(entries, this.#store, { hold });
  }

  /**
   * Lists the paths that the command has deleted, and the ignored files that it has written but that stay on this
   * worker ("withheld"). The submitter needs both, because a withheld file may be a deleted file that was moved.
   */
  async #findDeletedAndWithheld(
    { changed, deleted, ignored }: Changes,
    { startedAt, isLateInList }: ResultRequest,
    isReturned: (path: string) => boolean,
  ): Promise<{ readonly entries: readonly ResultEntry[]; readonly remarks: readonly Text[] }> {
    const { folder, mirrored, uncheckedFolders } = this.#state;
    const deletedInProject = deleted.filter((path) => !isInGitFolder(path));
    const usualDepth = isLateInList ? 'quick' : 'outputs';
    const { written, unchecked } = await findIgnoredChanges(folder, ignored, {
      statReader: this.#store.statReader,
      since: startedAt,
      isMoved: movedAmong(deleted, mirrored),
      isReturned,
      depth: deletedInProject.length > 0 ? 'all' : usualDepth,
    });

    const entries: ResultEntry[] = deletedInProject.map((path) => ({ type: 'deleted', path }));
    const withheld = written.filter(({ isCache }) => !isCache || deletedInProject.length > 0);
    for (const { path, isCache } of withheld.slice(0, withheldMax))
      entries.push({ type: 'withheld', path, ...(isCache && { isCache }) });
    if (deletedInProject.length > 0 && changed.some(({ path }) => isInGitFolder(path)))
      entries.push({ type: 'withheld', path: '.git' });

    const newlyUnchecked = unchecked.filter((path) => !uncheckedFolders.has(path));
    for (const path of newlyUnchecked) uncheckedFolders.add(path);
    const remarks =
      newlyUnchecked.length === 0 ? [] : [msg('results.ignoredUnchecked', { names: formatNameList(newlyUnchecked) })];
    return { entries, remarks };
  }

  #select(patterns: readonly string[]): ReturnType<typeof selectFiles> {
    return selectFiles(patterns, {
      cwd: this.#state.folder,
      includesFolderContents: true,
      staysInside: true,
      allowsNoMatch: true,
      filesMax: outputFilesMax,
      statReader: this.#store.statReader,
    });
  }

  /**
   * Classifies a result that an earlier command left in the workspace: `untouched` if this command has not written it,
   * and `extended` if it has grown in place. An extended file was probably appended to, so it lacks any edits that the
   * user has made to their copy since.
   */
  #leftoverKind(file: SelectedFile, isWritten: boolean): StagedFile['leftover'] {
    if (this.#state.mirrored.has(file.path)) return undefined;
    if (!isWritten) return 'untouched';
    const before = this.#leftovers.get(file.path);
    const hasGrownInPlace = before?.type === 'file' && before.inode === file.inode && before.bytes < file.bytes;
    return hasGrownInPlace ? 'extended' : undefined;
  }

  /** Finds the files that the command has added or changed among those that the set-up installed. */
  async #changesInInstalled(): Promise<readonly SelectedEntry[]> {
    const { folder, mirrored, mirror } = this.#state;
    const installedNow = await scanInstalled(folder, mirrored, mirror);
    const changed = [...installedNow].filter(([path, after]) => {
      const before = this.#installedAtStart.get(path);
      return before === undefined || (after.type !== 'folder' && !hasSameStat(before, after));
    });
    this.addedToInstalled = changed.filter(([path]) => !this.#installedAtStart.has(path));
    return toEntries(folder, changed);
  }
}
