/**
 * Re-exports the file system calls that cannot change anything. The import checker allows only these in code that
 * handles users' folders.
 */
import { constants } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';

export { constants, createReadStream, type Stats } from 'node:fs';
export { access, lstat, readdir, readFile, readlink, stat, statfs, type FileHandle } from 'node:fs/promises';

/** Opens a file without following a symbolic link. */
export const openForReading = (path: string | Buffer): Promise<FileHandle> =>
  open(path, constants.O_RDONLY | constants.O_NOFOLLOW);
