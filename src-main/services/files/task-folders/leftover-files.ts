/**
 * Records the files that a task has created but that no `--output` pattern asked for, so that the user can be told what
 * was discarded.
 */
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { records } from '../../../formats/records.ts';
import { leftoverPathsMax } from '../../../formats/tails.ts';
import { StoredRecord } from '../../../store/record.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';
import type { AttemptFolder } from './attempt-folder.ts';

/** Leftover files are reported only for this many tasks, the first to succeed. */
export const leftoverSampleTasks = 20;

/**
 * Whether a task is likely to be among the first `leftoverSampleTasks` to succeed. The folders of later tasks are not
 * scanned.
 */
export const isInLeftoverSample = (index: number, succeeded: number): boolean =>
  index < leftoverSampleTasks || succeeded < leftoverSampleTasks;

/**
 * Records, next to the output text, the files that a process created or changed but nobody requested, since they are
 * about to be deleted. Returns whether there are any.
 */
export async function recordLeftoverFiles(folder: AttemptFolder, written: readonly SelectedEntry[]): Promise<boolean> {
  const paths = written.flatMap(({ type, path }) => (type === 'file' ? readableName(path) : []));
  if (paths.length === 0) return false;
  await new StoredRecord(records.leftoverFiles, folder.root).write(paths.sort().slice(0, leftoverPathsMax));
  return true;
}

/** Returns an empty list if nothing was recorded. */
export async function readLeftoverFiles(folder: AttemptFolder): Promise<readonly string[]> {
  return (await new StoredRecord(records.leftoverFiles, folder.root).read()) ?? [];
}
