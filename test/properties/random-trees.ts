import { createHash } from 'node:crypto';
import { chmod, lstat, mkdir, readdir, readFile, readlink, symlink, utimes, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import fc from '../seeded-check.ts';
import { nameFromBytes } from '../../shared/domain/file-name-encoding.ts';
import { pieceBytes } from '../../src-main/core/machine/limits.ts';
import { toFsPath } from '../../src-main/os/fs-path.ts';

/** A file, folder or link in one of the folders before it. */
interface RandomNode {
  readonly kind: 'file' | 'folder' | 'link';
  readonly within: number;
  readonly name: string;
  readonly mode: number;
  readonly modifiedMs: number;
  readonly bytes: number;
  readonly target: number;
}

const plainName = fc.string({ minLength: 1, maxLength: 12 });
/** Only some systems allow any bytes. */
const rawName = fc.uint8Array({ minLength: 1, maxLength: 12 }).map(nameFromBytes);
const name = (process.platform === 'linux' ? fc.oneof(plainName, rawName) : fc.stringMatching(/^[a-z]{1,8}$/)).filter(
  (text) => !/[/\0]/.test(text) && text !== '.' && text !== '..',
);

const node: fc.Arbitrary<RandomNode> = fc.record({
  kind: fc.constantFrom('file', 'file', 'folder', 'link'),
  within: fc.nat(),
  name,
  mode: fc.nat(0o777).map((mode) => mode | 0o400),
  modifiedMs: fc.nat(2_000_000_000_000),
  bytes: fc.oneof({ weight: 80, arbitrary: fc.nat(3_000) }, { weight: 1, arbitrary: fc.constant(pieceBytes + 1) }),
  target: fc.nat(),
});

export const randomTree = fc.array(node, { minLength: 1, maxLength: 25, size: 'max' });

/** Makes the tree below a folder that is there. */
export async function growTree(root: string, nodes: readonly RandomNode[]): Promise<void> {
  const folders = [''];
  const paths = [''];
  const made: { readonly path: string; readonly mode: number; readonly modifiedMs: number }[] = [];
  for (const { kind, within, mode, modifiedMs, bytes, target, ...entry } of nodes) {
    const path = posix.join(folders[within % folders.length] ?? '', entry.name);
    if (paths.includes(path)) continue;
    const place = toFsPath(join(root, path));
    if (kind === 'link') {
      const to = paths[target % paths.length] ?? '';
      await symlink(toFsPath(posix.relative(posix.dirname(path), to) || '.'), place);
    } else if (kind === 'file') {
      await writeFile(place, Buffer.alloc(bytes, `${path}${bytes}`));
      made.push({ path, mode, modifiedMs });
    } else {
      await mkdir(place);
      folders.push(path);
      made.push({ path, mode: mode | 0o500, modifiedMs });
    }
    paths.push(path);
  }
  for (const { path, mode, modifiedMs } of made.toReversed()) {
    const place = toFsPath(join(root, path));
    await utimes(place, modifiedMs / 1_000, modifiedMs / 1_000);
    await chmod(place, mode);
  }
}

/** Everything of a tree that is to arrive, a line for each entry. */
export async function describeTree(root: string, umask = 0, path = ''): Promise<readonly string[]> {
  const lines: string[] = [];
  const names = await readdir(toFsPath(join(root, path)), { encoding: 'buffer' });
  for (const bytes of names.toSorted((left, right) => left.compare(right))) {
    const inner = posix.join(path, nameFromBytes(bytes));
    const place = toFsPath(join(root, inner));
    const found = await lstat(place);
    const shown = `${JSON.stringify(inner)} ${(found.mode & 0o777 & ~umask).toString(8)} ${Math.round(found.mtimeMs)}`;
    if (found.isSymbolicLink())
      lines.push(
        `${JSON.stringify(inner)} -> ${JSON.stringify(nameFromBytes(await readlink(place, { encoding: 'buffer' })))}`,
      );
    else if (found.isDirectory()) lines.push(`${shown}/`, ...(await describeTree(root, umask, inner)));
    else
      lines.push(
        `${shown} ${createHash('sha256')
          .update(await readFile(place))
          .digest('hex')
          .slice(0, 12)}`,
      );
  }
  return lines;
}
