import { constants } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '../../../../../shared/assert.ts';
import { fallbackOnFailure, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { formatStamp } from '../../../../../shared/domain/file-stamp.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { levelOf } from '../../../../core/levels/feature-levels.ts';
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

const stampOfEntry = (entry: SelectedEntry): string =>
  [
    entry.path,
    ...(entry.type === 'file' ? [formatStamp(entry, 'contents')] : entry.type === 'link' ? [entry.target] : []),
  ].join('\0');

export const stampOf = (entries: readonly SelectedEntry[]): string => entries.map(stampOfEntry).sort().join('\0');

export const openFilesAmong = async (entries: readonly SelectedEntry[]): Promise<ReadonlySet<string>> =>
  new Set(
    await openForWriting(
      entries.filter((entry) => entry.type === 'file'),
      'any',
    ),
  );

export async function scanState({ store, folder, state }: StateFolderOptions): Promise<readonly SelectedEntry[]> {
  const options = { cwd: folder, foldersWhole: true, filesMax: outputFilesMax, mayMiss: true, staysInside: true };
  return unwrapResult(await selectFiles([state], { ...options, statReader: store.statReader })).entries;
}

/**
 * Stores the whole folder as it is at one moment; null if that moment was missed. As in the pre-copy migration of virtual machines,
 * the program runs while most files are stored, and is paused only for those that are open or have changed meanwhile.
 */
export async function snapshotState(
  options: StateFolderOptions,
  {
    hold,
    signal,
    setPaused,
    mayBeOpen,
  }: {
    readonly hold: BlobPin;
    readonly signal: AbortSignal;
    readonly setPaused: (isPaused: boolean) => void;
    readonly mayBeOpen: (path: string) => boolean;
  },
): Promise<StateSnapshot | null> {
  const { store, clock, scratch } = options;
  const storing = { hold, signal, level: levelOf.checkpoints, filesMax: outputFilesMax };
  const before = await scanState(options);
  const wasOpen = await openFilesAmong(before);
  const closed = before.filter((entry) => entry.type !== 'file' || !wasOpen.has(entry.absolute));
  // A file may be deleted before it has been read.
  const early = await storeEntries(closed, store, storing).catch(fallbackOnFailure([]));
  if (early.length === before.length && stampOf(await scanState(options)) === stampOf(before))
    return { entries: early, stamp: stampOf(before), pausedMs: 0 };
  const stored = new Map(closed.map((entry, at) => [stampOfEntry(entry), early[at]]));
  const pausedAt = clock.now();
  try {
    setPaused(true);
    if (!(await pause(clock, stopMs, signal))) return null;
    const entries = await scanState(options);
    if (![...(await openFilesAmong(entries))].every(mayBeOpen)) return null;
    const copies = await copyFiles(
      entries.filter((entry) => stored.get(stampOfEntry(entry)) === undefined),
      options,
    );
    if (stampOf(await scanState(options)) !== stampOf(entries)) return null;
    setPaused(false);
    const pausedMs = clock.now() - pausedAt;
    const late = (await storeEntries(copies, store, { ...storing, mayMove: true })).values();
    const all = entries.flatMap((entry) => {
      const staged = stored.get(stampOfEntry(entry)) ?? late.next().value;
      return staged === undefined ? [] : { ...staged, ...(entry.type === 'file' && { modifiedMs: entry.modifiedMs }) };
    });
    return { entries: all, stamp: stampOf(entries), pausedMs };
  } finally {
    setPaused(false);
    await removeTree(scratch);
  }
}

async function copyFiles(
  entries: readonly SelectedEntry[],
  { store, scratch }: StateFolderOptions,
): Promise<SelectedEntry[]> {
  await mkdir(scratch, { recursive: true, mode: 0o700 });
  const copies = [...entries];
  for (const [at, entry] of entries.entries()) {
    if (entry.type !== 'file') continue;
    const copy = join(scratch, String(at));
    await store.ensureSpaceFor(entry.bytes);
    await copyFile(toFsPath(entry.absolute), copy, constants.COPYFILE_FICLONE);
    const [found] = await store.statReader.stat([copy]);
    assert(found?.type === 'file', 'a copy is a file');
    copies[at] = toSelectedFile(entry.path, copy, found);
  }
  return copies;
}
