/** A process may make its own files and folders unreadable, or create them as another user, for example in a container. */
import { constants } from 'node:fs';
import { access, chmod, lstat } from 'node:fs/promises';
import { toFsPath } from '../../../os/fs-path.ts';
import { isOwnPath } from '../../../os/own-folders.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';
import { pathWithin } from '../paths/path-matching.ts';
import type { ScanOptions, TreeIndex, TreeScan } from '../workspaces/tree-index.ts';

/** Changes the mode only inside Skein's own folders. A task may have linked to a user's file. */
const makeReadable = async (path: string, mode: number): Promise<boolean> =>
  isOwnPath(path) && (await succeeds(chmod(toFsPath(path), mode)));

/** Scans a task's folder at `root`. Folders that deny access are opened, or else left out and listed as `unreadable`. */
export async function scanTaskFolder(
  root: string,
  index: TreeIndex,
  { ignore, override }: ScanOptions,
): Promise<TreeScan & { readonly unreadable: readonly string[] }> {
  const originalModes = new Map<string, number>();
  const unreadable = new Set<string>();
  const options = {
    ignore,
    entriesMax: Infinity,
    override: (path: string) => (unreadable.has(path) ? false : override?.(path)),
  };
  for (;;) {
    try {
      const scan = await index.scan(options);
      return { ...scan, found: withModes(scan.found, originalModes), unreadable: [...unreadable] };
    } catch (error) {
      const { code, path: absolute = root } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
      const path = pathWithin(root, absolute);
      if ((code !== 'EACCES' && code !== 'EPERM') || path === null || unreadable.has(path)) throw error;
      const mode = (await lstat(toFsPath(absolute))).mode & 0o777;
      if (!originalModes.has(path) && (await makeReadable(absolute, 0o700))) originalModes.set(path, mode);
      else unreadable.add(path);
    }
  }
}

function withModes(found: TreeScan['found'], modes: ReadonlyMap<string, number>): TreeScan['found'] {
  if (modes.size === 0) return found;
  return new Map([...found].map(([path, stat]) => [path, { ...stat, mode: modes.get(path) ?? stat.mode }]));
}

/** Whether the entry can be stored, if need be after a change of its mode. */
export async function ensureReadable(entry: SelectedEntry): Promise<boolean> {
  if (entry.type !== 'file' || (entry.mode & 0o444) === 0o444) return true;
  return (await succeeds(access(toFsPath(entry.absolute), constants.R_OK))) || makeReadable(entry.absolute, 0o600);
}
