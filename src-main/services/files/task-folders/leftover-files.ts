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

interface TaskChanges {
  readonly created: readonly SelectedEntry[];
  readonly edited: readonly SelectedEntry[];
  readonly deleted: readonly string[];
}

/** What a task has done in a folder that is discarded. */
export interface DiscardedChanges {
  /** The files that it created or changed. */
  readonly left: readonly string[];
  readonly deleted: readonly string[];
}

/**
 * Records, next to the output text, the changes of a process that nobody requested, since its folder is about to be
 * deleted. Returns whether there are any.
 */
export async function recordLeftoverFiles(folder: AttemptFolder, changes: TaskChanges): Promise<boolean> {
  const left = [...changes.created, ...changes.edited].flatMap(({ type, path }) => (type === 'file' ? path : []));
  const { deleted } = changes;
  if (left.length > 0) await new StoredRecord(records.leftoverFiles, folder.root).write(firstNames(left));
  if (deleted.length > 0) await new StoredRecord(records.deletedInputs, folder.root).write(firstNames(deleted));
  return left.length + deleted.length > 0;
}

const firstNames = (paths: readonly string[]): string[] =>
  paths.toSorted().slice(0, leftoverPathsMax).map(readableName);

/** Returns empty lists if nothing was recorded. */
export async function readLeftoverFiles(folder: AttemptFolder): Promise<DiscardedChanges> {
  const [left, deleted] = await Promise.all([
    new StoredRecord(records.leftoverFiles, folder.root).readIfPresent(),
    new StoredRecord(records.deletedInputs, folder.root).readIfPresent(),
  ]);
  return { left: left ?? [], deleted: deleted ?? [] };
}
