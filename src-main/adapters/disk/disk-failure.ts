import { dirname } from 'node:path';
import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import { sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { privacyHint } from '../../os/privacy-hint.ts';

const fullCodes: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

/** The error's system code, such as `ENOSPC`, or an empty string. */
export function errorCode(error: unknown): string {
  if (error instanceof Error && 'code' in error && typeof error.code === 'string') return error.code;
  return '';
}

export const errorPath = (error: unknown): string | null =>
  error instanceof Error && 'path' in error && typeof error.path === 'string' && error.path !== '' ? error.path : null;

/** Whether the error means that the disk is full or a quota is exceeded. */
export const isDiskFull = (error: unknown): boolean => fullCodes.has(errorCode(error));

/**
 * Converts a system error into a Failure that names the action and the file: `disk-full`, `not-found`, or else
 * `disk-failed`.
 */
export function diskFailure(error: unknown, action: Text, path: Text): Failure {
  const code = errorCode(error);
  const reason = error instanceof Error ? error.message : String(error);
  if (fullCodes.has(code)) {
    return makeFailure('disk-full', msg('disk.noSpaceWhile', { action, path, code }), msg('disk.freeSpaceAndRestart'));
  }
  if (code === 'ENOENT') return { code: 'not-found', message: msg('disk.missingWhile', { path, action }) };
  return makeFailure(
    'disk-failed',
    msg('disk.failedWhile', { action, path, reason }),
    privacyHint(code) ?? msg('disk.checkDiskAndPermissions'),
  );
}

/**
 * Returns `not-authorised` for a permission error on one of the user's `files`, since that is no disk fault; null for
 * any other error.
 */
export function unreadableFailure(error: unknown, files: readonly { readonly absolute: string }[]): Failure | null {
  if (errorCode(error) !== 'EACCES' && errorCode(error) !== 'EPERM') return null;
  const refused = files.find(({ absolute }) => error instanceof Error && 'path' in error && error.path === absolute);
  if (refused === undefined) return null;
  return makeFailure(
    'not-authorised',
    msg('disk.readDenied', { path: refused.absolute }),
    privacyHint(errorCode(error)) ?? msg('disk.changePermissions'),
  );
}

/** Windows reports a missing right as EPERM. Only from a rename or a deletion may that also mean that the file is open. */
const isWriteDeniedOnWindows = (error: unknown): boolean =>
  process.platform === 'win32' &&
  errorCode(error) === 'EPERM' &&
  ['open', 'mkdir'].includes((error as NodeJS.ErrnoException).syscall ?? '');

const metadataLostCode = 'METADATA_LOST';

/** Says that the new version of this file lacks its tags or access list. Like a system error, it can be sent from the file worker. */
export const metadataLostError = (path: string): Error =>
  Object.assign(new Error(metadataLostCode), { code: metadataLostCode, path });

/** Like `diskFailure`, for a file in a folder that the user has chosen. That may be read-only, and the file protected or in use. */
export function placingFailure(error: unknown, path: string): Failure {
  const failure = diskFailure(error, 'placing', path);
  const code = errorCode(error);
  if (code === metadataLostCode) {
    const message = msg('disk.metadataLost', { path: readableName(errorPath(error) ?? path) });
    return makeFailure('disk-failed', message, msg('disk.removeMetadata'));
  }
  if (code === 'EACCES' || code === 'EROFS' || isWriteDeniedOnWindows(error))
    return { ...failure, message: msg('disk.writeDenied', { folder: dirname(path), code }) };
  if (code === 'EPERM' || code === 'EBUSY')
    return { ...failure, message: sentences(msg('disk.changeDenied', { path, code }), privacyHint(code)) };
  return failure;
}
