import { failureError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';

const MiB = 1_024 * 1_024;
export const serverBytesMax = 1_024 * MiB;
/** About 300,000 files. */
export const viewBytesMax = 512 * MiB;

/** Estimates of what the server's records take on the heap, in bytes. */
export const costs = {
  node: 1_400,
  /** A name or a path in a map. */
  text: (text: string): number => 160 + 2 * text.length,
  range: 64,
  /** A name in the snapshot of an open folder. */
  listed: 8,
};

/** Counts the memory that a task or its source makes the server hold. File contents are on disk, and do not count. */
export class MemoryBudget {
  readonly #bytesMax: number;
  readonly #parent: MemoryBudget | undefined;
  #bytes = 0;

  constructor(bytesMax: number, parent?: MemoryBudget) {
    this.#bytesMax = bytesMax;
    this.#parent = parent;
  }

  /** Throws if this or the parent budget is exceeded. */
  take(bytes: number): void {
    this.#bytes += bytes;
    this.#parent?.take(bytes);
    if (bytes > 0 && this.#bytes > this.#bytesMax) throw failureError('limit-reached', msg('fuse.tooManyFiles'));
  }

  release(bytes = this.#bytes): void {
    this.#bytes -= bytes;
    this.#parent?.release(bytes);
  }
}
