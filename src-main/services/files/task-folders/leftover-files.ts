/**
 * Records the files that a task has created but that no `--output` pattern asked for, so that the user can be told what
 * was discarded.
 */
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { records } from '../../../formats/records.ts';
import { leftoverPathsMax } from '../../../formats/tails.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { StoredRecord } from '../../../store/record.ts';
import { walkFolder } from '../../common/folder-entries.ts';
import type { AttemptFolder } from './attempt-folder.ts';
import { isSameFile } from '../manifests/compare-files.ts';

const scannedEntriesMax = 2_000;
/** Some file systems store modification times less precisely than others. */
const mtimeToleranceMs = 2_000;

/** Leftover files are reported only for this many tasks, the first to succeed. */
export const leftoverSampleTasks = 20;

/**
 * Whether a task is likely to be among the first `leftoverSampleTasks` to succeed. The folders of later tasks are not
 * scanned.
 */
export const isInLeftoverSample = (index: number, succeeded: number): boolean =>
  index < leftoverSampleTasks || succeeded < leftoverSampleTasks;

interface RecordLeftoversOptions {
  readonly inputs: readonly StagedEntry[];
  readonly store: ContentStore;
  readonly logger: Logger;
}

/**
 * Records, next to the output text, the files that a process created or changed but nobody requested, since they are
 * about to be deleted. Returns whether there are any.
 */
export async function recordLeftoverFiles(
  folder: AttemptFolder,
  { inputs, store, logger }: RecordLeftoversOptions,
): Promise<boolean> {
  const inputsByPath = new Map(inputs.map((input) => [input.path, input]));
  const leftovers: string[] = [];
  try {
    let scanned = 0;
    for await (const { path, isFile } of walkFolder(folder.work)) {
      const input = inputsByPath.get(path);
      if (isFile && (input === undefined || (await isChanged(join(folder.work, path), input, store))))
        leftovers.push(readableName(path));
      scanned++;
      if (scanned === scannedEntriesMax || leftovers.length === leftoverPathsMax) break;
    }
    if (leftovers.length > 0) await new StoredRecord(records.leftoverFiles, folder.root).write(leftovers.sort());
  } catch (error) {
    logger.debug('could not record the files that a task created', { folder: folder.root, reason: String(error) });
  }
  return leftovers.length > 0;
}

/**
 * Trusts size and mtime to avoid reading every file. A process that resets the mtime goes unnoticed, which is
 * acceptable for a hint.
 */
async function isChanged(path: string, input: StagedEntry, store: ContentStore): Promise<boolean> {
  if (input.type !== 'file') return true;
  const { size, mtimeMs } = await lstat(toFsPath(path));
  if (size !== input.bytes) return true;
  const isAsPlaced = input.modifiedMs !== null && Math.abs(mtimeMs - input.modifiedMs) < mtimeToleranceMs;
  return !isAsPlaced && !(await isSameFile(path, input, store));
}

/** Returns an empty list if nothing was recorded. */
export async function readLeftoverFiles(folder: AttemptFolder): Promise<readonly string[]> {
  return (await new StoredRecord(records.leftoverFiles, folder.root).read()) ?? [];
}
