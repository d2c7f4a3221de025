import type { ByteSource } from './length-prefix.ts';

/** Reads exact amounts from a stream that arrives in chunks of any size. Calls must not overlap. */
export class ChunkReader implements ByteSource {
  readonly #nextChunk: () => Promise<IteratorResult<Uint8Array>>;
  readonly #endedEarly: () => Error;
  #buffered: Uint8Array = new Uint8Array(0);

  /** `endedEarly` creates the error for a stream that ends within a read. */
  constructor(nextChunk: () => Promise<IteratorResult<Uint8Array>>, endedEarly: () => Error) {
    this.#nextChunk = nextChunk;
    this.#endedEarly = endedEarly;
  }

  /** Waits for at least one unread byte. Returns false if the stream ends instead. */
  async hasMore(): Promise<boolean> {
    while (this.#buffered.length === 0) {
      const next = await this.#nextChunk();
      if (next.done === true) return false;
      this.#buffered = next.value;
    }
    return true;
  }

  /** Takes bytes that have arrived already, without copying them. */
  takeBuffered(bytesMax = Infinity): Uint8Array {
    const part = this.#buffered.subarray(0, bytesMax);
    this.#buffered = this.#buffered.subarray(part.length);
    return part;
  }

  /** Yields exactly `count` bytes as they arrive. */
  async *bytes(count: number): AsyncGenerator<Uint8Array> {
    for (let left = count; left > 0;) {
      const part = await this.#take(left);
      left -= part.length;
      yield part;
    }
  }

  async read(into: Uint8Array): Promise<void> {
    for (let at = 0; at < into.length;) {
      const part = await this.#take(into.length - at);
      into.set(part, at);
      at += part.length;
    }
  }

  async #take(bytesMax: number): Promise<Uint8Array> {
    if (this.#buffered.length === 0 && !(await this.hasMore())) throw this.#endedEarly();
    return this.takeBuffered(bytesMax);
  }
}
