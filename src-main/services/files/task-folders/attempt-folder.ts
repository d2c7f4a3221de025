/** The folder of one attempt on a worker, with the task's files and its output text. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { ResultEntry } from '../../../../shared/domain/task.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { records } from '../../../formats/records.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { DroppedOutput } from '../../../ports/process-runner.ts';
import { StoredRecord } from '../../../store/record.ts';
import { removeEmptyFolder } from '../../../os/single-files.ts';
import { removeTree } from '../../../os/own-folders.ts';
import { attemptEntry, attemptMarker } from '../../../os/own-layout.ts';

export interface AttemptFolder {
  readonly root: string;
  /** The process's working directory, which holds its files. */
  readonly work: string;
  readonly stdout: string;
  readonly stderr: string;
  /** The file to which the process may write its progress. */
  readonly progress: string;
}

/** Returns a name such as `81.3.1`: job, task index and attempt number. */
export const attemptFolderName = ({ job, index, attempt }: Pick<AttemptKey, 'job' | 'index' | 'attempt'>): string =>
  `${job}.${index}.${attempt}`;

export const attemptFolder = (
  attemptsHome: string,
  key: Pick<AttemptKey, 'job' | 'index' | 'attempt'>,
): AttemptFolder => folderAt(join(attemptsHome, attemptFolderName(key)));

export function folderAt(root: string): AttemptFolder {
  const pathOf = (name: string): string => `${root}${sep}${name}`;
  return {
    root,
    work: pathOf('work'),
    stdout: pathOf('stdout'),
    stderr: pathOf('stderr'),
    progress: pathOf('progress'),
  };
}

/** The output files of an attempt. */
export interface StoredOutputs {
  readonly entries: readonly ResultEntry[];
  /** Sentences for the user about files that were skipped. */
  readonly remarks: readonly Text[];
  /** The submitter wants them at once, whatever their size. */
  readonly isAwaited?: boolean;
}

/**
 * Marks the attempt's folder as Skein's if the task has written beside its working folder, as in `../out`. Without the
 * marker, clean-up would take those files for a user's and leave the folder in place.
 */
export function claimStrayFiles({ root }: AttemptFolder): void {
  // Synchronous, because the folder has few entries and the task keeps its slot while this runs.
  try {
    if (readdirSync(root).some((name) => !attemptEntry.test(name)))
      writeFileSync(join(root, attemptMarker), '', { flag: 'wx' });
  } catch {
    // The folder is gone, or has the marker already.
  }
}

/** Deletes an attempt's working files; its stdout and stderr stay readable. A failure only wastes space. */
export async function removeWorkFolder(folder: AttemptFolder, logger: Logger): Promise<void> {
  // Try `rmdir` first: many tasks leave no files.
  await removeEmptyFolder(folder.work)
    .catch(() => removeTree(folder.work))
    .catch((error: unknown) => {
      logger.warn('the folder of an attempt could not be removed', { folder: folder.work, reason: String(error) });
    });
}

/** Records, next to the stdout and stderr files, how many bytes of each were dropped, for later readers. */
export async function recordDroppedOutput(
  folder: AttemptFolder,
  dropped: DroppedOutput,
  logger: Logger,
): Promise<void> {
  if (dropped.stdout + dropped.stderr === 0) return;
  await new StoredRecord(records.droppedOutput, folder.root, { logger }).write(dropped);
}

/** Returns the bytes dropped from each stream; zero if nothing was recorded. */
export async function readDroppedOutput(folder: AttemptFolder): Promise<DroppedOutput> {
  return (await new StoredRecord(records.droppedOutput, folder.root).readIfPresent()) ?? { stdout: 0, stderr: 0 };
}

/** Records Skein's remarks on an attempt beside its output, which stays as the program wrote it. */
export async function recordRemarks(folder: AttemptFolder, remarks: readonly Text[]): Promise<void> {
  await new StoredRecord(records.attemptRemarks, folder.root).write(remarks.map((text) => english(text)));
}

export async function readRemarks(folder: AttemptFolder): Promise<readonly string[] | undefined> {
  return (await new StoredRecord(records.attemptRemarks, folder.root).readIfPresent()) ?? undefined;
}
