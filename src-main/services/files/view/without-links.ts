/**
 * Reaches a real path without following a link. Consent is given for a path, and any folder on it may be replaced by a link between
 * that check and the read. So the path of what was opened is asked of the system, which no later swap can falsify.
 */
import { constants, existsSync } from 'node:fs';
import { open, readlink, type FileHandle } from 'node:fs/promises';
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { composed } from '../../../os/composed-names.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { finalPathOf } from '../../../windows/final-path.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { realPath } from '../paths/real-path.ts';

/** From Linux's `fcntl.h`: opens a folder that the user may enter but not list. */
const O_PATH = 0o10_000_000;
/** From macOS's `fcntl.h`: refuses a link anywhere in the path. Together with `O_NOFOLLOW` it is an error. */
const O_NOFOLLOW_ANY = 0x20_00_00_00;

const hasProc = process.platform === 'linux' && existsSync('/proc/self/fd');
/** Without `O_NONBLOCK`, a pipe in the file's place would block a thread for ever. */
const readFlags =
  constants.O_RDONLY | constants.O_NONBLOCK | (process.platform === 'darwin' ? O_NOFOLLOW_ANY : constants.O_NOFOLLOW);

const procPathOf = ({ fd }: FileHandle): string => `/proc/self/fd/${fd}`;

export const isRealPath = async (path: string): Promise<boolean> =>
  composed((await realPath(path)) ?? '') === composed(path);

/** Null if nothing is at the path, or it leads through a link. Throws on other errors. */
export const openWithoutLinks = (path: string): Promise<FileHandle | null> => openExactly(path, readFlags);

/**
 * Runs `work` with a path that stands for the folder. Null if the folder is missing or lies behind a link. Only Linux has a path
 * for an open folder; elsewhere the folder is checked before and after.
 */
export async function inFolder<Value>(folder: string, work: (path: string) => Promise<Value>): Promise<Value | null> {
  if (!hasProc) {
    if (!(await isRealPath(folder))) return null;
    const value = await work(folder);
    return (await isRealPath(folder)) ? value : null;
  }
  await using handle = await openExactly(folder, O_PATH | constants.O_DIRECTORY);
  if (handle === null) return null;
  return await work(procPathOf(handle)).catch((error: unknown) => {
    // Messages name the path of an error.
    if (error instanceof Error && 'path' in error) error.path = folder;
    throw error;
  });
}

async function openExactly(path: string, flags: number): Promise<FileHandle | null> {
  await using cleanUp = new AsyncDisposableStack();
  const handle = cleanUp.use(await open(toFsPath(path), flags).catch(nullIfNotFound(path)));
  if (handle === null || !(await isOpenAt(handle, path))) return null;
  cleanUp.move();
  return handle;
}

async function isOpenAt(handle: FileHandle, path: string): Promise<boolean> {
  const actual = hasProc ? nameFromBytes(await readlink(procPathOf(handle), 'buffer')) : finalPathOf(handle.fd);
  if (actual === path) return true;
  // On a disk that ignores case, Linux reports a name as it was first spelled by any process.
  return (actual === null || foldName(actual) === foldName(path)) && isRealPath(path);
}
