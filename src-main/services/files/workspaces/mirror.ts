import { chmod } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { unwrapResult, failureError } from '../../../../shared/domain/failure.ts';
import { hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import type { IgnorePatterns, StagedEntry, StagedFolder } from '../../../../shared/domain/task.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { succeeds } from '../../common/succeeds.ts';
import { type SelectedEntry, toEntries } from '../inputs/folder-walk.ts';
import { isSameEntry } from '../../../formats/staged-entries.ts';
import { isBytecode } from '../task-folders/unselected-changes.ts';
import { timeFor, type TimeOptions } from './file-times.ts';
import { isInstalled, isPackageFolder } from './installed-files.ts';
import { settleOldFolders } from './old-folders.ts';
import { parentsOf } from '../paths/relative-paths.ts';
import { scanTree } from './scan-tree.ts';
import type { TreeIndex, TreeScan } from './tree-index.ts';
import { removeIfEmpty, removeTree } from '../../../os/own-folders.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { Mirrored, MirroredEntry } from './mirrored.ts';

export interface MirrorOptions {
  readonly store: ContentStore;
  readonly index: TreeIndex;
  readonly ignore: IgnorePatterns;
  /** Paths that belong to the folder although no rule ignores them. */
  readonly kept: readonly string[];
}

interface UpdateOptions extends MirrorOptions, TimeOptions {
  /** Brings the blobs of these entries into the store, and returns the entries as this machine writes them. */
  readonly fetch: (entries: readonly StagedEntry[]) => Promise<readonly StagedEntry[]>;
}

/**
 * Makes a folder equal to `entries` except for its ignored files, and writes only what differs. No process may be using the
 * folder. An earlier one may have left links anywhere, so only paths that the scan has found are touched.
 */
export async function updateMirror(
  root: string,
  entries: readonly StagedEntry[],
  options: UpdateOptions,
): Promise<Map<string, MirroredEntry>> {
  const { before, index } = options;
  const wanted = withParents(entries);
  const isKnown = (path: string): boolean => wanted.has(path) || before.has(path);
  let oldParents: ReadonlySet<string> | undefined;
  const isIncluded = (path: string): boolean =>
    isKnown(path) ||
    (oldParents ??= parentsOf(before.keys())).has(path) ||
    // A commit or tag that a command made here would change what git answers later.
    isKnown(/^(.*\/)?\.git(?=\/)/.exec(path)?.[0] ?? path);
  let { found, ignored } = await scan(options, isIncluded);
  while (await settleOldFolders(root, { wanted, found, before, index }))
    ({ found, ignored } = await scan(options, isIncluded));
  const mirrored = await reconcile(root, wanted, { found, ignored }, options);
  const isChangedRuleFile = (path: string): boolean =>
    affectsIgnoreRules(path) && found.get(path) !== mirrored.get(path)?.stamp;
  if (ignored.size === 0 || ![...found.keys(), ...mirrored.keys()].some(isChangedRuleFile)) return mirrored;
  // The first scan used the old ignore files. Remove files that are no longer ignored, or they would be returned as results.
  const again = await scan(options, isIncluded);
  return reconcile(root, wanted, again, { ...options, before: mirrored });
}

const affectsIgnoreRules = (path: string): boolean => /(^|\/)\.(git|skein)(ignore)?(\/|$)/.test(path);

/** What a command has left in a folder, as `changesIn` found it. */
export interface LastUse extends Changes {
  readonly shared: readonly StagedEntry[];
  readonly own: readonly StagedEntry[];
}

const sharedWithParents = new WeakMap<readonly StagedEntry[], ReadonlyMap<string, StagedEntry>>();

/**
 * Like `updateMirror` for the next task of a job, but looks only at the paths that the last one touched. Returns null if that would
 * not do. Otherwise it changes `before`, and returns it.
 */
export async function revertMirror(
  root: string,
  last: LastUse,
  { shared, own }: Pick<LastUse, 'shared' | 'own'>,
  options: UpdateOptions & { readonly before: Map<string, MirroredEntry> },
): Promise<Map<string, MirroredEntry> | null> {
  if (shared !== last.shared || last.touched.some(affectsIgnoreRules)) return null;
  const common = sharedWithParents.get(shared) ?? withParents(shared);
  sharedWithParents.set(shared, common);
  const items = withParents(own);
  const oldItems = withParents(last.own);
  if ([...items.keys()].some((path) => last.ignored.has(path))) return null;
  const changed = [...last.touched, ...oldItems.keys(), ...items.keys()];
  const paths = [...new Set([...changed, ...parentsOf(changed)])].sort(compareText);
  const among = <Value>(valueAt: (path: string) => Value | undefined): Map<string, Value> =>
    new Map(paths.flatMap((path) => [valueAt(path) ?? []].flat().map((value) => [path, value as Value] as const)));
  const wanted = among((path) => common.get(path) ?? items.get(path));
  const reverted = await reconcile(
    root,
    wanted,
    { found: among((path) => last.found.get(path)), ignored: last.ignored },
    options,
  );
  for (const path of paths) options.before.delete(path);
  for (const [path, entry] of reverted) options.before.set(path, entry);
  return options.before;
}

/** Makes the paths that are `found` or `wanted` as they are wanted. */
async function reconcile(
  root: string,
  wanted: ReadonlyMap<string, StagedEntry>,
  { found, ignored }: TreeScan,
  options: UpdateOptions,
): Promise<Map<string, MirroredEntry>> {
  const { store, before, fetch } = options;
  const mirrored = new Map<string, MirroredEntry>();
  const keptFolders: { readonly entry: StagedFolder; readonly stamp: FileStat }[] = [];
  const surplus: [string, FileStat][] = [];
  for (const [path, stamp] of found) {
    const entry = wanted.get(path);
    const known = before.get(path);
    if (entry?.type === 'folder' && stamp.type === 'folder') {
      const folder = {
        entry,
        stamp: hasModeOf(entry, stamp) ? stamp : await withModeOf(entry, join(root, path), stamp),
      };
      mirrored.set(path, folder);
      keptFolders.push(folder);
    } else if (entry !== undefined && known !== undefined && isCurrent(entry, stamp, known))
      mirrored.set(path, known.entry === entry && known.stamp === stamp ? known : { entry, stamp });
    else surplus.push([path, stamp]);
  }
  for (const [path, { type }] of surplus.reverse()) {
    // A folder that still holds ignored files stays, as with git.
    if (type === 'folder' && !wanted.has(path)) await removeIfEmpty(join(root, path));
    else if (!(await removeTree(join(root, path))))
      throw failureError('bad-input', msg('files.mountedInWorkspace', { path: readableName(join(root, path)) }));
  }
  const missing = [...wanted.values()].filter(({ path }) => !mirrored.has(path));
  const hasLeftovers = [...ignored.keys()].some((path) => !isBytecode(path));
  const written: StagedEntry[] = [];
  for (const entry of await fetch(missing))
    if (entry.type === 'file')
      written.push({ ...entry, modifiedMs: await timeFor(entry, found.get(entry.path), hasLeftovers, options) });
    else written.push(entry.type === 'folder' ? { ...entry, mode: entry.mode | 0o700 } : entry);
  // Writing and removing files has changed the times of their folders.
  const disturbed = new Set([...surplus.map(([path]) => path), ...missing.map(({ path }) => path)].map(posix.dirname));
  for (const { entry, stamp } of keptFolders)
    if (entry.modifiedMs !== null && (disturbed.has(entry.path) || Math.abs(stamp.modifiedMs - entry.modifiedMs) >= 1))
      written.push({ ...entry, mode: entry.mode | 0o700 });
  if (written.length > 0) unwrapResult(await store.unpack(written, root));
  for (const [path, entry] of await stampEntries(root, missing, store)) mirrored.set(path, entry);
  return mirrored;
}

/** What commands have done to a folder since it was mirrored, without ignored files. */
export interface Changes extends TreeScan {
  readonly changed: readonly SelectedEntry[];
  readonly deleted: readonly string[];
  /** The paths of both. */
  readonly touched: readonly string[];
}

export async function changesIn(root: string, mirrored: Mirrored, options: MirrorOptions): Promise<Changes> {
  const { found, ignored } = await scan(options, (path) => mirrored.has(path));
  const changed: [string, FileStat][] = [];
  let known = 0;
  for (const [path, stamp] of found) {
    const before = mirrored.get(path);
    if (before !== undefined) known++;
    if (before === undefined || !isCurrent(before.entry, stamp, before)) changed.push([path, stamp]);
  }
  const deleted = known === mirrored.size ? [] : [...mirrored.keys()].filter((path) => !found.has(path));
  const touched = [...changed.map(([path]) => path), ...deleted];
  return { changed: await toEntries(root, changed), deleted, touched, found, ignored };
}

/** What is in the kept paths, apart from packages, ignored files and the project's own. */
export async function scanKept(
  root: string,
  mirrored: Mirrored,
  { store, ignore, kept }: MirrorOptions,
): Promise<TreeScan['found']> {
  const packages = new Set(kept.filter((path) => isPackageFolder(root, path)));
  const tops = kept.filter((path) => !packages.has(path));
  if (tops.length === 0) return new Map();
  const parents = parentsOf(tops);
  const { found } = await scanTree(root, {
    statReader: store.statReader,
    ignore,
    entriesMax: Infinity,
    override: (path) => parents.has(path) || (!packages.has(path) && isInstalled(tops, path) && undefined),
  });
  return new Map([...found].filter(([path]) => !mirrored.has(path) && !parents.has(path)));
}

const scan = ({ index, ignore, kept }: MirrorOptions, isKnown: (path: string) => boolean): Promise<TreeScan> =>
  index.scan({
    ignore,
    override: (path) => {
      if (isKnown(path)) return true;
      return isInstalled(kept, path) ? false : undefined;
    },
  });

function withParents(entries: readonly StagedEntry[]): ReadonlyMap<string, StagedEntry> {
  const all = new Map(entries.map((entry) => [entry.path, entry]));
  for (const path of parentsOf(all.keys()))
    if (all.get(path)?.type !== 'folder') all.set(path, { type: 'folder', path, mode: 0o755, modifiedMs: null });
  return all;
}

async function stampEntries(
  root: string,
  entries: readonly StagedEntry[],
  { statReader }: ContentStore,
): Promise<Mirrored> {
  const stamps = await statReader.stat(entries.map(({ path }) => `${root}/${path}`));
  return new Map(entries.flatMap((entry, at) => (stamps[at] ? [[entry.path, { entry, stamp: stamps[at] }]] : [])));
}

/** Windows has no such permissions. */
const hasModeOf = ({ mode }: StagedFolder, stamp: FileStat): boolean =>
  stamp.mode === (mode | 0o700) || process.platform === 'win32';

async function withModeOf({ mode }: StagedFolder, path: string, stamp: FileStat): Promise<FileStat> {
  const wanted = mode | 0o700;
  return (await succeeds(chmod(toFsPath(path), wanted))) ? { ...stamp, mode: wanted } : stamp;
}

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
