import type { Stats } from 'node:fs';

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
  // The task received the file with the old bits, so any difference is the process's own chmod.
  if (wasInput) return made & (~umask | old);
  // Overwriting a file keeps its permissions, but a result that the process made private stays private.
  const executable = made & 0o111 & (old >> 2);
  return ((old & 0o666) | executable) & ((made & 0o077) === 0 ? 0o700 : 0o777);
}
