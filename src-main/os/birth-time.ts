import { stat } from 'node:fs/promises';

/**
 * Whether Node reports a file's last change as its creation time, as it does on Linux without `statx` (before 4.11, and in some
 * containers). /proc has no creation times, so it then gets one too.
 */
export async function isBirthTimeFaked(): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  const found = await stat('/proc', { bigint: true }).catch(() => null);
  return found !== null && found.birthtimeNs === found.ctimeNs;
}
