import { unwrapResult, failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../formats/job-inputs.ts';
import type { ContentStore, StagingOptions, StoredFile } from '../../../ports/content-store.ts';
import type { SelectedFile } from '../inputs/folder-walk.ts';
import { uncut, type Cut } from './file-format.ts';

type AnyCut = Cut<StoredFile | PlannedPiece>;

/**
 * Runs `cut` so that all pieces are from one version of the file. Pieces that are read later get the hash of the whole
 * file, to which it is compared if its metadata changes. Throws a FailureError.
 */
export async function cutOneVersion(
  file: SelectedFile,
  cut: () => Promise<AnyCut>,
  store: ContentStore,
  { isReleased, ...options }: StagingOptions & { readonly isReleased?: () => boolean },
): Promise<AnyCut> {
  const current = async (): Promise<SelectedFile> => ({
    ...file,
    ...(await store.statReader.stat([file.absolute]))[0],
    type: 'file',
  });
  const hashOf = async (version: SelectedFile) => unwrapResult(await store.reference(version, options)).hash;
  const changed = msg('disk.changedWhileRead', { path: readableName(file.absolute) });
  let made = await cut();
  if (made.pieces.length === 0) return made;
  const isCopied = made.pieces.every((piece) => 'hash' in piece);
  let fileHash = isCopied ? undefined : await hashOf(await current());
  const after = await current();
  // The copy of a log that keeps growing is useful, and would never become stable.
  if (isCopied && after.inode === file.inode && after.bytes > file.bytes) options.onUnstableFile?.(file.absolute);
  else if (!hasSameStat(file, after)) {
    if (isReleased?.() === true) return uncut(changed);
    fileHash ??= await hashOf(after);
    made = await cut();
    if ((await hashOf(await current())) !== fileHash) throw failureError('precondition-failed', changed);
  }
  return { ...made, pieces: made.pieces.map((piece) => ('hash' in piece ? piece : { ...piece, fileHash })) };
}
