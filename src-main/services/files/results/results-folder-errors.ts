import { constants } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { fail, type Failure } from '../../../../shared/domain/failure.ts';
import { toFsPath } from '../../../os/fs-path.ts';

const otherFolderHint = 'Name another folder for the results.';

/** Returns why results cannot be written to `folder`, which need not exist yet; null if they can. */
export async function checkResultsFolder(folder: string): Promise<Failure | null> {
  for (let above = folder; ; above = dirname(above)) {
    const found = await stat(toFsPath(above)).catch(() => null);
    if (found === null && above !== dirname(above)) continue;
    const name = readableName(above);
    if (found?.isDirectory() !== true)
      return fail(
        'bad-input',
        `Results cannot be saved to ${readableName(folder)}: ${name} is not a folder.`,
        otherFolderHint,
      ).failure;
    return access(toFsPath(above), constants.W_OK).then(
      () => null,
      () =>
        fail('not-authorised', `Results cannot be saved to ${name}: you do not have write permission.`, otherFolderHint)
          .failure,
    );
  }
}

/** Turns a file system error from writing a result into a sentence for the user. */
export function formatPlacementError(error: unknown): string {
  const { code = '', path, message } = error as NodeJS.ErrnoException;
  const what = path === undefined ? 'The folder for results' : readableName(path);
  if (code === 'EACCES' || code === 'EPERM' || code === 'EROFS') return `${what} is not writable.`;
  if (code === 'ENOTDIR' || code === 'EEXIST') return `${what} cannot be created: a file with that name is in the way.`;
  if (code === 'ENOSPC' || code === 'EDQUOT') return `The disk is full: ${what} could not be written.`;
  return message;
}
