import { chmod, lstat, mkdir, open, readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { nameFromBytes } from '../../../shared/domain/file-name-encoding.ts';
import { FailureError, unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import type { StagedEntry, StagedFile } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import type { ContentStore, RetainedBlobs } from '../../ports/content-store.ts';
import { toFsPath } from '../../os/fs-path.ts';
import { forEachConcurrently } from '../common/concurrency.ts';
import { succeeds } from '../common/succeeds.ts';
import { downloadsFolder } from '../files/paths/downloads-folder.ts';
import { withNameSuffix } from '../files/paths/name-suffix.ts';
import { formatPlacementError } from '../files/results/placing/results-folder-errors.ts';
import { filesOf } from '../../formats/staged-entries.ts';
import { sanitizeEntries } from './sanitize-entries.ts';
import { withLinkFallback } from '../files/manifests/symlink-fallback.ts';
import { removeEmptyFolder } from '../../os/single-files.ts';
import { moveTree, removeTree } from '../../os/own-folders.ts';

const concurrentFlushesMax = 16;

export interface PlacedDownloads {
  readonly paths: readonly string[];
  /** Sentences for the user about files that were renamed, copied or skipped. */
  readonly remarks: readonly Text[];
}

interface Options {
  /** The transfer's unique key. */
  readonly key: string;
  readonly signal: AbortSignal;
  readonly store: ContentStore;
  /** Returns the blobs that the store must retain. */
  readonly retainedBlobs: () => Promise<RetainedBlobs>;
  /** Set if the files are not in the store. Writes them into the staging folder, which then outlasts a failure. */
  readonly download?: (files: readonly StagedFile[], folder: string) => Promise<void>;
}

/**
 * Writes received files to the downloads folder, each under its own name or the next free one. All are first written to
 * a hidden staging folder there, so that nobody sees a partial file and no existing file is read or changed.
 */
export async function placeDownloads(
  sent: readonly StagedEntry[],
  { key, signal, store, retainedBlobs, download }: Options,
): Promise<PlacedDownloads> {
  const folder = await downloadsFolder();
  const stagingFolder = await stagingFolderOf(key);
  const sanitized = sanitizeEntries(sent, process.platform);
  let isResumable = download !== undefined;
  try {
    if (!isResumable) await removeTree(stagingFolder);
    await mkdir(folder, { recursive: true });
    await mkdir(stagingFolder, { mode: 0o700, recursive: isResumable });
    const { entries, remarks } = await withLinkFallback(sanitized.entries, stagingFolder);
    await download?.(filesOf(entries), stagingFolder);
    isResumable = false;
    const stored = entries.filter(({ type }) => download === undefined || type !== 'file');
    const large = stored.filter(isLarge);
    const others = stored.filter((entry) => !isLarge(entry));
    // Placing a large file needs no extra disk space, unless another file has already taken its blob.
    for (const file of large)
      unwrapResult(await store.place(file, join(stagingFolder, file.path), { ...file, retainedBlobs }));
    unwrapResult(await store.unpack(others, stagingFolder));
    await flush(filesOf(others).map(({ path }) => join(stagingFolder, path)));
    signal.throwIfAborted();
    const paths: string[] = [];
    for (const name of await readdir(stagingFolder, { encoding: 'buffer' }))
      paths.push(await moveToFreeName(join(stagingFolder, nameFromBytes(name)), folder));
    return { paths, remarks: [...sanitized.remarks, ...remarks] };
  } catch (error) {
    if (error instanceof FailureError) throw error;
    throw failureError('disk-failed', formatPlacementError(error), msg('transfer.fixAndAccept'), error);
  } finally {
    if (!isResumable) await discardDownloads(key);
  }
}

const stagingFolderOf = async (key: string): Promise<string> => join(await downloadsFolder(), `.skein-${key}`);

/** Deletes what has arrived of a transfer that will not be completed. */
export const discardDownloads = async (key: string): Promise<boolean> =>
  succeeds(removeTree(await stagingFolderOf(key)));

const isLarge = (entry: StagedEntry): entry is StagedFile => entry.type === 'file' && entry.bytes > pieceBytes;

/** Syncs the files to disk, because the sender drops them once their arrival is acknowledged. */
const flush = (paths: readonly string[]): Promise<void> =>
  forEachConcurrently(paths, concurrentFlushesMax, async (path) => {
    // Windows can flush only files opened for writing, and some files may not even be readable.
    const file = await open(toFsPath(path), process.platform === 'win32' ? 'r+' : 'r').catch(() => null);
    await file?.datasync().finally(() => file.close());
  });

/** Moves a file or folder to the first free name. The name is claimed atomically first, so nothing is replaced. */
async function moveToFreeName(path: string, folder: string): Promise<string> {
  const found = await lstat(toFsPath(path));
  const isFolder = found.isDirectory();
  const wanted = join(folder, basename(path));
  for (let count = 1; ; count++) {
    const free = count === 1 ? wanted : withNameSuffix(wanted, ` (${count})`, extensionOf(wanted, isFolder));
    if (!(await claim(free, isFolder))) continue;
    // A read-only folder cannot be moved.
    if (isFolder) await chmod(toFsPath(path), 0o700);
    // Windows cannot rename a folder over an existing one.
    if (isFolder && process.platform === 'win32') await removeEmptyFolder(free);
    await moveTree(path, free);
    if (isFolder) await chmod(toFsPath(free), found.mode & 0o777);
    return free;
  }
}

/** `photo (2).jpg`, but `backup (2).tar.gz` and `holiday.2026 (2)`. */
const extensionOf = (path: string, isFolder: boolean): string | undefined =>
  isFolder ? '' : /\.tar\.\w+$/.exec(path)?.[0];

/** Creates an empty placeholder at `path`. Returns false if something already exists there. */
async function claim(path: string, isFolder: boolean): Promise<boolean> {
  try {
    if (isFolder) await mkdir(toFsPath(path));
    else await (await open(toFsPath(path), 'wx')).close();
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}
