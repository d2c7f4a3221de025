import type { Failure } from '../../shared/domain/failure.ts';

/**
 * The acceptor's write-ahead log. Records are read back in append order. After any failure it accepts nothing more, and
 * the node must stop acknowledging.
 */
export interface Journal {
  /**
   * Appends in order. With `sync`, `done` is called once these and all earlier records are on disk; without it, once
   * they are handed to the operating system. `done` is never called synchronously, and always in append order. A
   * failure is final.
   */
  append(records: readonly Uint8Array[], options: { readonly sync: boolean }, done: (failure?: Failure) => void): void;
  /**
   * Compacts the journal: recovery returns `head` first, then every record appended after this call. Atomic: a crash
   * leaves the old journal or the new one. `done` works as in `append`. `head` may be iterated later, in parts and more
   * than once, and must yield the same records each time.
   */
  replaceHead(head: Iterable<Uint8Array>, done: (failure?: Failure) => void): void;
  /** Bytes on disk. */
  readonly bytes: number;
  close(): Promise<void>;
}

/**
 * The result of opening a journal. A damaged record before the last synced marker is a failure, never a silent
 * truncation.
 */
export interface OpenedJournal {
  readonly journal: Journal;
  readonly records: readonly Uint8Array[];
  /** Bytes of a torn write at the end that were dropped. They were never acknowledged. */
  readonly tornBytes: number;
  /** No journal existed. A node that remembers having had one must not vote under its old incarnation. */
  readonly created: boolean;
}
