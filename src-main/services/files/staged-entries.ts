import type { ContentHash } from '../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile } from '../../../shared/domain/task.ts';
import type { StoredContent, StoredFile } from '../../ports/content-store.ts';
import { isRecord } from '../common/stream-messages.ts';

const plainMode = 0o644;
const executableMode = 0o755;
const pathCharsMax = 4_096;

/**
 * Entries as they stand in documents. A program of before feature level 4 reads `path`, `hash`, `bytes` and `executable`
 * of each, and refuses a document that holds a link or a folder.
 */
export function entriesDocument(entries: readonly StagedEntry[]): readonly object[] {
  return entries.map((entry) => {
    if (entry.type !== 'file') return entry;
    const { path, hash, at, bytes, mode, modifiedMs } = entry;
    // All with the same fields, which JSON is made of faster.
    return { path, hash, bytes, mode, modifiedMs, executable: isExecutable(entry), at: at === 0 ? undefined : at };
  });
}

/** A list of entries from another machine, checked: nothing may name a place outside the folder it is for. Null when it is none. */
export function checkedEntries(value: unknown, entriesMax: number): readonly StagedEntry[] | null {
  if (!Array.isArray(value) || value.length > entriesMax) return null;
  const entries: StagedEntry[] = [];
  for (const each of value as readonly unknown[]) {
    const entry = isRecord(each) ? checkedEntry(each) : null;
    if (entry === null) return null;
    entries.push(entry);
  }
  return entries;
}

/** Of many thousands, so every step counts. */
export const isSameList = (one: readonly StagedEntry[], other: readonly StagedEntry[]): boolean =>
  one === other || (one.length === other.length && one.every((entry, at) => isSame(entry, other[at])));

function isSame(one: StagedEntry, other: StagedEntry | undefined): boolean {
  if (other === undefined || one.path !== other.path) return false;
  if (one.type === 'link') return other.type === 'link' && one.target === other.target;
  if (other.type === 'link' || one.mode !== other.mode || one.modifiedMs !== other.modifiedMs) return false;
  if (one.type === 'folder') return other.type === 'folder';
  return other.type === 'file' && one.hash === other.hash && one.at === other.at && one.bytes === other.bytes;
}

/** A file of this machine, as it is after its bytes went into the store. */
export const stagedFile = (
  { path, mode, modifiedMs }: Pick<StagedFile, 'path' | 'mode' | 'modifiedMs'>,
  { hash, bytes, at = 0 }: StoredContent & Partial<StoredFile>,
): StagedFile => ({ type: 'file', path, hash, at, bytes, mode, modifiedMs });

export const filesOf = (entries: readonly StagedEntry[]): readonly StagedFile[] =>
  entries.filter((entry) => entry.type === 'file');

export const bytesOf = (entries: readonly StagedEntry[]): number =>
  filesOf(entries).reduce((sum, file) => sum + file.bytes, 0);

export const isExecutable = ({ mode }: Pick<StagedFile, 'mode'>): boolean => (mode & 0o111) !== 0;

/**
 * Relative, with `/`, without anything that leads out of its folder. Whoever writes files by these paths asks `foreign-names.ts`
 * whether this system takes them for what they are.
 */
export function isInnerPath(path: string): boolean {
  if (path.length === 0 || path.length > pathCharsMax || path.includes('\0')) return false;
  return path.split('/').every((part) => part !== '' && part !== '.' && part !== '..');
}

function checkedEntry(entry: Readonly<Record<string, unknown>>): StagedEntry | null {
  const { type = 'file', path, mode, modifiedMs, target } = entry;
  if (typeof path !== 'string' || !isInnerPath(path)) return null;
  if (type === 'link') {
    const whole =
      typeof target === 'string' && target !== '' && target.length <= pathCharsMax && !target.includes('\0');
    return whole ? { type, path, target } : null;
  }
  if (mode !== undefined && !(isCount(mode) && mode <= 0o777)) return null;
  const at = typeof modifiedMs === 'number' && Number.isFinite(modifiedMs) ? modifiedMs : null;
  if (type === 'folder') return { type, path, mode: mode ?? executableMode, modifiedMs: at };
  return type === 'file' ? checkedFile(path, entry, at) : null;
}

function checkedFile(
  path: string,
  { hash, at = 0, bytes, mode, executable }: Readonly<Record<string, unknown>>,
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
  };
}

export const isHash = (value: unknown): value is ContentHash =>
  typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

/** The size of a task's results, as the log records it. */
export const sizeOf = (entries: readonly StagedEntry[]): { readonly fileCount: number; readonly bytes: number } => ({
  fileCount: entries.length,
  bytes: bytesOf(entries),
});
