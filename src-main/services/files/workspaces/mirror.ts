/**
 * Keeps a workspace's folder a mirror of the user's project. Before a command runs, `updateMirror` writes the files
 * that differ, like rsync.
 */
import { chmod, utimes } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { unwrapResult, failureError } from '../../../../shared/domain/failure.ts';
import { hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import type { IgnorePatterns, StagedEntry, StagedFile, StagedFolder } from '../../../../shared/domain/task.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { succeeds } from '../../common/succeeds.ts';
import { machineFileKindOf } from '../inputs/machine-files.ts';
import { filesOf, isSameEntry } from '../../../formats/staged-entries.ts';
import { timeFor, type TimeOptions } from './file-times.ts';
import { findWrongLinks, linkGroupOf, restoreLinks } from './hard-links.ts';
import { isInstalled, isPackageFolder } from './installed-files.ts';
import { settleOldFolders } from './old-folders.ts';
import { isInGitFolder, parentsOf } from '../paths/relative-paths.ts';
import { hasStagedContent, type Relocation } from './relocation.ts';
import { scanTree } from './scan-tree.ts';
import type { ScanOptions, TreeIndex, TreeScan } from './tree-index.ts';
import { removeIfEmpty, removeTree } from '../../../os/own-folders.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { Mirrored, MirroredEntry } from './mirrored.ts';

/** The worker must be able to enter and change every folder, whatever its mode on the submitter. */
const ownerAccess = 0o700;

export interface MirrorOptions {
  readonly store: ContentStore;
  readonly index: TreeIndex;
  readonly ignore: IgnorePatterns;
  /** Paths that the set-up has installed. Scans treat them as ignored, even if no rule ignores them. */
  readonly installed: readonly string[];
  readonly relocation?: Relocation | undefined;
}

interface UpdateOptions extends MirrorOptions, TimeOptions {
  /** Brings the blobs of these entries into the store, and returns the entries as this machine writes them. */
  readonly fetch: (entries: readonly StagedEntry[]) => Promise<readonly StagedEntry[]>;
}

/**
 * Makes a folder equal to `entries`, apart from the files that stay, and writes only the entries that differ. No process
 * may be using the folder. An earlier command may have left symlinks anywhere, so only paths that the scan has found
 * are touched.
 */
export async function updateMirror(
  root: string,
  entries: readonly StagedEntry[],
  options: UpdateOptions,
): Promise<Map<string, MirroredEntry>> {
  const { before, index } = options;
  const wanted = withParents(entries);
  const isMirrorPath = (path: string): boolean => wanted.has(path) || before.has(path);
  let oldParents: ReadonlySet<string> | undefined;
  const isIncluded = (path: string): boolean => {
    if (isMirrorPath(path)) return true;
    oldParents ??= parentsOf(before.keys());
    if (oldParents.has(path)) return true;
    // A `.git` folder that was sent is mirrored exactly: a commit or tag left by a command would change git's later answers.
    const gitFolder = /^(.*\/)?\.git(?=\/)/.exec(path)?.[0];
    return gitFolder !== undefined && isMirrorPath(gitFolder);
  };

  let tree = await scan(options, isIncluded);
  while (await settleOldFolders(root, { wanted, found: tree.found, before, index }))
    tree = await scan(options, isIncluded);
  const mirrored = await reconcile(root, wanted, tree, options);

  const { found, ignored } = tree;
  const isChangedRuleFile = (path: string): boolean =>
    affectsIgnoreRules(path) && found.get(path) !== mirrored.get(path)?.stamp;
  if (ignored.size === 0 || ![...found.keys(), ...mirrored.keys()].some(isChangedRuleFile)) return mirrored;
  // The first scan used the old ignore files. Remove files that are no longer ignored, or they would be returned as results.
  const treeWithNewRules = await scan(options, isIncluded);
  return reconcile(root, wanted, treeWithNewRules, { ...options, before: mirrored });
}

const affectsIgnoreRules = (path: string): boolean => /(^|\/)\.(git|skein)(ignore)?(\/|$)/.test(path);

/** The scan of a workspace after a task. */
export interface LastChanges extends Pick<TreeScan, 'found' | 'ignored'> {
  /** The paths that the task may have changed or deleted. */
  readonly touched: readonly string[];
}

/** The previous task in a workspace: its changes and its inputs. */
export interface LastUse extends LastChanges {
  /** The inputs that all tasks of the job get. */
  readonly shared: readonly StagedEntry[];
  /** The inputs of this task alone. */
  readonly own: readonly StagedEntry[];
}

const sharedWithParents = new WeakMap<readonly StagedEntry[], ReadonlyMap<string, StagedEntry>>();

/**
 * A faster `updateMirror` for the next task of the same job. It does not scan, and handles only the paths that the last
 * task changed and the two tasks' own inputs. Updates `options.before` in place and returns it. Returns null if a full
 * update is needed.
 */
export async function revertMirror(
  root: string,
  last: LastUse,
  { shared, own }: Pick<LastUse, 'shared' | 'own'>,
  options: UpdateOptions & { readonly before: Map<string, MirroredEntry> },
): Promise<Map<string, MirroredEntry> | null> {
  if (shared !== last.shared || last.touched.some(affectsIgnoreRules)) return null;
  const sharedEntries = sharedWithParents.get(shared) ?? withParents(shared);
  sharedWithParents.set(shared, sharedEntries);
  // Linked files are only restored together.
  if (last.touched.some((path) => linkGroupOf(sharedEntries.get(path)) !== undefined)) return null;
  const taskEntries = withParents(own);
  const lastTaskEntries = withParents(last.own);
  if ([...taskEntries.keys()].some((path) => last.ignored.has(path))) return null;

  const changed = [...last.touched, ...lastTaskEntries.keys(), ...taskEntries.keys()];
  const paths = [...new Set([...changed, ...parentsOf(changed)])].sort(compareText);
  const wanted = new Map<string, StagedEntry>();
  const found = new Map<string, FileStat>();
  for (const path of paths) {
    const entry = sharedEntries.get(path) ?? taskEntries.get(path);
    if (entry !== undefined) wanted.set(path, entry);
    const stat = last.found.get(path);
    if (stat !== undefined) found.set(path, stat);
  }

  const reverted = await reconcile(root, wanted, { found, ignored: last.ignored }, options);
  for (const path of paths) options.before.delete(path);
  for (const [path, entry] of reverted) options.before.set(path, entry);
  return options.before;
}

/**
 * Removes the `found` paths that are unwanted or out of date, and writes the `wanted` entries that are then missing.
 */
async function reconcile(
  root: string,
  wanted: ReadonlyMap<string, StagedEntry>,
  { found, ignored }: Pick<TreeScan, 'found' | 'ignored'>,
  options: UpdateOptions,
): Promise<Map<string, MirroredEntry>> {
  const { store, before, fetch, relocation } = options;
  const mirrored = new Map<string, MirroredEntry>();
  const keptFolders: { readonly entry: StagedFolder; readonly stamp: FileStat }[] = [];
  const surplus: [string, FileStat][] = [];
  const wrongLinks = await findWrongLinks(root, found, wanted, store);
  for (const [path, stamp] of found) {
    const entry = wrongLinks.has(path) ? undefined : wanted.get(path);
    const previous = before.get(path);
    if (entry?.type === 'folder' && stamp.type === 'folder') {
      const folder = {
        entry,
        stamp: hasModeOf(entry, stamp) ? stamp : await withModeOf(entry, join(root, path), stamp),
      };
      mirrored.set(path, folder);
      keptFolders.push(folder);
    } else if (entry !== undefined && previous !== undefined && isCurrent(entry, stamp, previous)) {
      // Reusing the object saves an allocation for each unchanged file.
      const isIdentical = previous.entry === entry && previous.stamp === stamp;
      mirrored.set(path, isIdentical ? previous : { entry, stamp });
    } else surplus.push([path, stamp]);
  }

  const returned = await keepReturnedResults(
    root,
    surplus.filter(([path]) => !wrongLinks.has(path)),
    wanted,
    options,
  );
  const removed = surplus.filter(([path]) => !returned.has(path));
  // In reverse order, a folder comes after its contents.
  for (const [path, { type }] of removed.reverse()) {
    // A folder that still holds ignored files stays, as with git.
    if (type === 'folder' && !wanted.has(path)) await removeIfEmpty(join(root, path));
    else if (!(await removeTree(join(root, path))))
      throw failureError('bad-input', msg('files.mountedInWorkspace', { path: readableName(join(root, path)) }));
  }

  const arriving = [...wanted.values()].filter(({ path }) => !mirrored.has(path));
  const missing = arriving.filter(({ path }) => !returned.has(path));
  const hasLeftovers = [...ignored].some(
    ([path, { type }]) => !isInGitFolder(path) && machineFileKindOf(join(root, path), type === 'folder') === null,
  );
  const written: StagedEntry[] = [];
  for (const entry of await fetch(missing)) {
    if (entry.type === 'file') {
      const modifiedMs = await timeFor(entry, found.get(entry.path), hasLeftovers, options);
      written.push({ ...entry, modifiedMs });
    } else if (entry.type === 'folder') written.push({ ...entry, mode: entry.mode | ownerAccess });
    else written.push(entry);
  }

  // Writing or removing a file changes the time of its folder. Unpacking the folder's entry again restores that time.
  const changedPaths = [...removed.map(([path]) => path), ...missing.map(({ path }) => path)];
  const changedFolders = new Set(changedPaths.map(posix.dirname));
  for (const { entry, stamp } of keptFolders) {
    if (entry.modifiedMs === null) continue;
    const hasWrongTime = changedFolders.has(entry.path) || Math.abs(stamp.modifiedMs - entry.modifiedMs) >= 1;
    if (hasWrongTime) written.push({ ...entry, mode: entry.mode | ownerAccess });
  }

  if (written.length > 0) unwrapResult(await store.unpack(written, root));
  await relocation?.relocateInputs(filesOf(arriving));
  for (const [path, entry] of await stampEntries(root, arriving, store)) mirrored.set(path, entry);
  await restoreLinks(root, mirrored, store);
  return mirrored;
}

/**
 * Finds the files that an earlier command has written here, and that the submitter now sends back unchanged. They are left in place:
 * Ninja compares times to the nanosecond, which a copy does not keep. One that was delivered with an earlier time gets that time.
 */
async function keepReturnedResults(
  root: string,
  found: readonly (readonly [string, FileStat])[],
  wanted: ReadonlyMap<string, StagedEntry>,
  options: UpdateOptions,
): Promise<ReadonlySet<string>> {
  const { before, fetch } = options;
  const candidates = new Map<string, { readonly entry: StagedFile; readonly stamp: FileStat }>();
  for (const [path, stamp] of found) {
    const entry = wanted.get(path);
    if (entry?.type !== 'file' || stamp.type !== 'file') continue;
    const isResult = before.get(path)?.stamp.modifiedMs !== stamp.modifiedMs;
    const earlierByMs = stamp.modifiedMs - (entry.modifiedMs ?? stamp.modifiedMs);
    if (Math.abs(earlierByMs) < 1 || (isResult && earlierByMs > 0)) candidates.set(path, { entry, stamp });
  }
  const kept = new Set<string>();
  if (candidates.size === 0) return kept;

  // A command may have linked the file to one that no scan sees, such as an ignored one.
  const paths = [...candidates.keys()];
  const inspected = await options.store.userFiles.inspect(paths.map((path) => join(root, path)));
  for (const [index, path] of paths.entries()) if (inspected[index]?.hardLinks !== 1) candidates.delete(path);

  for (const entry of await fetch([...candidates.values()].map((candidate) => candidate.entry))) {
    const stamp = candidates.get(entry.path)?.stamp;
    if (entry.type !== 'file' || stamp === undefined) continue;
    const absolute = join(root, entry.path);
    const hasSameMode = stamp.mode === entry.mode || process.platform === 'win32';
    if (!hasSameMode || !(await hasStagedContent({ absolute, bytes: stamp.bytes }, entry, options))) continue;
    const modifiedMs = entry.modifiedMs ?? stamp.modifiedMs;
    const hasSameTime = Math.abs(stamp.modifiedMs - modifiedMs) < 1;
    if (hasSameTime || (await succeeds(utimes(toFsPath(absolute), modifiedMs / 1_000, modifiedMs / 1_000))))
      kept.add(entry.path);
  }
  return kept;
}

/**
 * Scans the paths that the set-up has installed, where a command may write results too. Leaves out package folders,
 * ignored files and the project's files.
 */
export async function scanInstalled(
  root: string,
  mirrored: Mirrored,
  { store, ignore, installed }: MirrorOptions,
): Promise<TreeScan['found']> {
  const packageFolders = new Set(installed.filter((path) => isPackageFolder(root, path)));
  const scannedPaths = installed.filter((path) => !packageFolders.has(path));
  if (scannedPaths.length === 0) return new Map();
  const parents = parentsOf(scannedPaths);
  const { found } = await scanTree(root, {
    statReader: store.statReader,
    ignore,
    entriesMax: Infinity,
    override: (path) => {
      if (parents.has(path)) return true;
      if (packageFolders.has(path) || !isInstalled(scannedPaths, path)) return false;
      // The ignore rules decide about the paths that remain.
      return undefined;
    },
  });
  return new Map([...found].filter(([path]) => !mirrored.has(path) && !parents.has(path)));
}

/** Paths that pass `isMirrorPath` are included even if they would stay, and other installed paths are left out. */
export const scanOptionsOf = (
  { ignore, installed }: MirrorOptions,
  isMirrorPath: (path: string) => boolean,
): ScanOptions => ({
  ignore,
  override: (path) => {
    if (isMirrorPath(path)) return true;
    return isInstalled(installed, path) ? false : undefined;
  },
});

const scan = (options: MirrorOptions, isMirrorPath: (path: string) => boolean): Promise<TreeScan> =>
  options.index.scan({ ...scanOptionsOf(options, isMirrorPath), entriesMax: Infinity });

/** Returns the entries by path, with an entry added for each parent folder that has none. */
export function withParents(entries: readonly StagedEntry[]): ReadonlyMap<string, StagedEntry> {
  const all = new Map(entries.map((entry) => [entry.path, entry]));
  for (const path of parentsOf(all.keys()))
    if (all.get(path)?.type !== 'folder') all.set(path, { type: 'folder', path, mode: 0o755, modifiedMs: null });
  return all;
}

/** Pairs entries that have just been written with their stats. */
async function stampEntries(
  root: string,
  entries: readonly StagedEntry[],
  { statReader }: ContentStore,
): Promise<Mirrored> {
  const stamps = await statReader.stat(entries.map(({ path }) => `${root}/${path}`));
  const mirrored = new Map<string, MirroredEntry>();
  for (const [index, entry] of entries.entries()) {
    const stamp = stamps[index];
    if (stamp) mirrored.set(entry.path, { entry, stamp });
  }
  return mirrored;
}

/** Always true on Windows, which has no permission bits. */
const hasModeOf = ({ mode }: StagedFolder, stamp: FileStat): boolean =>
  stamp.mode === (mode | ownerAccess) || process.platform === 'win32';

/** Gives the folder at `path` the entry's mode, and returns its updated stat. A failure is ignored. */
async function withModeOf({ mode }: StagedFolder, path: string, stamp: FileStat): Promise<FileStat> {
  const wanted = mode | ownerAccess;
  return (await succeeds(chmod(toFsPath(path), wanted))) ? { ...stamp, mode: wanted } : stamp;
}

/**
 * Whether a path whose stat is now `stamp` is unchanged since it was mirrored as `before`, and still equals `entry`.
 */
function isCurrent(entry: StagedEntry, stamp: FileStat, before: MirroredEntry | undefined): boolean {
  if (entry.type === 'folder') return stamp.type === 'folder' && stamp.mode === before?.stamp.mode;
  if (before === undefined || !hasSameStat(before.stamp, stamp)) return false;
  const old = before.entry;
  // After the submitter has restarted, an unchanged small file may be packed into another blob.
  const isRepacked =
    entry.type === 'file' &&
    old.type === 'file' &&
    entry.version !== undefined &&
    entry.version === old.version &&
    entry.bytes === old.bytes &&
    entry.modifiedMs === old.modifiedMs;
  return isRepacked || isSameEntry(entry, old);
}
