/**
 * A file that a task has renamed without reading it, or whose mode or time it has set, has no blob. Usually it needs none, because the user's
 * own file is moved or changed. Where it must be written after all, its content is taken from that file.
 */
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { isAsWritten } from '../../../../../shared/domain/file-stamp.ts';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import type { StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { BlobPin, ContentStore } from '../../../../ports/content-store.ts';
import type { LocatedResult } from './result-paths.ts';

export interface KeptContents {
  readonly store: ContentStore;
  /** The original that has such a result's content, and where it is. */
  readonly keptFrom?: (result: StagedEntry) => { readonly file: StagedFile; readonly path: string } | undefined;
}

/** Returns the results that can be written, and adds a remark for each whose original has changed. Throws a FailureError. */
export async function withKeptContents(
  results: readonly LocatedResult[],
  { store, keptFrom }: KeptContents,
  { hold, remarks }: { readonly hold: BlobPin; readonly remarks: Text[] },
): Promise<readonly LocatedResult[]> {
  const isAvailable = async (result: LocatedResult, file: StagedFile, path: string): Promise<boolean> => {
    const [stat] = await store.userFiles.inspect([path]);
    // The writer only sets the mode and time of the user's own file, but writes that of another user anew.
    const isOwn = [0, stat?.owner.uid].includes(process.getuid?.() ?? 0);
    const isInPlace = result.path === path && !result.isHomeSetting && !result.isNameTaken;
    if (isInPlace && stat && isOwn && isAsWritten(stat, file)) return true;
    hold.keep([file.hash]);
    if (await store.has(file.hash)) return true;
    if (stat?.type !== 'file') return false;
    const stored = await store.putFile(path, hold);
    if (!stored.ok) throw new FailureError(stored.failure);
    return stored.value.hash === file.hash;
  };

  const available: LocatedResult[] = [];
  for (const result of results) {
    const original = keptFrom?.(result.entry);
    if (original === undefined || (await isAvailable(result, original.file, original.path))) available.push(result);
    else remarks.push(msg('files.sourceChanged', { path: readableName(original.path) }));
  }
  return available;
}
