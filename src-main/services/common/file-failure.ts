import { FailureError, unwrapResult, makeFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../shared/language/msg.ts';
import { privacyHint } from '../../os/privacy-hint.ts';

/** Converts a file system error to a Failure that names the file and the cause. */
export function readFailure(what: string, error: unknown): Failure {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const path = error instanceof Error && 'path' in error && typeof error.path === 'string' ? error.path : what;
  switch (code) {
    case 'ENOENT':
      return makeFailure('not-found', msg('disk.pathMissing', { path }), msg('files.checkPath'));
    case 'EACCES':
    case 'EPERM':
      return makeFailure(
        'not-authorised',
        msg('disk.readDenied', { path }),
        privacyHint(code) ?? msg('disk.changePermissions'),
      );
    case 'ENOSPC':
    case 'EDQUOT':
      return makeFailure('disk-full', msg('files.diskFull', { path }), msg('files.freeSpace'));
    default:
      return makeFailure(
        'disk-failed',
        `${path}: ${error instanceof Error ? error.message : String(error)}`,
        privacyHint(code),
      );
  }
}

/** Runs work on the file system, and throws its error as the FailureError that `readFailure` describes. */
export async function withReadFailure<Value>(what: string, work: () => Promise<Value>): Promise<Value> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof FailureError ? error : new FailureError(readFailure(what, error), { cause: error });
  }
}

const notFoundCodes: ReadonlySet<unknown> = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP']);

/** For the `catch` of a read: null if nothing is at the path. Throws any other error as a FailureError. */
export const nullIfNotFound =
  (path: string) =>
  (error: unknown): null => {
    if (notFoundCodes.has((error as NodeJS.ErrnoException).code)) return null;
    throw new FailureError(readFailure(readableName(path), error), { cause: error });
  };

/** The same for optional settings, which are also looked for in folders that this user may not enter. */
export const nullIfOutOfReach =
  (path: string) =>
  (error: unknown): null =>
    ['EACCES', 'EPERM', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '')
      ? null
      : nullIfNotFound(path)(error);

/** Whether the cause is this machine's own disk, so that asking another machine again would not help. */
export const isDiskFailure = ({ code }: Failure): boolean => code === 'disk-failed' || code === 'disk-full';

/**
 * Reclassifies a missing or forbidden path as `disk-failed`. Used for writes to the home folder, where those are faults
 * of this machine.
 */
export const asLocalDiskFailure = (failure: Failure): Failure =>
  failure.code === 'not-found' || failure.code === 'not-authorised' ? { ...failure, code: 'disk-failed' } : failure;

/** Unwraps the result of a write to the home folder. Throws a FailureError, reclassified by `asLocalDiskFailure`. */
export const unwrapHomeWrite = <Value>(result: Result<Value>): Value =>
  unwrapResult(result.ok ? result : { ok: false, failure: asLocalDiskFailure(result.failure) });
