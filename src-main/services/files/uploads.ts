import { createWriteStream } from 'node:fs';
import { mkdir, readdir, stat, utimes } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { UploadPart } from '../../../shared/contract/uploads.ts';
import { FailureError, fail } from '../../../shared/domain/failure.ts';
import type { TakeUpload } from '../../api/services.ts';
import type { Clock } from '../../ports/clock.ts';
import { readFailure } from '../common/file-failure.ts';
import { removeTree } from '../common/remove-folder.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { isInnerPath } from './staged-entries.ts';

/** A page that was closed half-way leaves its files for so long. */
const unusedMs = 3_600_000;
const uploadsMax = 50;
const waitingBytesMax = 4 * 1_024 * 1_024;

/** Files whose bytes a page hands over, because it has no path to them. */
export class Uploads {
  readonly #root: string;
  readonly #clock: Clock;

  constructor(root: string, clock: Clock) {
    this.#root = root;
    this.#clock = clock;
  }

  folderOf(upload: string): string {
    return join(this.#root, upload);
  }

  /** Throws a FailureError. */
  async write({ upload, path, offset, modifiedMs }: UploadPart, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const isWhole = [offset, modifiedMs].every((value) => Number.isSafeInteger(value) && value >= 0);
    if (!/^[0-9a-f-]{36}$/.test(upload) || !isInnerPath(path) || !isWhole)
      throw new FailureError(fail('bad-input', `“${path.slice(0, 200)}” cannot be taken like this.`).failure);
    const folder = this.folderOf(upload);
    const file = join(folder, path);
    try {
      // A later part may have been on its way when all was given up.
      if (offset === 0) {
        await this.#makeRoom(upload);
        await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      }
      const flags = offset === 0 ? 'w' : 'r+';
      // What comes while a write is under way goes into the next one together.
      await pipeline(bytes, createWriteStream(file, { flags, start: offset, highWaterMark: waitingBytesMax }));
      await utimes(file, modifiedMs / 1_000, modifiedMs / 1_000);
      await utimes(folder, this.#clock.wall() / 1_000, this.#clock.wall() / 1_000);
    } catch (error) {
      if (error instanceof FailureError) throw error;
      throw new FailureError(readFailure(file, error), { cause: error });
    }
  }

  /** Names of what was given. Throws `not-found` where there is nothing. */
  async namesIn(upload: string): Promise<readonly string[]> {
    const names = await readdir(this.folderOf(upload)).catch(() => []);
    if (names.length > 0) return names;
    throw new FailureError(fail('not-found', 'No files came from the page.', 'Choose the files again.').failure);
  }

  remove(upload: string): Promise<void> {
    return removeTree(this.folderOf(upload));
  }

  /** Removes what nobody has touched for a while. Throws `limit-reached` when there is too much all the same. */
  async #makeRoom(upload: string): Promise<void> {
    const others = (await readdir(this.#root).catch(() => [])).filter((name) => name !== upload);
    let kept = 0;
    for (const name of others) {
      const found = await stat(join(this.#root, name)).catch(() => null);
      if (found !== null && this.#clock.wall() - found.mtimeMs > unusedMs) await this.remove(name);
      else kept += 1;
    }
    if (kept >= uploadsMax)
      throw new FailureError(fail('limit-reached', 'Too many windows are sending at once.', 'Wait a moment.').failure);
  }
}

export const createTakeUpload =
  (holder: PeerHolder<{ readonly uploads: Uploads }>): TakeUpload =>
  (part, bytes) =>
    requirePeer(holder).uploads.write(part, bytes);
