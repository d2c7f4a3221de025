import { basename, dirname } from 'node:path';
import { hasSameSizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { readdir } from '../paths/read-only-fs.ts';

/**
 * Whether two spellings of a path lead to one entry, as on a disk that ignores letter case. Any system may have such a disk. Some give
 * each spelling its own inode number, so the folder's list decides.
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
    answers.push(Boolean(one && other && hasSameSizeAndTime(one, other)) && !(await areBothListed(...paths)));
  }
  return answers;
}
