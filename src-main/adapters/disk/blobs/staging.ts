import { lstat, open, type FileHandle } from 'node:fs/promises';
import { failureError } from '../../../../shared/domain/failure.ts';
import { hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import {
  packedFileBytesMax,
  type BlobPin,
  type ContentStore,
  type FileToStore,
  type StagingOptions,
  type StoredBlob,
  type StoredFile,
} from '../../../ports/content-store.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { CloneFile } from '../../../ports/file-clone.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { type FileHashCache } from './file-hash-cache.ts';
import { digestPieces, hashOfDigests } from './piece-hashing.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import { removeFile, renameFile } from '../../../os/single-files.ts';
import { isOwnPath } from '../../../os/own-folders.ts';

/** The approximate size of a packed blob. A machine that needs one of its files downloads all of them. */
const packBytes = 1_024 * 1_024;
/** How many times to read a file that keeps changing. */
const readsMax = 3;
/** How many blobs are written and flushed concurrently. */
const concurrency = 8;

/** The parts of the store that staging uses. */
export interface StagingStore {
  readonly workers: FileWorkerPool;
  readonly statReader: FileStatReader;
  readonly clone: CloneFile;
  readonly known: FileHashCache;
  readonly pieced: ContentStore['pieced'];
  readonly pathOf: (hash: ContentHash) => Promise<string | null>;
  /** Returns a new path for a temporary file. */
  temporary(): string;
  /** Moves a temporary file into the store. The blob is on disk when the promise resolves. */
  keep(path: string, content: StoredBlob, digests: Uint8Array | null): Promise<void>;
}

/**
 * Reads files into the store. Cached files are recognised by their stat data, large files are hashed in pieces, and
 * small files are packed together. A file that changes while it is read may be inconsistent, so it is read again, and
 * reported to `options.onUnstableFile` if it keeps changing. Rejects with system errors.
 */
export async function stageFiles(
  files: readonly FileToStore[],
  store: StagingStore,
  options: StagingOptions,
): Promise<readonly StoredFile[]> {
  const { stored, isKnown } = await readFiles(files, store, options);
  // Cached files were not read, so they need no check for concurrent changes.
  if (options.mayMove === true || !isKnown.includes(false)) return stored;
  let changing = [...files.entries()].filter(([index]) => isKnown[index] !== true);
  for (let tries = 1; changing.length > 0; tries++) {
    const now = await store.statReader.stat(changing.map(([, { absolute }]) => absolute));
    changing = changing.flatMap(([index, file], nth) => {
      const found = now[nth] ?? null;
      return found !== null && hasSameStat(file, found) ? [] : [[index, { ...file, ...found }]];
    });
    const again = changing.map(([, file]) => file);
    if (tries === readsMax) {
      for (const { absolute } of again) options.onUnstableFile?.(absolute);
      break;
    }
    const once = await readFiles(again, store, options);
    for (const [nth, file] of once.stored.entries()) stored[changing[nth]?.[0] ?? 0] = file;
  }
  return stored;
}

/** See `ContentStore.stagingBytes`. */
export async function stagingBytes(files: readonly FileToStore[], store: StagingStore, hold: BlobPin): Promise<number> {
  const stored = await store.known.find(files, hold);
  let total = 0;
  // One file stands for its device, so this is an estimate: macOS does not clone a locked file, for example.
  const clones = new Map<number, boolean>();
  for (const { absolute, device, bytes } of files.filter((_, at) => stored[at] === null)) {
    if (bytes > pieceBytes && !clones.has(device)) {
      const probe = store.temporary();
      clones.set(device, await store.clone(absolute, probe));
      await removeFile(probe);
    }
    if (bytes <= pieceBytes || clones.get(device) !== true) total += bytes;
  }
  return total;
}

async function readFiles(
  files: readonly FileToStore[],
  store: StagingStore,
  { hold, signal, mayMove = false, progress }: StagingOptions,
): Promise<{ readonly stored: StoredFile[]; readonly isKnown: readonly boolean[] }> {
  const startedAt = Date.now();
  // Pinned before it is stored: an eviction may run while the other files are read.
  const keep: StagingStore['keep'] = (path, content, digests) => {
    hold.keep([content.hash]);
    return store.keep(path, content, digests);
  };
  // Files that may be moved were just created and will not be at that path again, so they bypass the cache.
  const cached = mayMove ? files.map(() => null) : await store.known.find(files, hold);
  const mixed = await packsWithOtherFiles(cached, store);
  const stored = cached.map((file) => (file !== null && mixed.has(file.hash) ? null : file));
  const isKnown = stored.map((file) => file !== null);
  // Changed files are packed apart from those that only lost their pack, which a workspace has already.
  const groups = [
    ...groupIntoBlobs(files, (index) => cached[index] === null),
    ...groupIntoBlobs(files, (index) => cached[index] !== null && stored[index] === null),
  ];
  progress?.(stored.reduce((sum, file) => sum + (file?.bytes ?? 0), 0));
  const stageGroup = async (group: readonly number[]): Promise<void> => {
    signal?.throwIfAborted();
    const members = group.map((index) => files[index]).filter((file) => file !== undefined);
    const [first] = members;
    if (first === undefined) return;
    const large = members.length === 1 && first.bytes > pieceBytes;
    const found = large
      ? [await stageLarge(first, { ...store, keep }, { mayMove, signal, progress })]
      : await stagePacked(members, { ...store, keep });
    for (const [nth, index] of group.entries()) stored[index] = found[nth] ?? null;

    if (!large) progress?.(members.reduce((sum, file) => sum + file.bytes, 0));
  };
  let next = 0;
  const lane = async (): Promise<void> => {
    for (let group = groups[next++]; group !== undefined; group = groups[next++]) await stageGroup(group);
  };
  await Promise.all(Array.from({ length: concurrency }, lane));
  const whole = stored.filter((file) => file !== null);
  const read = groups.flat().flatMap((index) => {
    const file = files[index];
    const location = stored[index];
    return file && location ? [[file, location] as const] : [];
  });
  if (!mayMove) await store.known.record(read, startedAt);
  return { stored: whole, isKnown };
}

/** The packs that these files do not fill. Whoever gets one file of a pack gets all of them. */
async function packsWithOtherFiles(
  files: readonly (StoredFile | null)[],
  { pathOf }: StagingStore,
): Promise<ReadonlySet<ContentHash>> {
  const packed = files.filter((file) => file !== null).filter(({ bytes }) => bytes <= packedFileBytesMax);
  const mixed = new Set<ContentHash>();
  for (const [hash, members] of Map.groupBy(packed, (file) => file.hash)) {
    // Two names may stand for the same bytes.
    const sizes = new Map(members.filter(({ bytes }) => bytes > 0).map(({ at, bytes }) => [at, bytes]));
    const path = await pathOf(hash);
    const size = path === null ? null : (await lstat(path)).size;
    if (size !== sizes.values().reduce((sum, bytes) => sum + bytes, 0)) mixed.add(hash);
  }
  return mixed;
}

/** Groups the indexes of the files to store, in file order. Each group becomes one blob. */
function groupIntoBlobs(
  files: readonly FileToStore[],
  isToStore: (index: number) => boolean,
): readonly (readonly number[])[] {
  const groups: number[][] = [];
  let pack: number[] = [];
  let bytes = 0;
  for (const [index, file] of files.entries()) {
    if (!isToStore(index)) continue;
    if (file.bytes > packedFileBytesMax) {
      groups.push([index]);
      continue;
    }
    if (pack.length === 0 || bytes + file.bytes > packBytes) {
      pack = [];
      bytes = 0;
      groups.push(pack);
    }
    pack.push(index);
    bytes += file.bytes;
  }
  return groups;
}

async function stagePacked(files: readonly FileToStore[], store: StagingStore): Promise<readonly StoredFile[]> {
  const path = store.temporary();
  const packed = await store.workers
    .run({ type: 'pack', paths: files.map((file) => file.absolute), into: path })
    .catch(async (error: unknown) => {
      await removeFile(path);
      throw error;
    });
  const hash = contentHash(packed.hash);
  await store.keep(path, { hash, bytes: packed.bytes.reduce((sum, bytes) => sum + bytes, 0) }, null);
  let at = 0;
  return packed.bytes.map((bytes) => {
    const file = { hash, at, bytes };
    at += bytes;
    return file;
  });
}

async function stageLarge(
  { absolute: path }: FileToStore,
  store: StagingStore,
  { mayMove, ...options }: Pick<StagingOptions, 'mayMove' | 'signal' | 'progress'>,
): Promise<StoredFile> {
  const temporary = store.temporary();
  const own = (mayMove === true && (await tryMove(path, temporary))) || (await store.clone(path, temporary));
  // A moved or copied file is synced while it is hashed. Sync errors are ignored here: reading reveals whether anything
  // is wrong.
  const from = await (own ? open(temporary, 'r+') : open(toFsPath(path), 'r'));
  const flushed = own ? from.datasync().catch(() => undefined) : null;
  let to: FileHandle | null = null;
  try {
    const { size } = await from.stat();
    to = own ? null : await open(temporary, 'wx', 0o600);
    const last = store.known.lastBlobOf(path);
    const earlier = last === undefined ? null : await store.pieced(last);
    const digests = await digestPieces(from, to, size, { ...options, earlier, workers: store.workers });
    if (digests === null)
      throw failureError('precondition-failed', msg('disk.fileShrank', { path }), msg('disk.tryAgain'));
    const content = { hash: hashOfDigests(digests), bytes: size };
    await store.keep(temporary, content, digests);
    return { ...content, at: 0 };
  } catch (error) {
    await removeFile(temporary);
    throw error;
  } finally {
    await flushed;
    await from.close();
    await to?.close();
  }
}

/** Moves a file only if it is Skein's and has no other hard link, through which the stored blob could be changed. */
async function tryMove(path: string, to: string): Promise<boolean> {
  const found = await lstat(toFsPath(path)).catch(() => null);
  if (found === null || !found.isFile() || found.nlink !== 1 || !isOwnPath(path)) return false;
  return renameFile(toFsPath(path), to).then(
    () => true,
    () => false,
  );
}
