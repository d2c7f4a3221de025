import { readlink } from 'node:fs/promises';
import { dirname, isAbsolute, join, posix, relative, sep } from 'node:path';
import { nameFromBytes, readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { StagedFolder, StagedLink } from '../../../../shared/domain/task.ts';
import { phrase, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../formats/job-inputs.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { StoredFile } from '../../../ports/content-store.ts';
import type { FileStat, FileStatReader } from '../../../ports/file-stats.ts';
import { realPath } from '../paths/real-path.ts';
import type { IgnoreRules } from './ignore-rules.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

/** A local file and its `/`-separated path in a task's folder. */
export interface SelectedFile extends FileStamp {
  readonly type: 'file';
  readonly path: string;
  readonly absolute: string;
  /** Permission bits. */
  readonly mode: number;
  /** One of the system's own files, which is sent only because its folder is. It is no reason to repeat a task. */
  readonly isIncidental?: boolean;
  /** Set if the bytes are not to be read from `absolute`: for a piece of that file, or a result on a worker. */
  readonly stored?: StoredFile;
  /** Set for a piece of that file that is cut when its task needs it. */
  readonly piece?: PlannedPiece;
  /** Set for a piece that is still being cut: its path in the task's folder, and its expected size. */
  readonly awaited?: { readonly path: string; readonly bytes: number };
}

export type SelectedEntry = SelectedFile | StagedLink | StagedFolder;

/** A folder that is sent with all its contents: its real path, and its `path` in the task's folder. */
export interface SelectedTree {
  readonly real: string;
  readonly path: string;
  /** The tree containing the symlink that led to this one. */
  readonly from: SelectedTree | null;
}

export interface WalkOptions {
  readonly statReader: FileStatReader;
  /** The other selected roots, from real path to path in the task's folder. A symlink into one of them stays a symlink. */
  readonly besides: ReadonlyMap<string, string>;
  readonly take: (entry: SelectedEntry) => void;
  /** Called with a sentence for the user about something that is skipped or will not work. */
  readonly remark: (text: Text) => void;
  /** How many more entries may be selected. */
  readonly remaining: () => number;
  /** How many entries of one folder to list: all of them where some may be ignored. */
  readonly listingMax: () => number;
  /** Whether to skip folders that symlinks point to. */
  readonly filesOnly: boolean;
  /** Symlinks that lead out of this folder are skipped; null if they may lead anywhere. */
  readonly within: string | null;
}

/** Returns the ignore rules for a folder's entries, given its real path and their names; null if nothing is ignored. */
export type IgnoreRulesProvider = (folder: string, listing: readonly string[]) => IgnoreRules | null;

/**
 * Selects everything below a folder. A symlink stays a symlink if its target is selected too, and is otherwise replaced
 * by its target. Throws on file system errors.
 */
export async function walkTree(tree: SelectedTree, options: WalkOptions, rulesOf: IgnoreRulesProvider): Promise<void> {
  await walkFolder(tree, { folder: tree.real, path: tree.path, rulesOf }, options);
}

/** Selects a symlink's target in place of the symlink, unless that would form a cycle. */
async function followLink(
  link: SelectedTree,
  target: string,
  options: WalkOptions,
  rulesOf: IgnoreRulesProvider,
): Promise<void> {
  const [found] = await options.statReader.stat([target]);
  if (found?.type === 'file') options.take(toSelectedFile(link.path, target, found));
  else if (found?.type === 'folder' && options.filesOnly) return;
  else if (found?.type !== 'folder') options.remark(msg('files.specialFile', { path: readableName(link.path) }));
  else if (leadsBack(link, target)) options.remark(msg('files.linkLoop', { path: readableName(link.path) }));
  else {
    options.take(toStagedFolder(link.path, found));
    await walkTree({ ...link, real: target }, options, rulesOf);
  }
}

/** Copies field by field: this runs for many thousands of files, and spreading is several times slower. */
export const toSelectedFile = (path: string, absolute: string, found: FileStat): SelectedFile => ({
  type: 'file',
  path,
  absolute,
  mode: found.mode,
  device: found.device,
  inode: found.inode,
  bytes: found.bytes,
  modifiedMs: found.modifiedMs,
  changedMs: found.changedMs,
});

export const toStagedFolder = (path: string, { mode, modifiedMs }: FileStat): StagedFolder => ({
  type: 'folder',
  path,
  mode,
  modifiedMs,
});

/** How many subfolders are listed ahead of the walk. */
const prefetchFoldersMax = 4;

async function walkFolder(
  tree: SelectedTree,
  { folder, path, rulesOf }: { readonly folder: string; readonly path: string; readonly rulesOf: IgnoreRulesProvider },
  options: WalkOptions,
  listing = options.statReader.list(folder, options.listingMax()),
): Promise<void> {
  const listed = await listing;
  const rules = rulesOf(folder, listed.names);
  const { names } = listed;
  const founds = listed.founds.map((found, at) =>
    (rules?.excludedBy(names[at] ?? '', found?.type === 'folder') ?? null) === null ? found : null,
  );
  const rulesBelow =
    (name: string): IgnoreRulesProvider =>
    (real, inside) =>
      rules?.enter(name, real, inside) ?? null;
  // Hot path for many thousands of entries: prefixes are computed once instead of calling `join` for each.
  const above = join(folder, sep);
  const within = path === '' ? '' : `${path}/`;
  const folders = names.filter((_, at) => founds[at]?.type === 'folder').map((name) => above + name);
  const prefetched = new Map<string, typeof listing>();
  const prefetch = (): void => {
    for (const next of folders.splice(0, prefetchFoldersMax - prefetched.size)) {
      const prefetchedListing = options.statReader.list(next, options.listingMax());
      // The error surfaces when the walk awaits this listing.
      prefetchedListing.catch(() => undefined);
      prefetched.set(next, prefetchedListing);
    }
  };
  prefetch();
  for (let at = 0; at < names.length && options.remaining() > 0; at++) {
    const name = names[at] ?? '';
    const found = founds[at] ?? null;
    if (found === null) continue;
    const absolute = above + name;
    const inner = within + name;
    if (found.type === 'file' && isSystemFile(name))
      options.take({ ...toSelectedFile(inner, absolute, found), isIncidental: true });
    else if (found.type === 'file') options.take(toSelectedFile(inner, absolute, found));
    else if (found.type === 'link') await selectLink(tree, absolute, inner, options, rulesBelow(name));
    else if (found.type === 'folder') {
      options.take(toStagedFolder(inner, found));
      const prefetchedListing = prefetched.get(absolute);
      prefetched.delete(absolute);
      prefetch();
      await walkFolder(tree, { folder: absolute, path: inner, rulesOf: rulesBelow(name) }, options, prefetchedListing);
    } else options.remark(msg('files.specialFile', { path: readableName(inner) }));
  }
}

/** Returns a symlink's target as written, but with `/` separators. */
export const readLinkTarget = async (path: string): Promise<string> =>
  nameFromBytes(await readlink(toFsPath(path), { encoding: 'buffer' })).replaceAll(sep, '/');

/** `tree` is null for a symlink that a pattern matched directly. */
export async function selectLink(
  tree: SelectedTree | null,
  absolute: string,
  path: string,
  options: WalkOptions,
  rulesOf: IgnoreRulesProvider,
): Promise<void> {
  const text = await readLinkTarget(absolute);
  const target = await realPath(absolute);
  const written = isAbsolute(text) ? null : posix.join(posix.dirname(path), text);
  const stays = written !== null && !options.filesOnly && isBelow(written, tree?.path ?? '', '/');
  if (target === null) {
    const name = readableName(path);
    const lost = readableName(text);
    options.remark(
      msg('files.brokenLink', { name, target: lost, detail: stays ? '' : phrase`, ${msg('files.andLeftOut')}` }),
    );
    if (stays) options.take({ type: 'link', path, target: text });
    return;
  }
  if (options.within !== null && !isBelow(target, options.within, sep)) {
    options.remark(msg('files.linkLeavesFolder', { path: readableName(path) }));
    return;
  }
  const stagedPath = stagedPathOf(target, tree, options.besides);
  if (stagedPath === null)
    return followLink({ real: tree === null ? '' : dirname(absolute), path, from: tree }, target, options, rulesOf);
  // Keep the target as written if it still resolves to the same entry.
  const asWritten = tree === null ? written === stagedPath : stays;
  options.take({
    type: 'link',
    path,
    target: asWritten ? text : posix.relative(posix.dirname(path), stagedPath) || '.',
  });
}

/** Returns the path that `real` gets in the task's folder; null if it is not selected. */
function stagedPathOf(real: string, tree: SelectedTree | null, besides: ReadonlyMap<string, string>): string | null {
  for (let each = tree; each !== null; each = each.from)
    if (isBelow(real, each.real, sep)) return posix.join(each.path, relative(each.real, real).split(sep).join('/'));
  for (let above = real; ; above = dirname(above)) {
    const path = besides.get(above);
    if (path !== undefined) return posix.join(path, relative(above, real).split(sep).join('/'));
    if (above === dirname(above)) return null;
  }
}

function leadsBack(link: SelectedTree, target: string): boolean {
  for (let each: SelectedTree | null = link; each !== null; each = each.from)
    if (isBelow(each.real, target, sep)) return true;
  return false;
}

export const isBelow = (path: string, folder: string, slash: string): boolean =>
  folder === ''
    ? path !== '..' && !path.startsWith(`..${slash}`)
    : path === folder || path.startsWith(folder.endsWith(slash) ? folder : `${folder}${slash}`);

/** Turns scanned paths into entries that can be stored. Sockets and other special files are left out. */
export async function toEntries(root: string, found: Iterable<readonly [string, FileStat]>): Promise<SelectedEntry[]> {
  const entries: SelectedEntry[] = [];
  for (const [path, stat] of found)
    if (stat.type === 'file') entries.push(toSelectedFile(path, `${root}/${path}`, stat));
    else if (stat.type === 'folder') entries.push(toStagedFolder(path, stat));
    else if (stat.type === 'link') entries.push({ type: 'link', path, target: await readLinkTarget(join(root, path)) });
  return entries;
}
