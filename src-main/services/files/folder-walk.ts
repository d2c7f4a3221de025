import { readlink, realpath } from 'node:fs/promises';
import { dirname, isAbsolute, join, posix, relative, sep } from 'node:path';
import { nameFromBytes, readableName } from '../../../shared/domain/file-names.ts';
import type { StagedFolder, StagedLink } from '../../../shared/domain/task.ts';
import type { FileLooks, Found, Standing } from '../../ports/file-looks.ts';
import { systemPath } from '../../system-path.ts';
import type { IgnoreRules } from './ignore-rules.ts';

/** A file of this machine's, and the path it gets in the folder of a task, with `/`. */
export interface SelectedFile extends Standing {
  readonly type: 'file';
  readonly path: string;
  readonly absolute: string;
  /** Permission bits. */
  readonly mode: number;
}

export type SelectedEntry = SelectedFile | StagedLink | StagedFolder;

/** Something that travels with all in it: where it really lies, and under which path it travels. */
export interface Tree {
  readonly real: string;
  readonly path: string;
  /** The tree with the link that led here. */
  readonly from: Tree | null;
}

export interface WalkOptions {
  readonly looks: FileLooks;
  /** Where else a link may point to and stay one: what travels beside the tree, by its real path. */
  readonly besides: ReadonlyMap<string, string>;
  readonly take: (entry: SelectedEntry) => void;
  /** Told, in words for people, of what is left out or will not work. */
  readonly remark: (text: string) => void;
  /** How many more there is room for. */
  readonly room: () => number;
  /** How many entries of one folder to list: all of them where some may be ignored. */
  readonly listingMax: () => number;
  /** A folder that a link points to is not taken. */
  readonly filesOnly: boolean;
  /** Links that lead out of this folder are left out; null where they may lead anywhere. */
  readonly within: string | null;
}

/** The ignore rules for the entries of a folder, given where it really lies and their names; null if nothing is ignored. */
export type RulesOf = (folder: string, listing: readonly string[]) => IgnoreRules | null;

/**
 * Takes everything below a folder: links stay links where what they point to travels as well, and become it otherwise. Throws
 * what the system answers.
 */
export async function walkTree(tree: Tree, options: WalkOptions, rulesOf: RulesOf): Promise<void> {
  await walkFolder(tree, { folder: tree.real, path: tree.path, rulesOf }, options);
}

/** Takes what a link points to in its place, unless it leads back to where it came from. */
async function followLink(link: Tree, target: string, options: WalkOptions, rulesOf: RulesOf): Promise<void> {
  const [found] = await options.looks.look([target]);
  if (found?.type === 'file') options.take(fileAt(link.path, target, found));
  else if (found?.type === 'folder' && options.filesOnly) return;
  else if (found?.type !== 'folder')
    options.remark(`${readableName(link.path)} is neither file nor folder and is left out.`);
  else if (leadsBack(link, target))
    options.remark(`${readableName(link.path)} points to a folder that it lies in and is left out.`);
  else {
    options.take(folderAt(link.path, found));
    await walkTree({ ...link, real: target }, options, rulesOf);
  }
}

/** Field by field: of many thousands, and spreading takes several times as long. */
export const fileAt = (path: string, absolute: string, found: Found): SelectedFile => ({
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

export const folderAt = (path: string, { mode, modifiedMs }: Found): StagedFolder => ({
  type: 'folder',
  path,
  mode,
  modifiedMs,
});

/** The real path; null where a link leads nowhere. */
export async function realPath(path: string): Promise<string | null> {
  try {
    return nameFromBytes(await realpath(systemPath(path), { encoding: 'buffer' }));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ELOOP' || code === 'ENOTDIR') return null;
    throw error;
  }
}

/** Folders listed before their turn comes. */
const aheadMax = 4;

async function walkFolder(
  tree: Tree,
  { folder, path, rulesOf }: { readonly folder: string; readonly path: string; readonly rulesOf: RulesOf },
  options: WalkOptions,
  listing = options.looks.list(folder, options.listingMax()),
): Promise<void> {
  const listed = await listing;
  const rules = rulesOf(folder, listed.names);
  const { names } = listed;
  const founds = listed.founds.map((found, at) =>
    (rules?.excludedBy(names[at] ?? '', found?.type === 'folder') ?? null) === null ? found : null,
  );
  const rulesBelow =
    (name: string): RulesOf =>
    (real, inside) =>
      rules?.enter(name, real, inside) ?? null;
  // Of many thousands, so every step counts.
  const [above, within] = [join(folder, sep), path === '' ? '' : `${path}/`];
  const folders = names.filter((_, at) => founds[at]?.type === 'folder').map((name) => above + name);
  const coming = new Map<string, typeof listing>();
  const listAhead = (): void => {
    for (const next of folders.splice(0, aheadMax - coming.size)) {
      const early = options.looks.list(next, options.listingMax());
      // Whoever comes to it is told.
      early.catch(() => undefined);
      coming.set(next, early);
    }
  };
  listAhead();
  for (let at = 0; at < names.length && options.room() > 0; at++) {
    const [name, found] = [names[at] ?? '', founds[at] ?? null];
    if (found === null) continue;
    const absolute = above + name;
    const inner = within + name;
    if (found.type === 'file') options.take(fileAt(inner, absolute, found));
    else if (found.type === 'link') await takeLink(tree, absolute, inner, options, rulesBelow(name));
    else if (found.type === 'folder') {
      options.take(folderAt(inner, found));
      const early = coming.get(absolute);
      coming.delete(absolute);
      listAhead();
      await walkFolder(tree, { folder: absolute, path: inner, rulesOf: rulesBelow(name) }, options, early);
    } else options.remark(`${readableName(inner)} is neither file nor folder and is left out.`);
  }
}

/** What a link points to, as it was written, but with `/`. */
export const linkTarget = async (path: string): Promise<string> =>
  nameFromBytes(await readlink(systemPath(path), { encoding: 'buffer' })).replaceAll(sep, '/');

/** `tree` is null for a link that was selected by its own name. */
export async function takeLink(
  tree: Tree | null,
  absolute: string,
  path: string,
  options: WalkOptions,
  rulesOf: RulesOf,
): Promise<void> {
  const text = await linkTarget(absolute);
  const target = await realPath(absolute);
  const written = isAbsolute(text) ? null : posix.join(posix.dirname(path), text);
  const stays = written !== null && !options.filesOnly && isBelow(written, tree?.path ?? '', '/');
  if (target === null) {
    const [name, lost] = [readableName(path), readableName(text)];
    options.remark(`${name} points to ${lost}, which does not exist${stays ? '' : ', and is left out'}.`);
    if (stays) options.take({ type: 'link', path, target: text });
    return;
  }
  if (options.within !== null && !isBelow(target, options.within, sep)) {
    options.remark(`${readableName(path)} points out of the folder and is left out.`);
    return;
  }
  const travels = pathOf(target, tree, options.besides);
  if (travels === null)
    return followLink({ real: tree === null ? '' : dirname(absolute), path, from: tree }, target, options, rulesOf);
  // As it was written, where that leads to the same place.
  const asWritten = tree === null ? written === travels : stays;
  options.take({ type: 'link', path, target: asWritten ? text : posix.relative(posix.dirname(path), travels) || '.' });
}

/** Under which path something travels; null when it does not. */
function pathOf(real: string, tree: Tree | null, besides: ReadonlyMap<string, string>): string | null {
  for (let each = tree; each !== null; each = each.from)
    if (isBelow(real, each.real, sep)) return posix.join(each.path, relative(each.real, real).split(sep).join('/'));
  for (let above = real; ; above = dirname(above)) {
    const path = besides.get(above);
    if (path !== undefined) return posix.join(path, relative(above, real).split(sep).join('/'));
    if (above === dirname(above)) return null;
  }
}

function leadsBack(link: Tree, target: string): boolean {
  for (let each: Tree | null = link; each !== null; each = each.from) if (isBelow(each.real, target, sep)) return true;
  return false;
}

export const isBelow = (path: string, folder: string, slash: string): boolean =>
  folder === ''
    ? path !== '..' && !path.startsWith(`..${slash}`)
    : path === folder || path.startsWith(folder.endsWith(slash) ? folder : `${folder}${slash}`);
