import { randomBytes } from 'node:crypto';
import { open, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { ok, type Result } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { DiskSpace, SpaceReserve } from '../../ports/space-reserve.ts';
import { diskFailure } from './disk-failure.ts';
import { removeFile } from '../../os/single-files.ts';

/** Enough for hours of a busy log, a snapshot and a clean-up (docs/invariants.md S4). */
export const reserveBytesDefault = 64 * 1_024 * 1_024;

/** The largest fraction of the disk that the reserve may take. */
const shareOfDisk = 1 / 20;
const fileName = 'reserve';
const pieceBytes = 1_024 * 1_024;

/** Opens a folder's reserve of disk space, reusing the file from an earlier run. Fails with `disk-failed`. */
export async function openSpaceReserve(
  folder: string,
  wantedBytes = reserveBytesDefault,
): Promise<Result<SpaceReserve>> {
  const path = join(folder, fileName);
  const found = await readDiskSpace(folder);
  if (!found.ok) return found;
  const bytes = Math.min(wantedBytes, Math.floor(found.value.totalBytes * shareOfDisk));
  const present = await stat(path).then(
    ({ size }) => size,
    () => 0,
  );
  return ok(new FileReserve(folder, path, bytes, bytes > 0 && present >= bytes));
}

export async function readDiskSpace(folder: string): Promise<Result<DiskSpace>> {
  try {
    const { bavail, bsize, blocks } = await statfs(folder);
    return ok({ freeBytes: bavail * bsize, totalBytes: blocks * bsize });
  } catch (error) {
    return { ok: false, failure: diskFailure(error, msg('disk.checkingFreeSpace'), folder) };
  }
}

class FileReserve implements SpaceReserve {
  readonly folder: string;
  readonly bytes: number;
  readonly #path: string;
  #held: boolean;

  constructor(folder: string, path: string, bytes: number, held: boolean) {
    this.folder = folder;
    this.#path = path;
    this.bytes = bytes;
    this.#held = held;
  }

  get held(): boolean {
    return this.#held;
  }

  space(): Promise<Result<DiskSpace>> {
    return readDiskSpace(this.folder);
  }

  async release(): Promise<boolean> {
    const had = this.#held;
    this.#held = false;
    try {
      // Delete the file even if it is incomplete, since it still takes up space.
      await removeFile(this.#path);
      return had;
    } catch {
      // If the file cannot be deleted, no space was freed.
      return false;
    }
  }

  async build(): Promise<Result<null>> {
    if (this.bytes === 0) return ok(null);
    try {
      await this.#write();
      this.#held = true;
      return ok(null);
    } catch (error) {
      await this.release();
      return { ok: false, failure: diskFailure(error, msg('disk.reservingSpace'), this.#path) };
    }
  }

  /** Writes random bytes, because a sparse or compressed file would reserve nothing. */
  async #write(): Promise<void> {
    await using file = await open(this.#path, 'w', 0o600);
    const piece = randomBytes(Math.min(pieceBytes, this.bytes));
    for (let at = 0; at < this.bytes; at += pieceBytes) {
      await file.writeFile(piece.subarray(0, Math.min(pieceBytes, this.bytes - at)));
    }
    await file.datasync();
  }
}
