import { readdir, rename, rmdir, stat, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { compareText, jobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { KnownState } from '../../core/state-machine/state.ts';
import type { Logger } from '../../ports/logger.ts';
import { bytesIn, removeFolder, removeTree } from '../common/remove-folder.ts';
import { succeeds } from '../common/succeeds.ts';

/** Folders of ended attempts, with their output text, that stay on this machine. */
const foldersKept = 5_000;

type IsLive = (name: string) => boolean;
/** Whose work an attempt was; null when nobody can ask for its text any more. */
type OwnerOf = (name: string) => NodeId | null;

/** As the log says it. */
export const ownerIn = (tasks: Pick<KnownState['tasks'], 'job'>, name: string): NodeId | null =>
  tasks.job(jobId(Number.parseInt(name, 10)))?.submitter ?? null;

/** Keeps the folders of ended attempts few, without looking through all of them each time. */
export class EndedFolders {
  readonly #home: string;
  readonly #isLive: IsLive;
  readonly #ownerOf: OwnerOf;
  readonly #kept: number;
  /** The oldest first. Null before the first end: what an earlier run left is looked up then. */
  #names: Promise<Set<string>> | null = null;

  constructor(attemptsHome: string, isLive: IsLive, ownerOf: OwnerOf, kept = foldersKept) {
    this.#kept = kept;
    this.#ownerOf = ownerOf;
    this.#home = attemptsHome;
    this.#isLive = isLive;
  }

  async ended(name: string): Promise<void> {
    this.#names ??= oldestFirst(this.#home).then((found) => new Set(found.filter((each) => !this.#isLive(each))));
    const names = await this.#names;
    names.delete(name);
    names.add(name);
    if (names.size < 1.1 * this.#kept) return;
    const folders = [...names].map((each) => ({ name: each, size: 1 }));
    const old = ofTheLargest(folders, this.#ownerOf, names.size - this.#kept);
    for (const each of old) names.delete(each);
    for (const each of old) await removeEnded(join(this.#home, each));
  }
}

/**
 * Removes the files of tasks that ran when this machine was killed; their output text stays. Resolves once it knows which there
 * are: later ones have other names.
 */
export async function removeEarlierWork(attemptsHome: string, logger: Logger): Promise<void> {
  const names = await readdir(attemptsHome).catch(() => []);
  const remove = async (): Promise<void> => {
    for (const name of names) {
      const work = join(attemptsHome, name, 'work');
      await rmdir(work).catch(({ code }: NodeJS.ErrnoException) => (code === 'ENOENT' ? undefined : removeTree(work)));
    }
  };
  remove().catch((error: unknown) => logger.warn('files of earlier tasks stay', { reason: String(error) }));
}

/** Removes the oldest folders of ended attempts until they gave back `bytes` of the disk. Answers the bytes given back. */
export async function pruneFolders(attemptsHome: string, isLive: IsLive, bytes: number): Promise<number> {
  if (bytes <= 0) return 0;
  let freed = 0;
  for (const name of await oldestFirst(attemptsHome)) {
    if (freed >= bytes) break;
    // Asked at the last moment: an attempt may have begun since.
    if (!isLive(name)) freed += await removeAtOnce(join(attemptsHome, name));
  }
  return freed;
}

/** Removes folders of ended attempts until they take at most `bytesMax`. */
export async function pruneTexts(
  attemptsHome: string,
  isLive: IsLive,
  ownerOf: OwnerOf,
  bytesMax: number,
): Promise<void> {
  const folders: Folder[] = [];
  for (const name of await oldestFirst(attemptsHome))
    if (!isLive(name)) folders.push({ name, size: await bytesIn(join(attemptsHome, name)) });
  const bytes = folders.reduce((sum, { size }) => sum + size, 0);
  for (const name of ofTheLargest(folders, ownerOf, bytes - bytesMax))
    if (!isLive(name)) await removeAtOnce(join(attemptsHome, name));
}

interface Folder {
  readonly name: string;
  readonly size: number;
}

/**
 * Which folders go to make up for `excess`: first those that nobody can ask for, then again and again the oldest of whoever
 * has the most, so that much work of one machine does not cost the others what they have here.
 */
function ofTheLargest(oldestFirst: readonly Folder[], ownerOf: OwnerOf, excess: number): readonly string[] {
  const owners = [...Map.groupBy(oldestFirst, ({ name }) => ownerOf(name))].map(([owner, folders]) => ({
    folders: folders.values(),
    size: owner === null ? Infinity : folders.reduce((sum, { size }) => sum + size, 0),
  }));
  const gone: string[] = [];
  for (let left = excess; left > 0 && owners.length > 0;) {
    const largest = owners.reduce((most, owner) => (owner.size > most.size ? owner : most));
    const oldest = largest.folders.next();
    if (oldest.done === true) {
      owners.splice(owners.indexOf(largest), 1);
      continue;
    }
    gone.push(oldest.value.name);
    largest.size -= oldest.value.size;
    left -= oldest.value.size;
  }
  return gone;
}

async function oldestFirst(attemptsHome: string): Promise<readonly string[]> {
  const names = await readdir(attemptsHome).catch(() => []);
  const dated = await Promise.all(
    names.map(async (name) => ({ name, at: (await stat(join(attemptsHome, name)).catch(() => null))?.mtimeMs ?? 0 })),
  );
  dated.sort((left, right) => left.at - right.at || compareText(left.name, right.name));
  return dated.map(({ name }) => name);
}

/** A file of text or two are mostly all there is. */
async function removeEnded(folder: string): Promise<void> {
  for (const name of ['stdout', 'stderr']) {
    await succeeds(unlink(join(folder, name)));
    if (await succeeds(rmdir(folder))) return;
  }
  await removeAtOnce(folder);
}

/**
 * In one step for whoever may take over the files in it (`work-folders.ts`): they are there whole or not at all. Answers the bytes
 * given back.
 */
async function removeAtOnce(folder: string): Promise<number> {
  const leaving = `${folder}.gone`;
  // What an earlier run did not come to remove.
  await removeTree(leaving);
  return removeFolder((await succeeds(rename(folder, leaving))) ? leaving : folder);
}
