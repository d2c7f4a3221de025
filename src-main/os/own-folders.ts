/**
 * The only code that descends to delete a tree, or moves a folder; the linter sees to that. It acts on what `own-layout.ts`
 * recognises and leaves everything else in place. It follows no link and enters no mount point.
 */
import { randomBytes } from 'node:crypto';
import { chmodSync, lstatSync, readdirSync, renameSync, rmdirSync, unlinkSync, type Stats } from 'node:fs';
import { chmod, lstat, mkdir, readdir, rmdir, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '../../shared/assert.ts';
import { nameFromBytes } from '../../shared/domain/file-name-encoding.ts';
import { toFsPath } from './fs-path.ts';
import { MountPoints } from './mount-points.ts';
import { anything, layoutOfEntry, locate, type Layout, type Located, attemptMarker } from './own-layout.ts';
import { renameWithRetry } from './rename-with-retry.ts';
import { isSystemFile } from '../../shared/domain/system-files.ts';

export const movedAside = '.skein-moved';
const unlinksAtOnce = 64;
/** A process that is being killed may still create files, and on Windows a virus scanner may have one open. */
const retryDelaysMs = [20, 100, 200, 400, 800];

/** Creates a private folder that `removeTree` recognises. `purpose` is one word in lower case. */
export async function makeTemporaryFolder(purpose: string, parent = tmpdir()): Promise<string> {
  const folder = join(parent, `skein-${purpose}-${randomBytes(8).toString('hex')}`);
  await mkdir(folder, { mode: 0o700 });
  return folder;
}

/** The entries of one of Skein's folders that have a name and type which Skein uses there. A missing folder has none. */
export async function listOwn(folder: string): Promise<string[]> {
  const entries = await entriesOf(locateOwn(folder).target);
  return entries.filter(({ layout }) => layout !== undefined).map(({ name }) => name);
}

/** Whether a folder, or the one that it links to, has any of Skein's files, or any of somebody else's. */
export async function hasFiles(
  whose: 'own' | 'foreign',
  folder: Located,
  mounts = new MountPoints(),
): Promise<boolean> {
  for (const { name, path, layout } of await entriesOf(folder)) {
    const stats = await statsOf(path);
    if (stats === null || isSystemFile(name) || ['lost+found', movedAside].includes(name)) continue;
    if (layout === undefined || !isOwn({ path, layout }, stats, mounts)) {
      if (whose === 'foreign') return true;
    } else if (isPartlyOwn(layout) ? await hasFiles(whose, { path, layout }, mounts) : whose === 'own') return true;
  }
  return false;
}

/** Whether a file or folder really lies in one of Skein's folders. A task's path may lead to the user's files through a link. */
export function isOwnPath(path: string): boolean {
  const mounts = new MountPoints();
  try {
    const target = locate(path) && reach(path, mounts);
    const stats = lstatSync(toFsPath(path));
    return target !== null && !stats.isSymbolicLink() && isOwn(target, stats, mounts);
  } catch {
    return false;
  }
}

/** Deletes what is Skein's at `path`, even if a task made it read-only. Returns false if something else remains. */
export async function removeTree(path: string): Promise<boolean> {
  for (let tries = 0; ; tries++) {
    const mounts = new MountPoints();
    const target = reach(path, mounts);
    if (target === null) return (await statsOf(path)) === null;
    const errors: NodeJS.ErrnoException[] = [];
    const isGone = await remove(target, mounts, errors);
    const [error] = errors;
    const delayMs = retryDelaysMs[tries];
    if (error === undefined) return isGone;
    if (delayMs === undefined || !['ENOTEMPTY', 'EBUSY', 'EPERM'].includes(error.code ?? '')) throw error;
    await sleep(delayMs);
  }
}

/** Deletes one of Skein's folders if it is empty. */
export async function removeIfEmpty(path: string): Promise<void> {
  if (reach(path, new MountPoints()) !== null) await rmdir(toFsPath(path)).catch(() => undefined);
}

/** Goes on after an error, so that one file that cannot be deleted does not keep all the others. */
async function remove(target: Located, mounts: MountPoints, errors: unknown[]): Promise<boolean> {
  const isGoneDespite = (error: unknown): boolean => {
    if (!isMissing(error)) errors.push(error);
    return isMissing(error);
  };
  const removeFile = ({ path }: { path: string }) => unlink(toFsPath(path)).then(() => true, isGoneDespite);
  try {
    const stats = await lstat(toFsPath(target.path));
    if (!isOwn(target, stats, mounts)) return false;
    if (!stats.isDirectory()) return await removeFile(target);
    if (target.layout.entries === 'all' && (stats.mode & 0o700) !== 0o700)
      await chmod(toFsPath(target.path), 0o700).catch(() => undefined);
    const files: Entry[] = [];
    const last: Entry[] = [];
    const gone: boolean[] = [];
    for (const entry of await entriesOf(target)) {
      const { path, layout, isFile } = entry;
      if (isFile && (isSystemFile(entry.name) || (entry.name === attemptMarker && layout === anything)))
        last.push(entry);
      else if (isFile && layout !== undefined && layout.confirm === undefined) files.push(entry);
      else gone.push(layout !== undefined && (await remove({ path, layout }, mounts, errors)));
    }
    while (files.length > 0) gone.push(...(await Promise.all(files.splice(-unlinksAtOnce).map(removeFile))));
    if (gone.includes(false)) return false;
    await Promise.all(last.map(removeFile));
    await rmdir(toFsPath(target.path));
    return true;
  } catch (error) {
    return isGoneDespite(error);
  }
}

/**
 * Deletes the contents of a folder that is Skein's as a whole, except the files that `keep` selects by their relative path.
 * Their folders get `folderMode`. Blocks, and throws at a mount point.
 */
export function emptyFolderSync(root: string, keep: (path: string) => boolean = () => false, folderMode = 0o700): void {
  const mounts = new MountPoints();
  const empty = (within: string): boolean => {
    let isEmpty = true;
    for (const entry of readdirSync(toFsPath(join(root, within)), { encoding: 'buffer', withFileTypes: true })) {
      const relative = `${within}${nameFromBytes(entry.name)}`;
      const path = join(root, relative);
      if (entry.isDirectory()) {
        if (mounts.has(path, lstatSync(toFsPath(path)))) throw notOwn(path);
        chmodSync(toFsPath(path), folderMode);
        if (empty(`${relative}/`)) rmdirSync(toFsPath(path));
        else isEmpty = false;
      } else if (keep(relative)) isEmpty = false;
      else unlinkSync(toFsPath(path));
    }
    return isEmpty;
  };
  requireWhollyOwn(root, mounts);
  empty('');
}

/**
 * Moves what is Skein's at `from`, in one step if there is nothing else; the entry `except` stays. Where the user has put
 * a folder of the home on another disk, by a link or a mount, its files stay on that disk, in `.skein-moved`.
 */
export async function moveTree(from: string, to: string, { except = '' } = {}): Promise<void> {
  const mounts = new MountPoints();
  const stats = await lstat(toFsPath(from));
  const found = reach(from, mounts);
  const source = found && { ...found, layout: without(found.layout, except) };
  if (source !== null && isOwn(source, stats, mounts)) return move(source, to, mounts);
  if (source === null || !isPartlyOwn(source.layout) || locateOwn(from).parents.length > 0) throw notOwn(from);
  if (!(await hasFiles('own', source))) return;
  const aside = join(from, movedAside);
  await removeTree(aside);
  await moveEntries(source, aside, mounts);
}

/** The blocking `moveTree`, for a folder that is Skein's as a whole. */
export function moveTreeSync(from: string, to: string): void {
  // rename(2) itself refuses to move a mount point or to leave a mount, and the table is slow to read for each short task.
  requireWhollyOwn(from, new MountPoints({ byDeviceOnly: true }));
  renameSync(toFsPath(from), toFsPath(to));
}

async function move(source: Located, to: string, mounts: MountPoints): Promise<void> {
  if (!isPartlyOwn(source.layout) || !(await hasFiles('foreign', source, mounts)))
    await renameWithRetry(toFsPath(source.path), toFsPath(to));
  else if (await hasFiles('own', source, mounts)) await moveEntries(source, to, mounts);
}

async function moveEntries(source: Located, to: string, mounts: MountPoints): Promise<void> {
  const entries = await entriesOf(source);
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const { name, path, layout } of entries) {
    const stats = await statsOf(path);
    if (layout !== undefined && stats !== null && isOwn({ path, layout }, stats, mounts))
      await move({ path, layout }, join(to, name), mounts);
  }
}

function locateOwn(path: string): { readonly parents: readonly Located[]; readonly target: Located } {
  const steps = locate(path) ?? [];
  const target = steps.at(-1);
  assert(target !== undefined, `${path} is one of Skein's folders`);
  return { parents: steps.slice(0, -1), target };
}

/** Null if the way to `path` leads through a link, a mount point or somebody else's folder. */
function reach(path: string, mounts: MountPoints): Located | null {
  const { parents, target } = locateOwn(path);
  const isPassable = (parent: Located, depth: number): boolean => {
    // Like the home itself, a folder directly in it may be on another disk. What is in it must still be recognised.
    if (depth === 0 && isPartlyOwn(parent.layout)) return true;
    const stats = lstatSync(toFsPath(parent.path), { throwIfNoEntry: false });
    return stats?.isDirectory() === true && isOwn(parent, stats, mounts);
  };
  return parents.every(isPassable) ? target : null;
}

function requireWhollyOwn(path: string, mounts: MountPoints): void {
  const target = reach(path, mounts);
  const stats = lstatSync(toFsPath(path));
  if (target?.layout.entries !== 'all' || !stats.isDirectory() || !isOwn(target, stats, mounts)) throw notOwn(path);
}

function isOwn({ path, layout }: Located, stats: Stats, mounts: MountPoints): boolean {
  try {
    return (
      hasTypeOf(layout, stats) && !(stats.isDirectory() && mounts.has(path, stats)) && layout.confirm?.(path) !== false
    );
  } catch {
    // What cannot be examined cannot be shown to be Skein's.
    return false;
  }
}

const without = (layout: Layout, entry: string): Layout =>
  typeof layout.entries === 'object'
    ? { ...layout, entries: layout.entries.filter(({ name }) => !name.test(entry)) }
    : layout;

const isPartlyOwn = ({ entries }: Layout): boolean => typeof entries === 'object';

const hasTypeOf = (layout: Layout, found: Pick<Stats, 'isFile' | 'isDirectory'>): boolean =>
  layout === anything || (layout.entries === undefined ? found.isFile() : found.isDirectory());

interface Entry {
  readonly name: string;
  readonly path: string;
  readonly isFile: boolean;
  /** Undefined if Skein creates nothing with this name and type. */
  readonly layout: Layout | undefined;
}

async function entriesOf(folder: Located): Promise<Entry[]> {
  const found = await readdir(toFsPath(folder.path), { encoding: 'buffer', withFileTypes: true }).catch(unlessMissing);
  return (found ?? []).map((entry) => {
    const name = nameFromBytes(entry.name);
    const named = layoutOfEntry(folder.layout, name);
    // Windows lists every reparse point as a link, also the ordinary files in a OneDrive folder.
    const mayFit = named !== undefined && (hasTypeOf(named, entry) || (isWindows && entry.isSymbolicLink()));
    return { name, path: join(folder.path, name), isFile: entry.isFile(), layout: mayFit ? named : undefined };
  });
}

const isWindows = process.platform === 'win32';

const statsOf = (path: string): Promise<Stats | null> => lstat(toFsPath(path)).catch(unlessMissing);

const isMissing = (error: unknown): boolean =>
  ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '');

function unlessMissing(error: unknown): null {
  if (isMissing(error)) return null;
  throw error;
}

const notOwn = (path: string): Error => Object.assign(new Error(`EPERM: ${path}`), { code: 'EPERM', path });
