import { hasRawBytes } from '../../../../shared/domain/file-name-encoding.ts';
import type { FlushFileSystem } from '../../../ports/file-system-flush.ts';

/** How long to wait after a failed flush before trying again. */
const backoffMs = 5_000;

/** Flushes many files with one sync of the whole file system, and backs off when that fails. */
export class BulkFlush {
  readonly #flush: FlushFileSystem | null;
  #backoffUntil = 0;

  constructor(flush: FlushFileSystem | null) {
    this.#flush = flush;
  }

  /** A folder name that is not valid UTF-8 cannot be passed as a command argument. */
  isWorthTrying(folder: string): boolean {
    return this.#flush !== null && Date.now() >= this.#backoffUntil && !hasRawBytes(folder);
  }

  /** Returns false if the caller must flush each file separately. */
  async tryFlush(folder: string): Promise<boolean> {
    const isDone = (await this.#flush?.(folder)) === true;
    if (!isDone) this.#backoffUntil = Date.now() + backoffMs;
    return isDone;
  }
}
