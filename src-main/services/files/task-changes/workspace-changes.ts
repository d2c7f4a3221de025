/** The changes of a task that ran in a workspace, which also has files that stay there, and those of the set-up. */
import { join, posix } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { AbsentEntry, IgnorePatterns, StagedFile } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { type SelectedEntry, type SelectedFile, toEntries } from '../inputs/folder-walk.ts';
import { machineFileKindOf } from '../inputs/machine-files.ts';
import { isInGitFolder } from '../paths/relative-paths.ts';
import { type ChangeSet, type Difference, findDifference, withGivenModes } from './change-set.ts';
import { matchOutputs, type OutputRequest } from './output-patterns.ts';
import { scanTaskFolder } from './readable-files.ts';
import { originalTimesAmong } from '../workspaces/file-times.ts';
import { findIgnoredChanges, isSelfIgnored, movedAmong } from '../workspaces/ignored-changes.ts';
import { type LastChanges, type MirrorOptions, scanInstalled, scanOptionsOf } from '../workspaces/mirror.ts';
import type { Mirrored } from '../workspaces/mirrored.ts';
import type { TreeScan } from '../workspaces/tree-index.ts';
import type { Workspace } from '../workspaces/workspace.ts';

/** The most staying paths to report. The submitter shows only a few, and suggests output patterns for the rest. */
const stayingMax = 5_000;

export interface WorkspaceChangeRequest {
  readonly outputs: OutputRequest;
  /** When the command started, on the file system's clock. */
  readonly startedAt: number;
  /** Files that earlier commands wrote in this workspace but never returned. */
  readonly rescued: readonly SelectedEntry[];
  /** Whether a wildcard also selects files that earlier commands have left. */
  readonly selectsLeftovers: boolean;
  /** Whether earlier tasks of the job have searched the staying folders, so that a quick search is enough. */
  readonly wasSearched: boolean;
}

export class WorkspaceChanges {
  /** Paths that a scan leaves out, but that the next update must remove unless they are sent. Set by `find`. */
  strays: readonly (readonly [string, FileStat])[] = [];
  readonly #workspace: Workspace;
  /** The project's files as they were copied to the workspace. */
  readonly #mirrored: Mirrored;
  readonly #mirror: MirrorOptions;
  /** The files that the set-up installed, as they were before the command started. */
  #installedAtStart: TreeScan['found'] = new Map();
  /** The files that already matched the output patterns before the command started. */
  #matchesAtStart = new Map<string, SelectedEntry>();

  private constructor(workspace: Workspace, mirrored: Mirrored, ignore: IgnorePatterns) {
    this.#workspace = workspace;
    this.#mirrored = mirrored;
    this.#mirror = workspace.mirrorOptions(ignore);
  }

  /** Records the state of the workspace. Call before the command starts. */
  static async begin(
    workspace: Workspace,
    { mirrored, ignore, patterns }: { mirrored: Mirrored; ignore: IgnorePatterns; patterns: readonly string[] },
  ): Promise<WorkspaceChanges> {
    const changes = new WorkspaceChanges(workspace, mirrored, ignore);
    changes.#installedAtStart = await scanInstalled(workspace.folder, mirrored, changes.#mirror);
    const outputs = { patterns, ifUnmatched: 'ignore', followsLinksOutside: false } as const;
    const matches = await matchOutputs(workspace.folder, outputs, changes.#mirror.store.statReader).catch(() => null);
    changes.#matchesAtStart = new Map(matches?.entries.map((entry) => [entry.path, entry]));
    return changes;
  }

  /** Throws a FailureError. */
  async find(request: WorkspaceChangeRequest): Promise<ChangeSet & LastChanges> {
    const { startedAt, rescued } = request;
    const root = this.#workspace.folder;
    const given = this.#mirrored;
    const { store, index, relocation } = this.#mirror;
    const scan = await scanTaskFolder(
      root,
      index,
      scanOptionsOf(this.#mirror, (path) => given.has(path)),
    );
    const { aliases } = request.outputs;
    const difference = await findDifference({ ...scan, root, aliases, given, startedAt, store, relocation });
    const amongInstalled = await this.#changesAmongInstalled();
    const newRepositories = await this.#newRepositories(scan, startedAt);
    this.strays = [...amongInstalled.filter(([path]) => !this.#installedAtStart.has(path)), ...newRepositories];

    const isMoved = movedAmong(difference.deleted, given);
    const leftoverOf = (file: SelectedFile) => this.#leftoverKind(file, file.changedMs >= startedAt || isMoved(file));
    const matches = await matchOutputs(root, request.outputs, store.statReader);
    const isSelected = (entry: SelectedEntry): boolean =>
      !given.has(entry.path) &&
      (request.selectsLeftovers ||
        entry.type !== 'file' ||
        matches.isNamed(entry.path) ||
        leftoverOf(entry) !== 'untouched');

    const travels = ({ path }: SelectedEntry): boolean => !isInGitFolder(path) && !isSelfIgnored(path, scan.ignored);
    const results = {
      created: [...difference.created, ...(await toEntries(root, amongInstalled)), ...rescued].filter(travels),
      edited: difference.edited.filter(travels),
      redated: difference.redated.filter(travels),
      selected: withGivenModes(given, matches.entries).filter(
        (entry) => isSelected(entry) && !isInGitFolder(entry.path),
      ),
    };
    const returned = new Set(Object.values(results).flatMap((entries) => entries.map(({ path }) => path)));
    const deleted = difference.deleted.filter((path) => !isInGitFolder(path));
    const { staying, remarks } = await this.#findStaying(scan, deleted, returned, request);
    const originalTimeOf = originalTimesAmong(difference.touched.flatMap((path) => given.get(path) ?? []));
    return {
      ...scan,
      ...results,
      deleted,
      staying,
      touched: difference.touched,
      detailsOf: (file) => ({ modifiedMs: originalTimeOf(file), leftover: leftoverOf(file) }),
      relocation,
      hasChangedRepository: hasChangedRepository(difference),
      unreturnableOutputs: matches.unreturnable,
      unreturnable: [
        ...difference.unreturnable,
        ...(hasChangedRepository(difference) ? [msg('results.gitChangesStay')] : []),
        ...newRepositories.map(([path]) => msg('results.newRepositoryStays', { path: readableName(path) })),
      ],
      remarks: [
        ...rescued.flatMap(({ path }) => (path.includes('/') ? [] : msg('results.rescued', { folder: path }))),
        ...matches.remarks,
        ...remarks,
      ],
    };
  }

  /** Lists the staying paths in which the command has written. One of them may hold a file that seems deleted. */
  async #findStaying(
    { ignored }: TreeScan,
    deleted: readonly string[],
    returned: ReadonlySet<string>,
    { startedAt, wasSearched }: WorkspaceChangeRequest,
  ): Promise<{ readonly staying: readonly AbsentEntry[]; readonly remarks: readonly Text[] }> {
    const { folder, uncheckedFolders } = this.#workspace;
    // Builds write dependencies and caches all the time, which must not hold their deletions back.
    const mayHaveResults = ([path, { type }]: readonly [string, FileStat]): boolean =>
      !isInGitFolder(path) && machineFileKindOf(join(folder, path), type === 'folder') === null;
    const usualDepth = wasSearched ? 'quick' : 'outputs';
    const { written, unchecked } = await findIgnoredChanges(folder, new Map([...ignored].filter(mayHaveResults)), {
      statReader: this.#mirror.store.statReader,
      since: startedAt,
      isMoved: movedAmong(deleted, this.#mirrored),
      isReturned: (path) => returned.has(path),
      depth: deleted.length > 0 ? 'all' : usualDepth,
    });
    const staying = written
      .filter(({ isCache }) => !isCache || deleted.length > 0)
      .slice(0, stayingMax)
      .map(({ path, isCache }) => ({ type: 'withheld' as const, path, ...(isCache && { isCache }) }));

    const newlyUnchecked = unchecked.filter((path) => !uncheckedFolders.has(path));
    for (const path of newlyUnchecked) uncheckedFolders.add(path);
    const names = formatNameList(newlyUnchecked);
    return { staying, remarks: newlyUnchecked.length === 0 ? [] : [msg('results.ignoredUnchecked', { names })] };
  }

  /** The `.git` folders that the command has made. One in an ignored folder belongs to a dependency that a build has fetched. */
  async #newRepositories({ ignored }: TreeScan, startedAt: number): Promise<(readonly [string, FileStat])[]> {
    const { index, store } = this.#mirror;
    const repositories = [...ignored].filter(
      ([path, { type }]) =>
        type === 'folder' &&
        posix.basename(path) === '.git' &&
        index.verdictOn(posix.dirname(path))?.pattern === undefined,
    );
    const heads = await store.statReader.stat(repositories.map(([path]) => join(this.#workspace.folder, path, 'HEAD')));
    return repositories.filter((_, at) => (heads[at]?.changedMs ?? 0) >= startedAt);
  }

  /**
   * Classifies a result that an earlier command left in the workspace: `untouched` if this command has not written it,
   * and `extended` if it has grown in place. An extended file was probably appended to, so it lacks any edits that the
   * user has made to their copy since.
   */
  #leftoverKind(file: SelectedFile, isWritten: boolean): StagedFile['leftover'] {
    if (this.#mirrored.has(file.path)) return undefined;
    if (!isWritten) return 'untouched';
    const before = this.#matchesAtStart.get(file.path);
    const hasGrownInPlace = before?.type === 'file' && before.inode === file.inode && before.bytes < file.bytes;
    return hasGrownInPlace ? 'extended' : undefined;
  }

  /** The files that the command has added or changed among those that the set-up installed. */
  async #changesAmongInstalled(): Promise<(readonly [string, FileStat])[]> {
    const installedNow = await scanInstalled(this.#workspace.folder, this.#mirrored, this.#mirror);
    return [...installedNow].filter(([path, after]) => {
      const before = this.#installedAtStart.get(path);
      return before === undefined || (after.type !== 'folder' && !hasSameStat(before, after));
    });
  }
}

/** Git's index does not count, because commands that only read, such as `git status`, refresh it. */
function hasChangedRepository({ created, edited, deleted }: Difference): boolean {
  const files = [...created, ...edited].filter(({ type }) => type === 'file').map(({ path }) => path);
  return [...files, ...deleted].some(isRepositoryState);
}

/** Submodules and linked work trees have their state in subfolders of `.git`. */
export const isRepositoryState = (path: string): boolean =>
  /(^|\/)\.git\/((modules|worktrees)\/.+\/)?(HEAD$|config$|packed-refs$|refs\/|objects\/)/.test(path);
