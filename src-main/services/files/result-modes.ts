import type { Stats } from 'node:fs';
import { lchown } from 'node:fs/promises';
import { systemPath } from '../../system-path.ts';

/** The permission bits of a result, as close as possible to what the same command would have left locally. */
export function resultMode(
  made: number,
  {
    umask,
    replaced,
    wasInput,
  }: { readonly umask: number; readonly replaced: Stats | null; readonly wasInput: boolean },
): number {
  if (replaced === null) return made & ~umask;
  const old = replaced.mode & 0o777;
  // The task got the file with these bits, so a difference is the program's own chmod.
  if (wasInput) return made & (~umask | old);
  // Writing over a file keeps its permissions, but a result that its program made private stays private.
  const executable = made & 0o111 & (old >> 2);
  return ((old & 0o666) | executable) & ((made & 0o077) === 0 ? 0o700 : 0o777);
}

/** Gives a file the owner and group of the one that it replaced. Only root may change the owner; others keep at least the group. */
export async function keepOwnership(path: string, { uid, gid }: Stats): Promise<void> {
  await lchown(systemPath(path), uid, gid)
    .catch(() => lchown(systemPath(path), -1, gid))
    .catch(() => undefined);
}
