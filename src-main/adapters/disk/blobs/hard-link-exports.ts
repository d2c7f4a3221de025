import { constants } from 'node:fs';
import { copyFile, link, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { mayPassOnAccessList } from '../../../os/extended-attributes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { listIncoming } from './blob-listing.ts';
import { removeFile, removeFileSync, renameFile, renameFileSync } from '../../../os/single-files.ts';

const pendingSuffix = '.leaving';
const setGroupBit = 0o2000;

interface ExportPaths {
  /** The folder that holds exported blobs until their new location has been recorded. */
  readonly waiting: string;
  readonly digestsEnding: string;
  readonly of: (hash: ContentHash) => string;
}

/**
 * Moves large blobs from the store to the user's files by hard link instead of copying. Until an export is committed,
 * the store keeps its own link to the same bytes.
 */
export class HardLinkExports {
  readonly #paths: ExportPaths;
  readonly #pending = new Set<ContentHash>();

  constructor(paths: ExportPaths) {
    this.#paths = paths;
  }

  /** The path of a blob whose export is pending; null for any other blob. */
  pathOf(hash: ContentHash): string | null {
    return this.#pending.has(hash) ? this.#pendingPath(hash) : null;
  }

  /**
   * Hard-links the stored blob to `to` and removes it from the store. Returns false, with nothing changed, if linking
   * is not possible, if a new file there would get a group or access rules from its folder, or if `canRemove` refuses at
   * the last moment.
   */
  async begin(hash: ContentHash, to: string, canRemove: () => boolean): Promise<boolean> {
    const stored = this.#paths.of(hash);
    const waiting = this.#pendingPath(hash);
    if (this.#pending.has(hash) || (await passesOnRules(dirname(to)))) return false;
    const linked = await link(stored, toFsPath(to)).then(
      () => true,
      () => false,
    );
    if (!linked) return false;
    if (canRemove() && this.#moveToPending(stored, waiting)) {
      this.#pending.add(hash);
      return true;
    }
    await removeFile(toFsPath(to));
    return false;
  }

  /** Returns false, with nothing changed, if the blob cannot be renamed. */
  #moveToPending(stored: string, waiting: string): boolean {
    const { digestsEnding } = this.#paths;
    try {
      renameFileSync(stored, waiting);
    } catch {
      return false;
    }
    try {
      renameFileSync(stored + digestsEnding, waiting + digestsEnding);
    } catch {
      // Blobs from earlier versions have no digest file. One that is left behind is still valid if the blob is stored
      // again.
    }
    return true;
  }

  /** Drops the store's link, once the exported file's location has been recorded. */
  commit(hash: ContentHash): void {
    if (!this.#pending.delete(hash)) return;
    removeFileSync(this.#pendingPath(hash));
    removeFileSync(this.#pendingPath(hash) + this.#paths.digestsEnding);
  }

  /**
   * Returns to the store the blobs whose export was pending when the node stopped. Each is copied, because the user's
   * file may change.
   */
  async rollBackPending(): Promise<void> {
    const { waiting, digestsEnding, of } = this.#paths;
    for (const name of await listIncoming(waiting)) {
      if (!name.endsWith(pendingSuffix)) continue;
      const path = join(waiting, name);
      const stored = of(contentHash(name.slice(0, -pendingSuffix.length)));
      const own = `${path}.own`;
      // Without space for a copy the blob stays hard-linked; its hashes reveal any later change.
      await copyFile(path, own, constants.COPYFILE_FICLONE)
        .then(() => renameFile(own, path))
        .catch(() => removeFile(own));
      // The digest file may never have been moved.
      await renameFile(path + digestsEnding, stored + digestsEnding).catch(() => undefined);
      await renameFile(path, stored);
    }
  }

  #pendingPath(hash: ContentHash): string {
    return join(this.#paths.waiting, `${hash}${pendingSuffix}`);
  }
}

const passesOnRules = async (folder: string): Promise<boolean> =>
  mayPassOnAccessList(folder) || ((await stat(toFsPath(folder))).mode & setGroupBit) !== 0;
