/**
 * Reads and adds to folders that a running task can change. It could swap a folder on the way for a link, and so lead to the owner's
 * files. Here each folder is opened without following a link, and then used through its descriptor. Linux only.
 */
import { closeSync, constants, lstatSync, mkdirSync, openSync, readdirSync, renameSync, unlinkSync } from 'node:fs';
import { posix } from 'node:path';
import { assert } from '../../shared/assert.ts';
import { nameFromBytes } from '../../shared/domain/file-name-encoding.ts';
import { toFsPath } from './fs-path.ts';
import { locate } from './own-layout.ts';

const folderFlags = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;

/** The entries of the folder `path` below `root`; none if that is no folder. */
export function entriesOfSharedFolder(root: string, path: string): { name: string; isFolder: boolean }[] {
  try {
    const entries = inFolder(root, path, false, (folder) =>
      readdirSync(folder, { encoding: 'buffer', withFileTypes: true }),
    );
    return entries.map((entry) => ({ name: nameFromBytes(entry.name), isFolder: entry.isDirectory() }));
  } catch {
    return [];
  }
}

/** Moves one of Skein's entries to `path` below `root`, unless something is there. Creates the folders on the way. */
export function moveIntoSharedFolder(from: string, root: string, path: string): void {
  assert(locate(from) !== null && locate(root) !== null, 'both are in folders of Skein');
  inFolder(root, posix.dirname(path), true, (folder) => {
    const to = toFsPath(`${folder}/${posix.basename(path)}`);
    if (lstatSync(to, { throwIfNoEntry: false }) === undefined) renameSync(toFsPath(from), to);
  });
}

/** Deletes the file or link at `path` below `root`, which is one of Skein's folders. */
export function removeFromSharedFolder(root: string, path: string): void {
  assert(locate(root) !== null, 'it is in a folder of Skein');
  inFolder(root, posix.dirname(path), false, (folder) => unlinkSync(toFsPath(`${folder}/${posix.basename(path)}`)));
}

function inFolder<Value>(root: string, path: string, creates: boolean, use: (folder: string) => Value): Value {
  let descriptor = openSync(root, folderFlags);
  try {
    for (const name of path.split('/').filter((each) => each !== '' && each !== '.')) {
      assert(name !== '..', 'the path stays below the root');
      const next = toFsPath(`/proc/self/fd/${descriptor}/${name}`);
      if (creates && lstatSync(next, { throwIfNoEntry: false }) === undefined) mkdirSync(next, 0o700);
      const opened = openSync(next, folderFlags);
      closeSync(descriptor);
      descriptor = opened;
    }
    return use(`/proc/self/fd/${descriptor}`);
  } finally {
    closeSync(descriptor);
  }
}
