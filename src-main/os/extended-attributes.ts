/** The tags and the access control list of a file. Best effort, and only on Linux: Node has no calls for them. */
import type { Stats } from 'node:fs';
import { chmod, lchown } from 'node:fs/promises';
import { toFsPath } from './fs-path.ts';
import { loadLibc, type Libc } from './libc.ts';

type Attributes = ReadonlyMap<string, Buffer>;

/** The kernel's limit for a value and for the list of names. */
const bytesMax = 64 * 1_024;
const accessList = 'system.posix_acl_access';
let libc: Libc | null | undefined;

/** Returns -1 on failure. The promise's callback keeps the buffers alive. */
function call(name: keyof Libc, path: string, ...rest: readonly unknown[]): Promise<number> {
  if (libc === undefined) libc = loadLibc();
  const values = [Buffer.concat([Buffer.from(toFsPath(path)), Buffer.of(0)]), ...rest];
  return new Promise((resolve) => {
    if (!libc) return resolve(-1);
    libc[name].async(...values, (error: unknown, result: number) => {
      values.length = 0;
      resolve(error ? -1 : result);
    });
  });
}

const toCName = (name: string): Buffer => Buffer.from(`${name}\0`, 'latin1');

/** Leaves out attributes such as capabilities, which must not pass to new content. */
export async function readAttributes(path: string): Promise<Attributes> {
  const buffer = Buffer.allocUnsafe(bytesMax);
  const names = buffer.toString('latin1', 0, Math.max(0, await call('llistxattr', path, buffer, bytesMax))).split('\0');
  const attributes = new Map<string, Buffer>();
  // The access list comes last, because it may take away the permission to write the others.
  for (const name of [
    ...names.filter((each) => each.startsWith('user.')),
    ...names.filter((each) => each === accessList),
  ]) {
    const bytes = await call('lgetxattr', path, toCName(name), buffer, bytesMax);
    if (bytes >= 0) attributes.set(name, Buffer.from(buffer.subarray(0, bytes)));
  }
  return attributes;
}

/** Sets the attributes of a file whose permission bits are `mode`, and stay so. */
export async function writeAttributes(path: string, attributes: Attributes, mode: number): Promise<void> {
  if (attributes.size === 0) return;
  await chmod(toFsPath(path), mode | 0o200);
  for (const [name, value] of attributes) await call('lsetxattr', path, toCName(name), value, value.length, 0);
  await chmod(toFsPath(path), mode);
}

/** Gives a file the owner and group of the one that it replaced. Only root may change the owner; others keep at least the group. */
export async function keepOwnership(path: string, { uid, gid }: Stats): Promise<void> {
  await lchown(toFsPath(path), uid, gid)
    .catch(() => lchown(toFsPath(path), -1, gid))
    .catch(() => undefined);
}
