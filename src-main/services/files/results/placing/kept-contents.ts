/**
 * A file that a task has renamed without reading it, or whose mode or time it has set, has no blob. Usually it needs none, because the user's
 * own file is moved or changed. Where it must be written after all, its content is taken from that file.
 */
import { assert } from '../../../../../shared/assert.ts';
import { failureError, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { isAsWritten } from '../../../../../shared/domain/file-stamp.ts';
import type { StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { BlobPin, ContentStore } from '../../../../ports/content-store.ts';
import { hasVersion, readPaths, unreadable } from '../../history/read-paths.ts';
import { entryVersion } from '../../history/versions.ts';
import { readFile } from '../../paths/read-only-fs.ts';
import type { LocatedResult } from './result-paths.ts';

interface Original {
  readonly file: StagedFile;
  readonly path: string;
}

export interface KeptContents {
  readonly store: ContentStore;
  /** The original that has such a result's content, and where it is. */
  readonly keptFrom?: (result: StagedEntry) => Original | undefined;
}

/**
 * Stores the contents that these results need, and returns those that are still to be placed. Throws if an original has changed, before
 * another result can replace it.
 */
export async function withKeptContents(
  results: readonly LocatedResult[],
  { store, keptFrom }: KeptContents,
  hold: BlobPin,
): Promise<readonly LocatedResult[]> {
  const needsPlacing = async (result: LocatedResult, original: Original): Promise<boolean> => {
    const isInPlace = result.path === original.path && !result.isHomeSetting && !result.isNameTaken;
    if (isInPlace && (await needsNoContent(original, store))) return true;
    if (await storeOriginal(original, store, hold)) return true;
    // A new mode or time does not apply to a file that the user has changed since.
    if (isInPlace) return false;
    // An interrupted delivery may have written it, and then replaced the original.
    const [found = unreadable] = await readPaths(store.userFiles, [result.path]);
    if (hasVersion(found, entryVersion(original.file))) return false;
    throw failureError('precondition-failed', msg('files.sourceChanged', { path: readableName(original.path) }));
  };

  const wanted: LocatedResult[] = [];
  for (const result of results) {
    const original = keptFrom?.(result.entry);
    if (original === undefined || (await needsPlacing(result, original))) wanted.push(result);
  }
  return wanted;
}

/** The writer only sets the mode and time of the user's own file, but writes that of another user anew. */
async function needsNoContent({ file, path }: Original, store: ContentStore): Promise<boolean> {
  const [stat] = await store.userFiles.inspect([path]);
  const user = process.getuid?.() ?? 0;
  return stat?.type === 'file' && (user === 0 || stat.owner.uid === user) && isAsWritten(stat, file);
}

/** Returns whether the store now has the content as a blob of its own. */
async function storeOriginal({ file, path }: Original, store: ContentStore, hold: BlobPin): Promise<boolean> {
  hold.keep([file.hash]);
  if (await store.has(file.hash)) return true;
  const [stat] = await store.statReader.stat([path]);
  return stat?.bytes === file.bytes && (await storeAsItIs(path, store, hold))?.hash === file.hash;
}

/** Stores a file of the user's as a blob of its own. Null if there is no such file. Throws on disk errors. */
export async function storeAsItIs(
  path: string,
  store: ContentStore,
  hold: BlobPin,
): Promise<Omit<StagedFile, 'path'> | null> {
  const [stat] = await store.statReader.stat([path]);
  if (stat?.type !== 'file') return null;
  const [stored] =
    stat.bytes <= pieceBytes
      ? [unwrapResult(await store.putBytes(await readFile(toFsPath(path)), hold))]
      : unwrapResult(await store.stage([{ ...stat, absolute: path }], { hold, isSettled: true }));
  assert(stored !== undefined, 'each file is stored');
  const { hash, bytes } = stored;
  return { type: 'file', hash, at: 0, bytes, mode: stat.mode & 0o777, modifiedMs: stat.modifiedMs };
}
