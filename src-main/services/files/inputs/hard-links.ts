import type { FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { UserFiles } from '../../../ports/user-files.ts';

type Stat = Pick<FileStamp, 'device' | 'inode' | 'bytes' | 'modifiedMs'> & { readonly type: string };

/** Groups the paths that are names of one file. Each group has at least two. */
export async function findHardLinks(
  stats: Iterable<readonly [path: string, Stat]>,
  absoluteOf: (path: string) => string,
  userFiles: Pick<UserFiles, 'inspect'>,
): Promise<readonly (readonly string[])[]> {
  const files = Iterator.from(stats).filter(([, { type }]) => type === 'file');
  const candidates = Map.groupBy(files, ([, { inode }]) => inode)
    .values()
    .filter((sameInode) => sameInode.length > 1)
    .flatMap((sameInode) => Map.groupBy(sameInode, ([, stat]) => identityOf(stat)).values())
    .filter((sameFile) => sameFile.length > 1)
    .map((sameFile) => sameFile.map(([path]) => path))
    .toArray();
  if (candidates.length === 0) return [];

  // Equal inodes are no proof: some network shares have none, and Windows' are rounded to fit into a number.
  const paths = candidates.flat();
  const inspected = await userFiles.inspect(paths.map(absoluteOf));
  const linked = new Set(paths.filter((_, index) => (inspected[index]?.hardLinks ?? 1) > 1));
  return candidates.map((group) => group.filter((path) => linked.has(path))).filter((group) => group.length > 1);
}

const identityOf = ({ device, bytes, modifiedMs }: Stat): string => `${device} ${bytes} ${modifiedMs}`;
