/** Which entries directly in a home, or in an archived membership, are Skein's. The folder may have the user's files too. */
import { lstat, readdir, readFile, stat } from 'node:fs/promises';
import { join, basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { assert } from '../../../shared/assert.ts';
import { isObject, parseJson } from '../../../shared/domain/json.ts';
import { machineEntries, swarmEntries, topLevelNames } from '../../formats/home-contents.ts';
import { records } from '../../formats/records.ts';
import { MountPoints } from '../../os/mount-points.ts';
import { hasFiles, isOwnPath } from '../../os/own-folders.ts';
import { alternativeName, isHome, isMachineKey, isPrivateIn, layoutInHome, type Located } from '../../os/own-layout.ts';
import { removeFile } from '../../os/single-files.ts';
import type { SwarmHome } from '../common/home-paths.ts';
import type { HomeEntry, RecordType } from '../../store/record.ts';

export const homeEntries = [...swarmEntries, ...machineEntries];

export const folderNames = (entries: readonly HomeEntry[]): readonly string[] =>
  topLevelNames(entries.filter(({ file }) => file.includes('/')));

export const filesAmong = (entries: readonly HomeEntry[]): readonly HomeEntry[] =>
  entries.filter(({ file }) => !file.includes('/'));

export function folderIn(parent: string, name: string): Located {
  const layout = layoutInHome(name);
  assert(layout !== undefined, `own-layout.ts describes ${name}`);
  return { path: join(parent, name), layout };
}

/** The name under which a home has, or can have, one of its folders. Null if the user has taken both that it may get. */
export async function chooseFolderName(home: string, usual: string): Promise<string | null> {
  if (usual.startsWith('.skein-')) return usual;
  const other = alternativeName(usual);
  const state = await folderState(home, other);
  // Once the usual name has been avoided, that folder is the user's, whatever it looks like.
  if (state === 'usable') return other;
  return (await folderState(home, usual)) !== 'taken' ? usual : state === 'missing' ? other : null;
}

async function folderState(home: string, name: string): Promise<'missing' | 'usable' | 'taken'> {
  const folder = folderIn(home, name);
  const found = await lstat(folder.path).catch(() => null);
  if (found === null) return 'missing';
  const wasUsed = isHome(home);
  const target = await stat(folder.path).catch(() => null);
  // The link may lead to Skein's files on a disk that is unplugged. Another folder would hide them for good.
  if (target === null) return wasUsed ? 'usable' : 'taken';
  if (!target.isDirectory()) return 'taken';
  try {
    if (wasUsed && (await hasFiles('own', folder))) return 'usable';
    if ((await hasFiles('foreign', folder)) || (await hasFiles('own', folder))) return 'taken';
  } catch {
    // The same holds for a folder that cannot be read. Its first use reports the error.
    return wasUsed ? 'usable' : 'taken';
  }
  if (await hasOtherCase(home, name)) return 'taken';
  // In a home that has been used, an empty folder may be a mount point whose disk is missing today.
  return wasUsed || found.isSymbolicLink() || new MountPoints().has(folder.path, found) ? 'usable' : 'taken';
}

/** Where letter case is ignored, `Mail` answers to `mail`. */
async function hasOtherCase(folder: string, name: string): Promise<boolean> {
  const names = await readdir(folder).catch((): string[] => []);
  return !names.includes(name) && names.some((other) => other.toLowerCase() === name);
}

/** A home that has been used for years may still lack these, so their mode alone does not show them to be Skein's. */
const rareRecords: readonly HomeEntry[] = [
  records.dhtRecords,
  records.linkRates,
  records.undelivered,
  records.managementChanges,
  records.packageLocks,
];

/** Whose the file is that has an entry's name in `folder`, which is `home` or one of its archives. */
export async function ownerOfFile(home: string, entry: HomeEntry, folder = home): Promise<'nobody' | 'skein' | 'user'> {
  const path = join(folder, entry.file);
  const found = await stat(path).catch(() => lstat(path).catch(() => null));
  if (found === null) return 'nobody';
  if (!found.isFile() || (await hasOtherCase(folder, entry.file))) return 'user';
  const wasUsed = isHome(home);
  const isPrivate = wasUsed && isPrivateIn(home, found);
  if (!isRecordType(entry) || found.size > entry.bytesMax)
    return isPrivate || entry.file.startsWith('.skein-') ? 'skein' : 'user';
  const content = await readFile(path).catch(() => Buffer.alloc(0));
  const text = content.toString().trim();
  const document = parseJson(text);
  // A damaged record is no longer JSON, and one of a later version is still on a single line.
  const isWrittenHere = rareRecords.includes(entry)
    ? /^(\[\]|\{\})?[\s\0]*$/.test(text) || (document === undefined && /^[[{].*$/.test(text))
    : document === undefined || JSON.stringify(document) === text;
  if (isPrivate && isWrittenHere) return 'skein';
  if (entry === records.identity) return isMachineKey(path) ? 'skein' : 'user';
  if (entry === records.membership) return isObject(document) && 'genesis' in document ? 'skein' : 'user';
  const value = entry.format.parse(content, '');
  if (value === undefined) return 'user';
  if (entry.ifDamaged !== 'ignore' || document === undefined) return 'skein';
  // These formats skip what they do not know, so they accept almost any document. That of an earlier release may lack fields.
  const understood = parseJson(String(entry.format.print(value)));
  return (wasUsed ? isMostlyKept : isDeepStrictEqual)(document, understood) ? 'skein' : 'user';
}

function isMostlyKept(document: unknown, understood: unknown): boolean {
  const keysOf = (value: unknown): string[] =>
    Object.entries(value ?? {}).flatMap(([key, field]) => (field === null ? [] : key));
  const before = keysOf(document);
  const after = new Set(keysOf(understood));
  return 2 * before.filter((key) => after.has(key)).length > before.length;
}

const isRecordType = (entry: HomeEntry): entry is RecordType<unknown> => 'format' in entry;

/** The names in a home that Skein needs, but which belong to the user's files. */
export async function takenNames(home: string): Promise<string[]> {
  const taken: string[] = [];
  for (const entry of filesAmong(homeEntries)) if ((await ownerOfFile(home, entry)) === 'user') taken.push(entry.file);
  for (const name of folderNames(homeEntries))
    if ((await chooseFolderName(home, name)) === null) taken.push(alternativeName(name));
  return taken;
}

/** Deletes those of these files that are Skein's, and what interrupted writes have left of them. */
export async function removeOwnFiles(home: string, entries: readonly HomeEntry[], folder = home): Promise<void> {
  const names = await readdir(folder);
  for (const entry of filesAmong(entries)) {
    const drafts = names.filter((name) => name !== entry.file && withoutDraftSuffix(name) === entry.file);
    for (const name of drafts) await removeFile(join(folder, name));
    if ((await ownerOfFile(home, entry, folder)) === 'skein') await removeFile(join(folder, entry.file));
  }
}

export const withoutDraftSuffix = (name: string): string => name.replace(/\.[0-9a-f]{12}\.new$/, '');

/** The folders of a home that Skein has created or put files into, except those that are on another disk. */
export async function ownFolders({ root, folder }: SwarmHome): Promise<string[]> {
  const own: string[] = [];
  for (const path of folderNames(homeEntries).map(folder).filter(isOwnPath))
    if (isPrivateIn(root, await lstat(path)) || (await hasFiles('own', folderIn(root, basename(path))))) own.push(path);
  return own;
}
