import { stat } from 'node:fs/promises';
import { hasRawBytes } from '../../../../shared/domain/file-name-encoding.ts';
import type { FlushFileSystem } from '../../../ports/file-system-flush.ts';

/** With fewer files, flushing them one by one is just as fast. */
const filesMin = 50;
/** How long to wait after a failed flush before trying again. */
const backoffMs = 5_000;

/** Flushes many files with one sync of the whole file system, and backs off when that fails. */
export class BulkFlush {
  readonly #flush: FlushFileSystem | null;
  #backoffUntil = 0;
  /** By device, the flush that has not started yet. Everyone who arrives before it starts can share it. */
  readonly #next = new Map<number, Promise<boolean>>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(flush: FlushFileSystem | null) {
    this.#flush = flush;
  }

  /** A folder name that is not valid UTF-8 cannot be passed as a command argument. */
  isWorthTrying(folder: string, fileCount: number): boolean {
    return fileCount >= filesMin && this.#flush !== null && Date.now() >= this.#backoffUntil && !hasRawBytes(folder);
  }

  /** Returns false if the caller must flush each file separately. */
  async tryFlush(folder: string): Promise<boolean> {
    const { dev } = await stat(folder);
    const shared =
      this.#next.get(dev) ??
      this.#last.then(() => {
        this.#next.delete(dev);
        return this.#flush?.(folder) ?? false;
      });
    this.#next.set(dev, shared);
    this.#last = shared.catch(() => undefined);
    const isDone = await shared;
    if (!isDone) this.#backoffUntil = Date.now() + backoffMs;
    return isDone;
  }
}
