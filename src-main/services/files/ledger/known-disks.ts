import { dirname } from 'node:path';
import { existingPartOf, hasEntries, statIfPresent } from '../paths/existence.ts';
import { isMountPoint, mountPointOf } from '../paths/mount-points.ts';
import type { LedgerTables } from './ledger-tables.ts';
import { keys } from './table-entries.ts';

/**
 * The part of the ledger that remembers the mount points which jobs have used. Without its disk, a mount point looks like an ordinary
 * folder, and results would be written to the wrong disk. Methods throw on disk errors.
 */
export class KnownDisks {
  readonly #tables: LedgerTables;

  constructor(tables: LedgerTables) {
    this.#tables = tables;
  }

  /** Records the disk that a folder is on. Forgets an unmounted disk if the folder now exists without it. */
  async record(folder: string): Promise<void> {
    const former = await this.#unmountedAbove(folder);
    if (former !== undefined && (await hasMoved(folder, former))) await this.#tables.drop({ kind: 'disk', of: former });
    const mount = await mountPointOf(folder);
    if (mount === undefined) return;
    const id = { kind: 'disk', of: mount } as const;
    if (await this.#tables.has(id)) return;
    await this.#tables.write(id, async () => new Map([[keys.folder, { folder: mount, mount }]]));
    await this.#tables.sync(id);
  }

  /** The mount point of the unplugged disk that a folder belongs on, if any. */
  async unpluggedMountOf(folder: string): Promise<string | undefined> {
    const unmounted = await this.#unmountedAbove(folder);
    if (unmounted !== undefined) return (await hasMoved(folder, unmounted)) ? undefined : unmounted;
    // For the results of older releases, only the folder's table names the disk.
    const mount = (await this.#tables.describeFolder(folder))?.mount;
    if (mount === undefined || (await isMountPoint(mount)) || (await hasEntries(mount))) return undefined;
    return mount;
  }

  /** The nearest recorded mount point at or above a folder, if nothing is mounted there now. */
  async #unmountedAbove(folder: string): Promise<string | undefined> {
    for (let path = folder; path !== dirname(path); path = dirname(path))
      if (await this.#tables.has({ kind: 'disk', of: path })) return (await isMountPoint(path)) ? undefined : path;
    return undefined;
  }
}

/** Whether the user has put the folder, or a part of its path, where the disk used to be. */
async function hasMoved(folder: string, mount: string): Promise<boolean> {
  if (folder === mount) return hasEntries(folder);
  const part = await existingPartOf(folder);
  return part.length > mount.length && (await statIfPresent(part)) !== null;
}
