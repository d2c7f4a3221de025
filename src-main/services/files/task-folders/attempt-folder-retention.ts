/**
 * Deletes old attempt folders on a worker. After an attempt has ended, its folder keeps its stdout and stderr for later
 * readers, until there are too many folders, they are too large, or the disk is full.
 */
import { stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { compareText, jobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { SwarmStateView } from '../../../core/state-machine/state.ts';
import type { Logger } from '../../../ports/logger.ts';
import { succeeds } from '../../common/succeeds.ts';
import { removeEmptyFolder } from '../../../os/single-files.ts';
import { listOwn, moveTree, removeTree } from '../../../os/own-folders.ts';
import { folderDiskUsage, removeFolder } from '../../common/folder-size.ts';
import { isDeletionRecord, withDeletionRecord } from './deleted-output.ts';
import { passedOnMarker } from './stored-output.ts';

/** How many folders of ended attempts, with their output text, are retained. */
const retainedFoldersMax = 5_000;
/** The limit may be exceeded by this factor, so that folders are deleted in batches. */
const evictionThresholdFactor = 1.1;
/** Deleting a folder up to this size would not help a full disk. */
const smallFolderBytes = 12 * 1_024;

type IsLive = (name: string) => boolean;
/** Returns the submitter of an attempt; null if nobody can request its output text any more. */
type OwnerOf = (name: string) => NodeId | null;

/** Returns the submitter of the job that an attempt folder belongs to, according to the log. */
export const attemptFolderOwner = (tasks: Pick<SwarmStateView['tasks'], 'job'>, name: string): NodeId | null =>
  tasks.job(jobId(Number.parseInt(name, 10)))?.submitter ?? null;

/** Limits the number of ended attempts' folders without rescanning them each time. */
export class AttemptFolderRetention {
  readonly #home: string;
  readonly #isLive: IsLive;
  readonly #ownerOf: OwnerOf;
  readonly #foldersMax: number;
  /** Folder names, oldest first. Null until the first attempt ends, when the folders left by earlier runs are listed. */
  #names: Promise<Set<string>> | null = null;

  constructor(attemptsHome: string, isLive: IsLive, ownerOf: OwnerOf, foldersMax = retainedFoldersMax) {
    this.#foldersMax = foldersMax;
    this.#ownerOf = ownerOf;
    this.#home = attemptsHome;
    this.#isLive = isLive;
  }

  async ended(name: string): Promise<void> {
    this.#names ??= oldestFirst(this.#home).then(
      (found) => new Set(found.filter((folderName) => !this.#isLive(folderName))),
    );
    const names = await this.#names;
    names.delete(name);
    names.add(name);
    if (names.size < evictionThresholdFactor * this.#foldersMax) return;
    const folders = [...names].map((folderName) => ({ name: folderName, size: 1 }));
    const toDelete = chooseEvictions(folders, this.#ownerOf, names.size - this.#foldersMax);
    for (const folderName of toDelete) names.delete(folderName);
    const stillRequestable = toDelete.filter((folderName) => this.#ownerOf(folderName) !== null);
    await withDeletionRecord(this.#home, stillRequestable, async () => {
      for (const folderName of toDelete) await removeEnded(join(this.#home, folderName));
    });
  }
}

/**
 * Deletes the working files of tasks that were running when the node was killed; their output text stays. Resolves as
 * soon as the folders are listed, since later attempts use other names.
 */
export async function removeStaleWorkFolders(attemptsHome: string, logger: Logger): Promise<void> {
  const names = await listFolders(attemptsHome).catch(() => []);
  const remove = async (): Promise<void> => {
    for (const name of names) {
      const work = join(attemptsHome, name, 'work');
      await removeEmptyFolder(work).catch(({ code }: NodeJS.ErrnoException) =>
        code === 'ENOENT' ? undefined : removeWithViews(work),
      );
    }
  };
  remove().catch((error: unknown) =>
    logger.warn('could not delete the files of earlier tasks', { reason: String(error) }),
  );
}

async function removeWithViews(work: string): Promise<void> {
  const views = (await listOwn(dirname(work))).filter((name) => name.startsWith('skein-view-'));
  for (const name of views) await removeTree(join(dirname(work), name));
  await removeTree(work);
}

/** Deletes the oldest output of ended attempts, unless it is small, until `bytes` are freed. Returns the bytes freed. */
export async function pruneAttemptFolders(attemptsHome: string, isLive: IsLive, bytes: number): Promise<number> {
  if (bytes <= 0) return 0;
  let freed = 0;
  for (const name of await oldestFirst(attemptsHome)) {
    if (freed >= bytes) break;
    const folder = join(attemptsHome, name);
    if (isLive(name) || (await folderDiskUsage(folder)) <= smallFolderBytes) continue;
    await withDeletionRecord(attemptsHome, [name], async () => {
      // Checked at the last moment, because an attempt may have started since the listing.
      if (!isLive(name)) freed += await removeAtomically(folder);
    });
  }
  return freed;
}

/** Deletes folders of ended attempts until they take at most `bytesMax`. `measured` carries their sizes from call to call. */
export async function pruneAttemptFoldersToSize(
  attemptsHome: string,
  isLive: IsLive,
  ownerOf: OwnerOf,
  bytesMax: number,
  measured = new Map<string, number>(),
): Promise<void> {
  const ended = new Set((await listFolders(attemptsHome)).filter((name) => !isLive(name)));
  for (const name of measured.keys()) if (!ended.has(name)) measured.delete(name);
  for (const name of ended)
    if (!measured.has(name)) measured.set(name, await folderDiskUsage(join(attemptsHome, name)));
  if ([...measured.values()].reduce((sum, size) => sum + size, 0) <= bytesMax) return;

  // Measure again before deleting anything: a folder may still have had its working files when its size was cached.
  const folders: Folder[] = [];
  for (const name of await oldestFirst(attemptsHome))
    if (!isLive(name)) folders.push({ name, size: await folderDiskUsage(join(attemptsHome, name)) });
  for (const { name, size } of folders) measured.set(name, size);

  const bytes = folders.reduce((sum, { size }) => sum + size, 0);
  const toDelete = chooseEvictions(folders, ownerOf, bytes - bytesMax);
  const stillRequestable = toDelete.filter((name) => ownerOf(name) !== null);
  await withDeletionRecord(attemptsHome, stillRequestable, async () => {
    for (const name of toDelete) if (!isLive(name)) await removeAtomically(join(attemptsHome, name));
  });
}

interface Folder {
  readonly name: string;
  readonly size: number;
}

/**
 * Chooses the folders to delete to free `excess`: first those without an owner, then repeatedly the oldest folder of
 * the owner who uses the most, so that one busy submitter does not evict the others' output.
 */
function chooseEvictions(oldestFirst: readonly Folder[], ownerOf: OwnerOf, excess: number): readonly string[] {
  const owners = [...Map.groupBy(oldestFirst, ({ name }) => ownerOf(name))].map(([owner, folders]) => ({
    folders: folders.values(),
    size: owner === null ? Infinity : folders.reduce((sum, { size }) => sum + size, 0),
  }));
  const evicted: string[] = [];
  for (let excessLeft = excess; excessLeft > 0 && owners.length > 0;) {
    const largest = owners.reduce((most, owner) => (owner.size > most.size ? owner : most));
    const oldest = largest.folders.next();
    if (oldest.done === true) {
      owners.splice(owners.indexOf(largest), 1);
      continue;
    }
    evicted.push(oldest.value.name);
    largest.size -= oldest.value.size;
    excessLeft -= oldest.value.size;
  }
  return evicted;
}

const listFolders = async (attemptsHome: string): Promise<readonly string[]> =>
  (await listOwn(attemptsHome)).filter((name) => !isDeletionRecord(name));

async function oldestFirst(attemptsHome: string): Promise<readonly string[]> {
  const names = await listFolders(attemptsHome).catch(() => []);
  const dated = await Promise.all(
    names.map(async (name) => ({
      name,
      modifiedMs: (await stat(join(attemptsHome, name)).catch(() => null))?.mtimeMs ?? 0,
    })),
  );
  dated.sort((left, right) => left.modifiedMs - right.modifiedMs || compareText(left.name, right.name));
  return dated.map(({ name }) => name);
}

/** Fast path: the folder usually holds only these files. */
async function removeEnded(folder: string): Promise<void> {
  for (const name of [passedOnMarker, 'stdout', 'stderr']) {
    await succeeds(unlink(join(folder, name)));
    if (await succeeds(removeEmptyFolder(folder))) return;
  }
  await removeAtomically(folder);
}

/**
 * Renames the folder before deleting it, so that an attempt taking over its files (`work-folders.ts`) finds all of them
 * or none. Returns the bytes freed.
 */
async function removeAtomically(folder: string): Promise<number> {
  if (folder.endsWith('.gone')) return removeFolder(folder);
  const tombstone = `${folder}.gone`;
  // An earlier run may have left one behind.
  await removeTree(tombstone);
  return removeFolder((await succeeds(moveTree(folder, tombstone))) ? tombstone : folder);
}
