import { mkdir, stat, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { failureError, type FailureError } from '../../shared/domain/failure.ts';
import { restrictToUser } from '../windows/access-control.ts';
import { removeFile } from '../os/single-files.ts';

/**
 * Creates the home folder, private to this user, if it is missing. Throws `disk-full` or `disk-failed` if it is not
 * writable.
 */
export async function makeHome(home: string): Promise<void> {
  try {
    await makeFolders(home);
    const probe = join(home, `.probe-${process.pid}`);
    await writeFile(probe, '');
    await removeFile(probe);
  } catch (cause) {
    throw homeWriteError(home, cause);
  }
}

export function homeWriteError(home: string, cause: unknown): FailureError {
  const reason = (cause as NodeJS.ErrnoException).code ?? String(cause);
  const isFull = reason === 'ENOSPC' || reason === 'EDQUOT';
  return failureError(
    isFull ? 'disk-full' : 'disk-failed',
    `cannot write to the home folder ${home}: ${isFull ? 'the disk is full' : reason}`,
    `${isFull ? 'Free some space there' : 'Make it writable for this user'}, or choose another with --home or SKEIN_HOME.`,
    cause,
  );
}

/**
 * Creates missing folders one by one, because Node's recursive `mkdir` hangs where creating a folder in an existing one
 * fails with ENOENT, as in `/proc`.
 */
async function makeFolders(path: string): Promise<void> {
  const missing: string[] = [];
  for (let at = resolve(path); !(await exists(at)) && dirname(at) !== at; at = dirname(at)) missing.unshift(at);
  for (const folder of missing) {
    await mkdir(folder, { mode: 0o700 }).then(
      // On Windows the folder would inherit its parent's permissions, which outside the user's profile give everyone
      // access.
      () => restrictToUser(folder),
      (error: NodeJS.ErrnoException) => {
        if (error.code !== 'EEXIST') throw error;
      },
    );
  }
}

const exists = (path: string): Promise<boolean> =>
  stat(path).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== 'ENOENT',
  );
