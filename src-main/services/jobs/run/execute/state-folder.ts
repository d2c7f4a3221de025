/** Scans a task's state folder, and takes consistent snapshots of it for checkpoints while the task runs. */
import { constants } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '../../../../../shared/assert.ts';
import { fallbackOnFailure, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { formatStamp } from '../../../../../shared/domain/file-stamp.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { outputFilesMax } from '../../../../formats/staged-entries.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { openForWriting } from '../../../../os/wait-for-writers.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../../../ports/content-store.ts';
import { pause } from '../../../common/backoff.ts';
import { selectFiles } from '../../../files/inputs/file-selection.ts';
import { toSelectedFile, type SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { storeEntries } from '../../../files/manifests/store-entries.ts';
import { removeTree } from '../../../../os/own-folders.ts';

/** How long a process tree takes to stop. A write that comes later is noticed, and the copy discarded. */
const stopMs = 50;

export interface StateFolderOptions {
  readonly store: ContentStore;
  readonly clock: Clock;
  /** The task's working folder. */
  readonly folder: string;
  /** The state folder within it. */
  readonly state: string;
  /** A folder for copies, which the task cannot reach. */
  readonly scratch: string;
}

export interface StateSnapshot {
  readonly entries: readonly StagedEntry[];
  readonly stamp: string;
  readonly pausedMs: number;
}

function stampOfEntry(entry: SelectedEntry): string {
  if (entry.type === 'file') return `${entry.path}\0${formatStamp(entry, 'contents')}`;
  if (entry.type === 'link') return `${entry.path}\0${entry.target}`;
  return entry.path;
}

/** A fingerprint of the folder's paths and file metadata. If it is unchanged, the folder is assumed unchanged. */
export const stampOf = (entries: readonly SelectedEntry[]): string => entries.map(stampOfEntry).sort().join('\0');

/** The absolute paths of the files that some process has open for writing. */
export const openFilesAmong = async (entries: readonly SelectedEntry[]): Promise<ReadonlySet<string>> =>
  new Set(
    await openForWriting(
      entries.filter((entry) => entry.type === 'file'),
      'any',
    ),
  );

/** Lists everything in the state folder. Throws a FailureError. */
export async function scanState({ store, folder, state }: StateFolderOptions): Promise<readonly SelectedEntry[]> {
  const options = {
    cwd: folder,
    includesFolderContents: true,
    filesMax: outputFilesMax,
    allowsNoMatch: true,
    staysInside: true,
  };
  return unwrapResult(await selectFiles([state], { ...options, statReader: store.statReader })).entries;
}

interface SnapshotRequest {
  readonly hold: BlobPin;
  readonly signal: AbortSignal;
  /** Suspends or resumes the task's process. */
  readonly setPaused: (isPaused: boolean) => void;
  /** Whether a file may be copied although it is open for writing. */
  readonly mayBeOpen: (path: string) => boolean;
}

/**
 * Stores the whole folder as it is at one moment. Returns null if no consistent copy could be made this time.
 * As in the pre-copy migration of virtual machines,
 * the program runs while most files are stored, and is paused only for those that are open or have changed meanwhile.
 */
export async function snapshotState(
  options: StateFolderOptions,
  { hold, signal, setPaused, mayBeOpen }: SnapshotRequest,
): Promise<StateSnapshot | null> {
  const { store, clock, scratch } = options;
  const storeOptions = { hold, signal };

  // First store the closed files while the process runs. If nothing has changed meanwhile, that is the snapshot.
  const before = await scanState(options);
  const wasOpen = await openFilesAmong(before);
  const closed = before.filter((entry) => entry.type !== 'file' || !wasOpen.has(entry.absolute));
  // A file may be deleted before it has been read.
  const storedEarly = await storeEntries(closed, store, storeOptions).catch(fallbackOnFailure([]));
  if (storedEarly.length === before.length && stampOf(await scanState(options)) === stampOf(before))
    return { entries: storedEarly, stamp: stampOf(before), pausedMs: 0 };

  // Otherwise pause the process, copy the remaining files to the scratch folder, and store the copies after resuming it.
  const storedByStamp = new Map(closed.map((entry, index) => [stampOfEntry(entry), storedEarly[index]]));
  const pausedAt = clock.now();
  try {
    setPaused(true);
    if (!(await pause(clock, stopMs, signal))) return null;
    const entries = await scanState(options);
    const stillOpen = await openFilesAmong(entries);
    if (![...stillOpen].every(mayBeOpen)) return null;
    const copies = await copyFiles(
      entries.filter((entry) => storedByStamp.get(stampOfEntry(entry)) === undefined),
      options,
    );
    if (stampOf(await scanState(options)) !== stampOf(entries)) return null;
    setPaused(false);
    const pausedMs = clock.now() - pausedAt;

    // The copies are stored in the order of `entries`, so each one fills the next gap.
    const storedLate = (await storeEntries(copies, store, { ...storeOptions, mayMove: true })).values();
    const all = entries.flatMap((entry) => {
      const staged = storedByStamp.get(stampOfEntry(entry)) ?? storedLate.next().value;
      return staged === undefined ? [] : { ...staged, ...(entry.type === 'file' && { modifiedMs: entry.modifiedMs }) };
    });
    return { entries: all, stamp: stampOf(entries), pausedMs };
  } finally {
    setPaused(false);
    await removeTree(scratch);
  }
}

/** Copies the files among `entries` to the scratch folder, and returns the same entries pointing to the copies. */
async function copyFiles(
  entries: readonly SelectedEntry[],
  { store, scratch }: StateFolderOptions,
): Promise<SelectedEntry[]> {
  await mkdir(scratch, { recursive: true, mode: 0o700 });
  const copies = [...entries];
  for (const [index, entry] of entries.entries()) {
    if (entry.type !== 'file') continue;
    const copy = join(scratch, String(index));
    await store.ensureSpaceFor(entry.bytes);
    await copyFile(toFsPath(entry.absolute), copy, constants.COPYFILE_FICLONE);
    const [found] = await store.statReader.stat([copy]);
    assert(found?.type === 'file', 'a copy is a file');
    copies[index] = toSelectedFile(entry.path, copy, found);
  }
  return copies;
}
