import { fail, unwrapResult, type Failure, type Result } from '../../../shared/domain/failure.ts';

/** Converts a file system error to a Failure that names the file and the cause. */
export function readFailure(what: string, error: unknown): Failure {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const path = error instanceof Error && 'path' in error && typeof error.path === 'string' ? error.path : what;
  switch (code) {
    case 'ENOENT':
      return fail('not-found', `${path} does not exist.`, 'Check the path.').failure;
    case 'EACCES':
    case 'EPERM':
      return fail(
        'not-authorised',
        `You do not have permission to read ${path}.`,
        'Change its permissions, or leave it out.',
      ).failure;
    case 'ENOSPC':
    case 'EDQUOT':
      return fail(
        'disk-full',
        `The disk is full: ${path} could not be written.`,
        'Free some space; Skein tries again by itself.',
      ).failure;
    default:
      return fail('disk-failed', `${path}: ${error instanceof Error ? error.message : String(error)}`).failure;
  }
}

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
