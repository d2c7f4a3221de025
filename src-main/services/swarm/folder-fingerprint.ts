import { stat } from 'node:fs/promises';
import { FailureError } from '../../../shared/domain/failure.ts';
import { readFailure } from '../common/file-failure.ts';

/**
 * Returns a value that distinguishes a folder from a copy of it, such as one restored from a backup: its creation time,
 * plus its inode number on systems where a copy may preserve that time. Linux uses the time alone, since nobody can set
 * it there and not all its file systems keep inode numbers stable. Null if the system reports no creation time. A
 * snapshot of a whole disk or virtual machine preserves both. Throws a FailureError on disk errors.
 */
export async function folderFingerprint(path: string): Promise<string | null> {
  try {
    const { birthtimeNs, ino } = await stat(path, { bigint: true });
    if (birthtimeNs <= 0n) return null;
    return process.platform === 'linux' ? String(birthtimeNs) : `${birthtimeNs}.${ino}`;
  } catch (error) {
    throw new FailureError(readFailure(path, error), { cause: error });
  }
}
