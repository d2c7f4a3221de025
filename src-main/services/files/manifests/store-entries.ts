/**
 * Puts selected files into the blob store, and turns the selection into the staged entries that a manifest or a result
 * list contains.
 */
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { stagedFile } from '../../../formats/staged-entries.ts';
import { isRecentlyModified, waitForWriters } from '../../../os/wait-for-writers.ts';
import type { ContentStore, StagingOptions } from '../../../ports/content-store.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { toSelectedFile, type SelectedEntry, type SelectedFile } from '../inputs/folder-walk.ts';
import { withPosixModes } from './windows-modes.ts';

/**
 * Gives processes that are still writing some of the user's files a moment to finish. Returns the refreshed entries,
 * and calls `onUnfinished` with the absolute path of each file that is still being written. `selectWatched` gets the recently
 * modified files, and returns those that may have a writer.
 */
export async function waitForEntriesToSettle(
  entries: readonly SelectedEntry[],
  statReader: FileStatReader,
  onUnfinished: (path: string) => void,
  selectWatched = async (recent: readonly SelectedFile[]): Promise<readonly SelectedFile[]> => recent,
): Promise<readonly SelectedEntry[]> {
  const statAll: FileStatReader['stat'] = (paths) => statReader.stat(paths).catch(() => []);
  const withCurrentStats = async (files: readonly SelectedFile[]): Promise<readonly SelectedFile[]> => {
    const found = await statAll(files.map(({ absolute }) => absolute));
    return files.map((file, index) =>
      found[index]?.type === 'file' ? toSelectedFile(file.path, file.absolute, found[index]) : file,
    );
  };
  const files = entries.filter((entry) => entry.type === 'file');
  const recent = await selectWatched(await withCurrentStats(files.filter(isRecentlyModified)));
  if (recent.length === 0) return entries;
  for (const path of await waitForWriters(recent, statAll)) onUnfinished(path);
  const current = new Map((await withCurrentStats(recent)).map((file) => [file.path, file]));
  return entries.map((entry) => current.get(entry.path) ?? entry);
}

/** Adds the files among `entries` to the store and holds them. Throws a FailureError. */
export async function storeEntries(
  entries: readonly SelectedEntry[],
  store: ContentStore,
  options: StagingOptions,
): Promise<readonly StagedEntry[]> {
  const staged = await stageEntries(entries, store, options);
  return process.platform === 'win32' ? withPosixModes(staged, store) : staged;
}

async function stageEntries(
  entries: readonly SelectedEntry[],
  store: ContentStore,
  options: StagingOptions,
): Promise<readonly StagedEntry[]> {
  const files = entries.filter((entry) => entry.type === 'file');
  const stored = unwrapResult(await store.stage(files, options));
  let fileIndex = 0;
  const staged: StagedEntry[] = [];
  for (const entry of entries) {
    if (entry.type !== 'file') {
      staged.push(entry);
      continue;
    }
    const location = stored[fileIndex++];
    if (location !== undefined) staged.push(stagedFile(entry, location));
  }
  return staged;
}
