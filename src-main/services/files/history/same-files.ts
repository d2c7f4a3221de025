import { basename, dirname } from 'node:path';
import { hasSameSizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { readdir } from '../paths/read-only-fs.ts';

/**
 * For each pair of spellings of a path, whether both lead to the same file, as they do on a disk that ignores letter case. Any system may
 * have such a disk. Some of these disks give each spelling its own inode number, so the folder's listing decides instead.
 */
export async function areSameFiles(
  files: UserFiles,
  pairs: readonly (readonly [string, string])[],
): Promise<boolean[]> {
  const lists = new Map<string, ReadonlySet<string>>();
  const isListed = async (path: string): Promise<boolean> => {
    const folder = dirname(path);
    const list = lists.get(folder) ?? new Set(await readdir(toFsPath(folder)).catch(() => []));
    lists.set(folder, list);
    return list.has(basename(path));
  };
  const areBothListed = async (one: string, other: string): Promise<boolean> => {
    if (dirname(one) !== dirname(other)) return areBothListed(dirname(one), dirname(other));
    return (await isListed(one)) && (await isListed(other));
  };

  const stats = await files.inspect(pairs.flat());
  const answers: boolean[] = [];
  for (const [index, paths] of pairs.entries()) {
    const one = stats[2 * index];
    const other = stats[2 * index + 1];
    const lookAlike = Boolean(one && other && hasSameSizeAndTime(one, other));
    answers.push(lookAlike && !(await areBothListed(...paths)));
  }
  return answers;
}
