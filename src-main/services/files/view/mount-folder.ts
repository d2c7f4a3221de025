import { lstat, mkdir, readdir } from 'node:fs/promises';
import { createHash } from 'node:crypto';
import { basename, dirname, join } from 'node:path';
import { toFailure } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { listMounts } from '../../../os/mount-points.ts';
import { removeIfEmpty } from '../../../os/own-folders.ts';
import type { ViewFlaw } from '../../../ports/file-view.ts';

const pointName = /^[0-9a-f]{8}$/;

const shortHash = (text: string, digits: number): string =>
  createHash('sha256').update(text).digest('hex').slice(0, digits);

/**
 * The folder with a node's mount points. It lies outside Skein's home, which backups and the node itself walk. It does not depend on
 * `TMPDIR` or `XDG_RUNTIME_DIR`, so a node finds the mounts of a crashed one however the two were started.
 */
export class MountFolder {
  readonly path: string;
  readonly #user = process.geteuid?.() ?? 0;

  /** `home` is a real path. */
  constructor(home: string, parent = '/tmp') {
    this.path = join(parent, `skein-views-${this.#user}-${shortHash(home, 12)}`);
  }

  pointFor(key: string): string {
    return join(this.path, shortHash(key, 8));
  }

  /** Creates the folder, also after a cleaner of `/tmp` has deleted it. Another user may have taken its name. */
  async prepare(): Promise<ViewFlaw | null> {
    try {
      await mkdir(this.path, { recursive: true, mode: 0o700 });
      if (await this.#isPrivate()) return null;
      const { path } = this;
      return { reason: msg('fuse.folderNotOwn', { path }), remedy: msg('fuse.deleteFolder', { path }), isAbsent: true };
    } catch (error) {
      return { reason: msg('fuse.mountRefused', { detail: toFailure(error).message }), isAbsent: false };
    }
  }

  /** From the kernel's table, since a `stat` of a mount could wait for ever. */
  mounted(): string[] {
    const inside = (listMounts() ?? []).filter(({ path }) => basename(dirname(path)) === basename(this.path));
    const names = new Set(inside.map(({ path }) => basename(path)).filter((name) => pointName.test(name)));
    return [...names].map((name) => join(this.path, name));
  }

  async removeIfUnused(): Promise<void> {
    if (!(await this.#isPrivate().catch(() => false))) return;
    const names = await readdir(this.path).catch(() => []);
    for (const name of names.filter((each) => pointName.test(each))) await removeIfEmpty(join(this.path, name));
    await removeIfEmpty(this.path);
  }

  async #isPrivate(): Promise<boolean> {
    const stats = await lstat(this.path);
    return stats.isDirectory() && stats.uid === this.#user && (stats.mode & 0o077) === 0;
  }
}
