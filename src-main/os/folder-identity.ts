import { statSync } from 'node:fs';

/**
 * Identifies a folder among all that exist on this machine, which its path does not: a container may have another
 * folder at the same path. A copy has a new identity, whereas a link to the folder or a rename keeps it.
 */
export function folderIdentity(path: string): string {
  const { dev, ino } = statSync(path, { bigint: true });
  return `${dev.toString(16)}-${ino.toString(16)}`;
}
