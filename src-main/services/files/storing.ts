import { FailureError, valueOf } from '../../../shared/domain/failure.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import { treesLevel } from '../../core/levels/feature-levels.ts';
import { isRecent, waitForWriters } from '../../file-writers.ts';
import type { ContentStore, StagingOptions } from '../../ports/content-store.ts';
import type { FileLooks } from '../../ports/file-looks.ts';
import { fileAt, type SelectedEntry, type SelectedFile } from './folder-walk.ts';
import { plainFiles } from './link-copies.ts';
import { stagedFile } from './staged-entries.ts';
import { withPosixModes } from './windows-modes.ts';

/** Whether every machine of a swarm at this feature level reads what `storeEntries` makes. */
export const takesTrees = (level: number): boolean => level >= treesLevel;

export interface StoringOptions extends StagingOptions {
  /** The feature level of the swarm. */
  readonly level: number;
  readonly filesMax: number;
}

/**
 * Gives programs that are still writing some of a user's files a moment to finish. Returns the entries as they are then, and tells
 * `unfinished` the absolute path of each file that is still being written.
 */
export async function settledEntries(
  entries: readonly SelectedEntry[],
  looks: FileLooks,
  unfinished: (path: string) => void,
  isWatched: (file: SelectedFile) => boolean = () => true,
): Promise<readonly SelectedEntry[]> {
  const statesOf: FileLooks['look'] = (paths) => looks.look(paths).catch(() => []);
  const refreshed = async (some: readonly SelectedFile[]): Promise<readonly SelectedFile[]> => {
    const found = await statesOf(some.map(({ absolute }) => absolute));
    return some.map((file, at) => (found[at]?.type === 'file' ? fileAt(file.path, file.absolute, found[at]) : file));
  };
  const files = entries.filter((entry) => entry.type === 'file');
  const recent = await refreshed(files.filter((file) => isRecent(file) && isWatched(file)));
  if (recent.length === 0) return entries;
  for (const path of await waitForWriters(recent, statesOf)) unfinished(path);
  const current = new Map((await refreshed(recent)).map((file) => [file.path, file]));
  return entries.map((entry) => current.get(entry.path) ?? entry);
}

/**
 * Reads the files among the entries into the store, held, and answers the entries as machines at this feature level can take
 * them. Throws a FailureError.
 */
export async function storeEntries(
  entries: readonly SelectedEntry[],
  store: ContentStore,
  options: StoringOptions,
): Promise<readonly StagedEntry[]> {
  const staged = await stageEntries(entries, store, options);
  return process.platform === 'win32' ? withPosixModes(staged, store) : staged;
}

async function stageEntries(
  entries: readonly SelectedEntry[],
  store: ContentStore,
  { level, filesMax, ...options }: StoringOptions,
): Promise<readonly StagedEntry[]> {
  if (!takesTrees(level)) return storePlain(plainFiles(entries, filesMax), store, options);
  const files = entries.filter((entry) => entry.type === 'file');
  const stored = valueOf(await store.stage(files, options));
  let next = 0;
  const staged: StagedEntry[] = [];
  for (const entry of entries) {
    const place = entry.type === 'file' ? stored[next++] : undefined;
    if (entry.type !== 'file') staged.push(entry);
    else if (place !== undefined) staged.push(stagedFile(entry, place));
  }
  return staged;
}

async function storePlain(
  files: ReturnType<typeof plainFiles>,
  store: ContentStore,
  { hold, signal, restless }: StagingOptions,
): Promise<readonly StagedEntry[]> {
  const staged: StagedEntry[] = [];
  for (const file of files) {
    if (signal?.aborted === true)
      throw new FailureError({ code: 'cancelled', message: 'Reading the files was given up.' });
    staged.push(stagedFile(file, valueOf(await store.putFile(file.absolute, hold))));
    const [now] = await store.looks.look([file.absolute]);
    if (now?.modifiedMs !== file.modifiedMs || now.bytes !== file.bytes) restless?.(file.absolute);
  }
  return staged;
}
