/**
 * An append-only log is rewritten once it has doubled, so that all rewrites together cost no more than the appends did.
 * The slack keeps a small log from being rewritten all the time.
 */
export const needsCompaction = (size: number, compactedSize: number, slack: number): boolean =>
  size > 2 * compactedSize + slack;

/** A log whose live entries are also in memory. Its sizes may be in any one unit, such as bytes or entries. */
interface CompactedLog {
  readonly slack: number;
  /** The size that the log would have after a rewrite. */
  liveSize(): number;
  /** Replaces the log with its live entries. */
  rewrite(): Promise<void>;
}

/** Counts what a log holds, and decides for each write whether to append or to rewrite. Calls must not overlap. */
export class Compactor {
  readonly #log: CompactedLog;
  #size = 0;

  constructor(log: CompactedLog) {
    this.#log = log;
  }

  get size(): number {
    return this.#size;
  }

  /** Counts entries that were read from the log. */
  count(size: number): void {
    this.#size += size;
  }

  /** Stores new entries, which must be in memory already: by `append`, or else by a rewrite. */
  async write(size: number, append: () => Promise<unknown>): Promise<void> {
    this.#size += size;
    await (needsCompaction(this.#size, this.#log.liveSize(), this.#log.slack) ? this.compact() : append());
  }

  async compact(): Promise<void> {
    try {
      await this.#log.rewrite();
    } finally {
      // After a failure, as on a full disk, the next attempt also waits until the log has doubled.
      this.#size = this.#log.liveSize();
    }
  }
}
