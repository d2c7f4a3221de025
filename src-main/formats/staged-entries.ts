import type { ContentHash } from '../../shared/domain/ids.ts';
import { isObject } from '../../shared/domain/json.ts';
import type { JobManifest, StagedEntry, StagedFile, AbsentEntry, ResultEntry } from '../../shared/domain/task.ts';
import type { StoredBlob, StoredFile } from '../ports/content-store.ts';
import { parsedBy } from './fields.ts';

/** The most files in a checkpoint. */
export const outputFilesMax = 100_000;
/** The most entries in the list of one task's results, with the inputs that it has deleted. */
export const resultEntriesMax = 300_000;
/** The limit for a list of outputs, as a blob or in a message. One of 100,000 files takes about 25 MB. */
export const outputListBytesMax = 64 * 1_024 * 1_024;
/** A file's entry takes less than this in a list, besides its path. */
const entryBytesMax = 210;

const plainMode = 0o644;
const executableMode = 0o755;
const pathCharsMax = 4_096;

/** Converts entries to their JSON form. A list is named by its hash, so the same entries must always give the same text. */
export function serializeEntries(entries: readonly ResultEntry[]): readonly object[] {
  return entries.map((entry) => {
    if (entry.type !== 'file') return entry;
    const { path, hash, at, bytes, mode, modifiedMs, version, linkGroup, leftover, lackedEarlier, isWhole } = entry;
    // Give all objects the same fields, which makes `JSON.stringify` faster.
    return {
      path,
      hash,
      bytes,
      mode,
      modifiedMs,
      version,
      linkGroup,
      leftover,
      lackedEarlier,
      isWhole,
      isAppended: entry.isAppended,
      isTail: entry.isTail,
      executable: isExecutable(entry),
      at: at === 0 ? undefined : at,
    };
  });
}

/**
 * Validates a list of entries from another machine; no path may lead outside the target folder. Returns null if the
 * list is invalid. Written by hand, because a schema takes too long for 100,000 entries.
 */
export const parseStagedEntries = (value: unknown, entriesMax: number): readonly StagedEntry[] | null =>
  parseList(value, entriesMax, parseEntry);

/** The same for a task's results. It may also have deleted each of its inputs. */
export const parseResultEntries = (value: unknown): readonly ResultEntry[] | null =>
  parseList(value, resultEntriesMax, (entry) => {
    const { type, path, isCache, place } = entry;
    if (type !== 'deleted' && type !== 'withheld') return parseEntry(entry);
    if (typeof path !== 'string' || !isSafeRelativePath(path)) return null;
    if (typeof place === 'string') return place.length <= pathCharsMax ? { type, path, place } : null;
    return isCache === true ? { type, path, isCache } : { type, path };
  });

/** Whether results with these paths fit into one list. */
export const fitsInResultList = (entries: readonly { readonly path: string }[]): boolean =>
  entries.length <= resultEntriesMax &&
  entries.reduce((sum, { path }) => sum + entryBytesMax + Buffer.byteLength(path), 0) <= outputListBytesMax;

function parseList<Entry>(
  value: unknown,
  entriesMax: number,
  parse: (entry: Readonly<Record<string, unknown>>) => Entry | null,
): readonly Entry[] | null {
  if (!Array.isArray(value) || value.length > entriesMax) return null;
  const entries: Entry[] = [];
  for (const each of value as readonly unknown[]) {
    const entry = isObject(each) ? parse(each) : null;
    if (entry === null) return null;
    entries.push(entry);
  }
  return entries;
}

/** Compares field by field for speed: lists have many thousands of entries. */
export const isSameList = (one: readonly StagedEntry[], other: readonly StagedEntry[]): boolean =>
  one === other || (one.length === other.length && one.every((entry, at) => isSameEntry(entry, other[at])));

export function isSameEntry(one: StagedEntry, other: StagedEntry | undefined): boolean {
  if (other === undefined || one.path !== other.path) return false;
  if (one.type === 'link') return other.type === 'link' && one.target === other.target;
  if (other.type === 'link' || one.mode !== other.mode || one.modifiedMs !== other.modifiedMs) return false;
  if (one.type === 'folder') return other.type === 'folder';
  return other.type === 'file' && one.hash === other.hash && one.at === other.at && one.bytes === other.bytes;
}

/** Builds the entry for a local file whose bytes have been added to the store. */
export const stagedFile = (
  { path, mode, modifiedMs }: Pick<StagedFile, 'path' | 'mode' | 'modifiedMs'>,
  { hash, bytes, at = 0 }: StoredBlob & Partial<StoredFile>,
): StagedFile => ({ type: 'file', path, hash, at, bytes, mode, modifiedMs });

export const isAbsent = (entry: ResultEntry): entry is AbsentEntry =>
  entry.type === 'deleted' || entry.type === 'withheld';

export const presentEntries = (entries: readonly ResultEntry[]): readonly StagedEntry[] =>
  entries.filter((entry): entry is StagedEntry => !isAbsent(entry));

export const filesOf = (entries: readonly ResultEntry[]): readonly StagedFile[] =>
  entries.filter((entry) => entry.type === 'file');

/** The contents of the typed files that stand in for a submitter which is away. */
export const copiedFilesOf = ({ view }: Pick<JobManifest, 'view'>): readonly StoredFile[] =>
  (view?.copies ?? []).flatMap(({ content, entry }) => (content ? { ...content, bytes: entry.bytes } : []));

export const totalFileBytes = (entries: readonly ResultEntry[]): number =>
  filesOf(entries).reduce((sum, file) => sum + file.bytes, 0);

export const isExecutable = ({ mode }: Pick<StagedFile, 'mode'>): boolean => (mode & 0o111) !== 0;

/**
 * Whether a path is relative, `/`-separated and cannot leave its folder. Code that writes to such paths must still
 * check with `portable-paths.ts` that this platform interprets them the same way.
 */
export function isSafeRelativePath(path: string): boolean {
  if (path.length === 0 || path.length > pathCharsMax || path.includes('\0')) return false;
  return path.split('/').every((part) => part !== '' && part !== '.' && part !== '..');
}

function parseEntry(entry: Readonly<Record<string, unknown>>): StagedEntry | null {
  const { type = 'file', path, mode, modifiedMs, target } = entry;
  if (typeof path !== 'string' || !isSafeRelativePath(path)) return null;
  if (type === 'link') {
    const whole =
      typeof target === 'string' && target !== '' && target.length <= pathCharsMax && !target.includes('\0');
    return whole ? { type, path, target } : null;
  }
  if (mode !== undefined && !(isCount(mode) && mode <= 0o777)) return null;
  const at = typeof modifiedMs === 'number' && Number.isFinite(modifiedMs) ? modifiedMs : null;
  if (type === 'folder') return { type, path, mode: mode ?? executableMode, modifiedMs: at };
  return type === 'file' ? parseFile(path, entry, at) : null;
}

function parseFile(
  path: string,
  {
    hash,
    at = 0,
    bytes,
    mode,
    executable,
    version,
    linkGroup,
    leftover,
    lackedEarlier,
    isWhole,
    isAppended,
    isTail,
  }: Readonly<Record<string, unknown>>,
  modifiedMs: number | null,
): StagedFile | null {
  if (!isHash(hash)) return null;
  if (!isCount(bytes) || !isCount(at)) return null;
  return {
    type: 'file',
    path,
    hash,
    at,
    bytes,
    mode: typeof mode === 'number' ? mode : executable === true ? executableMode : plainMode,
    modifiedMs,
    ...(typeof version === 'string' && { version }),
    ...(typeof linkGroup === 'string' && { linkGroup }),
    ...((leftover === 'untouched' || leftover === 'extended') && { leftover }),
    ...(lackedEarlier === true && { lackedEarlier }),
    ...(isWhole === true && { isWhole }),
    ...(isAppended === true && { isAppended }),
    ...(isTail === true && { isTail }),
  };
}

export const entriesField = (entriesMax: number) => parsedBy((value) => parseStagedEntries(value, entriesMax));

export const isHash = (value: unknown): value is ContentHash =>
  typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

/** The size of a task's results, as the log records it. */
export const summarizeEntries = (
  entries: readonly ResultEntry[],
): { readonly fileCount: number; readonly bytes: number } => ({
  fileCount: presentEntries(entries).length,
  bytes: totalFileBytes(entries),
});

/** The path under which the standard input file is sent among the job's input files. */
export const stdinStagingPath = '.skein-stdin';
