/** Explains to the user why a results folder cannot be written: as a check at submission, and after a failed write. */
import { dirname } from 'node:path';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { makeFailure, type Failure } from '../../../../../shared/domain/failure.ts';
import { joined, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { privacyHint } from '../../../../os/privacy-hint.ts';
import { access, constants, stat } from '../../paths/read-only-fs.ts';

const otherFolderHint = msg('results.chooseOtherFolder');

/** Returns why results cannot be written to `folder`, which need not exist yet; null if they can. */
export async function checkResultsFolder(folder: string): Promise<Failure | null> {
  for (let ancestor = folder; ; ancestor = dirname(ancestor)) {
    const found = await stat(toFsPath(ancestor)).catch(() => null);
    if (found === null && ancestor !== dirname(ancestor)) continue;
    const name = readableName(ancestor);
    if (found?.isDirectory() !== true)
      return makeFailure('bad-input', msg('results.notAFolder', { path: readableName(folder), name }), otherFolderHint);
    return access(toFsPath(ancestor), constants.W_OK).then(
      () => null,
      ({ code }: NodeJS.ErrnoException) =>
        makeFailure('not-authorised', msg('results.writeDenied', { name }), privacyHint(code) ?? otherFolderHint),
    );
  }
}

/** Turns a file system error from writing a result into a sentence for the user. */
export function formatPlacementError(error: unknown): Text {
  const { code = '', path, message } = error as NodeJS.ErrnoException;
  const subject = path === undefined ? msg('results.folder') : readableName(path);
  if (code === 'EACCES' || code === 'EPERM' || code === 'EROFS') {
    const parts: Text[] = [msg('results.notWritable', { what: subject })];
    const hint = privacyHint(code);
    if (hint !== undefined) parts.push(hint);
    return joined(parts, ' ');
  }
  if (code === 'ENOTDIR' || code === 'EEXIST') return msg('results.blockedByFile', { what: subject });
  if (code === 'ENOSPC' || code === 'EDQUOT') return msg('files.diskFull', { path: subject });
  return message;
}
