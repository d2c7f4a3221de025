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
 * Runs `cut` so that all pieces come from one version of the file, and cuts again if the file changes meanwhile. Pieces that are only
 * planned, and read later, carry the hash of the whole file so that a later change is noticed. Throws a FailureError.
 */
export async function cutOneVersion(
  file: SelectedFile,
  cut: () => Promise<AnyCut>,
  store: ContentStore,
  { isReleased, ...options }: StagingOptions & { readonly isReleased?: () => boolean },
): Promise<AnyCut> {
  const currentFile = async (): Promise<SelectedFile> => ({
    ...file,
    ...(await store.statReader.stat([file.absolute]))[0],
    type: 'file',
  });
  const hashOf = async (version: SelectedFile) => unwrapResult(await store.reference(version, options)).hash;
  const changedMessage = msg('disk.changedWhileRead', { path: readableName(file.absolute) });
  let result = await cut();
  if (result.pieces.length === 0) return result;
  const isCopied = result.pieces.every((piece) => 'hash' in piece);
  let fileHash = isCopied ? undefined : await hashOf(await currentFile());
  const after = await currentFile();

  // A log that keeps growing would never become stable, and a copy of its beginning is still useful.
  const hasOnlyGrown = isCopied && after.inode === file.inode && after.bytes > file.bytes;
  if (hasOnlyGrown) {
    options.onUnstableFile?.(file.absolute);
  } else if (!hasSameStat(file, after)) {
    // Tasks may already be running on pieces of the old version, so it is too late to cut again.
    if (isReleased?.() === true) return uncut(changedMessage);
    fileHash ??= await hashOf(after);
    result = await cut();
    if ((await hashOf(await currentFile())) !== fileHash) throw failureError('precondition-failed', changedMessage);
  }
  return { ...result, pieces: result.pieces.map((piece) => ('hash' in piece ? piece : { ...piece, fileHash })) };
}
