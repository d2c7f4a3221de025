/** `Tree`, a folder's content as an in-memory value, with functions that read it from a real folder, write it and compare it. */
import type { Stats } from 'node:fs';
import { posix } from 'node:path';
import { readAttributes, writeAttributes } from '../../src-main/os/extended-attributes.ts';
import { realFs as fs } from './faulty-disk.ts';

export interface TreeEntry {
  readonly type: 'file' | 'folder' | 'link';
  /** A file's content, or a link's target. */
  readonly text: string;
  readonly mode: number;
  readonly modifiedMs: number;
  readonly tag?: string | undefined;
  readonly inode?: number | undefined;
  readonly leftover?: 'untouched' | 'extended';
}

export type Tree = Map<string, TreeEntry>;

const tagName = 'user.xdg.tags';

function typeAndTextOf(path: string, stats: Stats): Pick<TreeEntry, 'type' | 'text'> {
  if (stats.isDirectory()) return { type: 'folder', text: '' };
  if (stats.isFile()) return { type: 'file', text: fs.readFileSync(path, 'latin1') };
  return { type: 'link', text: fs.readlinkSync(path) };
}

export function readTree(root: string, folder = '', tree: Tree = new Map()): Tree {
  for (const name of fs.readdirSync(posix.join(root, folder)).sort()) {
    const path = posix.join(root, folder, name);
    const stats = fs.lstatSync(path);
    const { type, text } = typeAndTextOf(path, stats);
    const tag = readAttributes(path)[tagName];
    const entry = { type, text, tag, mode: stats.mode & 0o777, modifiedMs: stats.mtimeMs, inode: stats.ino } as const;
    tree.set(posix.join(folder, name), entry);
    if (type === 'folder') readTree(root, posix.join(folder, name), tree);
  }
  return tree;
}

export function writeEntry(root: string, name: string, { type, text, mode, modifiedMs, tag }: TreeEntry): void {
  const path = posix.join(root, name);
  if (type === 'link') return fs.symlinkSync(text, path);
  if (type === 'folder') fs.mkdirSync(path);
  else fs.writeFileSync(path, text, 'latin1');
  if (tag !== undefined) writeAttributes(path, { [tagName]: tag });
  fs.chmodSync(path, mode);
  fs.utimesSync(path, modifiedMs / 1_000, modifiedMs / 1_000);
}

export const isBelow = (name: string, folder: string): boolean => name.startsWith(`${folder}/`);

export const isReadOnly = ({ mode }: TreeEntry): boolean => (mode & 0o200) === 0;

export const filesIn = (tree: Tree): string[] => [...tree].flatMap(([name, { type }]) => (type === 'file' ? name : []));

/** Each line that the user writes is unique, such as `user 17`. */
export const userLinesIn = (texts: Iterable<string>): Set<string> =>
  new Set([...texts].flatMap((text) => text.match(/user \d+/g) ?? []));

export const textsIn = (tree: Tree): string[] => [...tree.values()].map(({ text }) => text);

export const isSameEntry = (one: TreeEntry | undefined, other: TreeEntry | undefined): boolean =>
  one?.type === other?.type && one?.text === other?.text && (one?.type === 'link' || one?.mode === other?.mode);

export const differingNames = (one: Tree, other: Tree, isSame = isSameEntry): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((name) => !isSame(one.get(name), other.get(name)));

export const formatTree = (tree: Tree): string =>
  [...tree]
    .map(([name, { type, text, mode }]) => `  ${name} ${type} ${mode.toString(8)} ${JSON.stringify(text)}`)
    .join('\n');
