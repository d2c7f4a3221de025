/**
 * Deletes a folder in which a running task may still have its current folder or an open handle. That task could swap a subfolder for
 * a link while a recursive deletion descends, and so have it delete the owner's files. Here no path leads through a subfolder: each
 * is first moved into the trash, whose own entries no task can change.
 */
import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { chmod, lstat, mkdir, open, readdir, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '../../shared/assert.ts';
import { nameFromBytes } from '../../shared/domain/file-name-encoding.ts';
import { toFsPath } from './fs-path.ts';
import { isOwnPath, moveTree } from './own-folders.ts';
import { removeEmptyFolder } from './single-files.ts';

const ownerAccess = 0o700;

/** Moves `path` into `trash` at once, and then deletes it. What cannot be deleted, such as a mount point, stays in the trash. */
export async function removeSharedTree(path: string, trash: string): Promise<void> {
  await mkdir(trash, { recursive: true, mode: ownerAccess });
  assert(isOwnPath(trash), `${trash} is one of Skein's folders`);
  const root = join(trash, randomUUID());
  await moveTree(path, root);

  const pending = [root];
  for (let next = pending.pop(); next !== undefined; next = pending.pop())
    await removeOneLevel(next, trash, pending).catch(() => undefined);
}

/** Deletes an entry of the trash. Its subfolders become entries of the trash, and are added to `pending`. */
async function removeOneLevel(path: string, trash: string, pending: string[]): Promise<void> {
  if (!(await lstat(path)).isDirectory()) return unlink(path);
  await chmod(path, ownerAccess);
  for (const entry of await readdir(path, { encoding: 'buffer', withFileTypes: true })) {
    const child = join(path, nameFromBytes(entry.name));
    if (entry.isDirectory()) {
      const moved = join(trash, randomUUID());
      pending.push(moved);
      await moveFolder(child, moved).catch(() => undefined);
    } else await unlink(toFsPath(child)).catch(() => undefined);
  }
  await removeEmptyFolder(path);
}

/** A read-only folder, as Go's module cache has them, cannot get another parent. `chmod` by path would follow a link. */
async function moveFolder(from: string, to: string): Promise<void> {
  if (process.platform !== 'win32') {
    await using folder = await open(toFsPath(from), constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
    await folder.chmod(ownerAccess);
  }
  await moveTree(from, to);
}
