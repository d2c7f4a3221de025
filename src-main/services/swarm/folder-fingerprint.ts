import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { isBirthTimeFaked } from '../../os/birth-time.ts';
import { readFailure } from '../common/file-failure.ts';

const lockPrefix = 'lock.';

/** A journal's lock file is never written, so its last change stands in for a creation time. */
const lockTime = async (folder: string): Promise<bigint> =>
  (await stat(join(folder, 'lock'), { bigint: true })).ctimeNs;

/** Whether an open journal's folder is not the one that had this fingerprint. Throws on disk errors. */
export async function isCopiedFolder(path: string, stored: string | null): Promise<boolean> {
  const current = await folderFingerprint(path);
  if (stored === null || current === null || stored === current) return false;
  // The system may have gained creation times since.
  if (stored.startsWith(lockPrefix)) return stored !== lockPrefix + String(await lockTime(path));
  // Releases before 0.6 stored the folder's last change there. Only a copy's lock file is newer than that.
  return !(current.startsWith(lockPrefix) && /^\d+$/.test(stored) && (await lockTime(path)) <= BigInt(stored));
}

/**
 * Returns a value that distinguishes a folder from a copy of it, such as one restored from a backup: its creation time,
 * plus its inode number on systems where a copy may preserve that time. Linux uses the time alone, since nobody can set
 * it there and not all its file systems keep inode numbers stable. Null if the system reports no creation time. A
 * snapshot of a whole disk or virtual machine preserves both. Throws a FailureError on disk errors.
 */
export async function folderFingerprint(path: string): Promise<string | null> {
  try {
    if (await isBirthTimeFaked()) return lockPrefix + String(await lockTime(path));
    const { birthtimeNs, ino } = await stat(path, { bigint: true });
    if (birthtimeNs <= 0n) return null;
    return process.platform === 'linux' ? String(birthtimeNs) : `${birthtimeNs}.${ino}`;
  } catch (error) {
    throw new FailureError(readFailure(path, error), { cause: error });
  }
}

/** When a folder was created, which most ways of copying do not preserve. Null if that is unknown. */
export async function folderCreatedAt(path: string): Promise<number | null> {
  const birthtimeMs = (await stat(path).catch(() => null))?.birthtimeMs ?? 0;
  return birthtimeMs <= 0 || (await isBirthTimeFaked()) ? null : birthtimeMs;
}
