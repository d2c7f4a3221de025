/** Recognises a folder under another name. Renaming keeps its inode number and its creation time. */
import { dirname, join } from 'node:path';
import type { FolderIdentity } from '../../../formats/job-records.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { listEntries } from '../../../os/list-entries.ts';
import { readdir, stat } from './read-only-fs.ts';

/** Undefined if the folder cannot be read. */
export const identityOf = (folder: string): Promise<FolderIdentity | undefined> =>
  stat(toFsPath(folder)).then(
    ({ ino, birthtimeMs }) => ({ inode: ino, createdMs: birthtimeMs }),
    () => undefined,
  );

/** The path of the folder that was at `folder`, if it has been renamed within its parent and an empty one has taken its place. */
export async function findReplaced(folder: string, { inode, createdMs }: FolderIdentity): Promise<string | undefined> {
  const isOriginal = async (path: string): Promise<boolean> => {
    const found = await identityOf(path);
    return found?.inode === inode && found.createdMs === createdMs;
  };
  if (await isOriginal(folder)) return undefined;
  const entries = await readdir(toFsPath(folder)).catch(() => null);
  if (entries?.length !== 0) return undefined;
  const parent = dirname(folder);
  for (const entry of await listEntries(parent).catch(() => []))
    if (entry.isFolder && (await isOriginal(join(parent, entry.name)))) return join(parent, entry.name);
  return undefined;
}
