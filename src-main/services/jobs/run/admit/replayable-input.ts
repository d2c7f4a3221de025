/** More than a pipe takes from the node while no process reads it. */
const keptBytesMax = 1_024 * 1_024;

/** A stream that can be read from its start again, as long as the last reader has taken little of it. */
export class ReplayableInput {
  readonly #source: AsyncIterator<Uint8Array>;
  /** Includes a pull that is still pending, whose chunk must not go only to an earlier reader. */
  #pulls: Promise<IteratorResult<Uint8Array>>[] | null = [];

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  get isReplayable(): boolean {
    return this.#pulls !== null;
  }

  async *read(): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    for (let at = 0; ; at++) {
      if (bytes > keptBytesMax) this.#pulls = null;
      const pulled = await (this.#pulls === null ? this.#source.next() : (this.#pulls[at] ??= this.#source.next()));
      if (pulled.done === true) return;
      bytes += pulled.value.length;
      yield pulled.value;
    }
  }

  /** Does not wait for the source, which ends only after a pending pull. Its failure no longer concerns any reader. */
  close(): void {
    this.#source.return?.().catch(() => undefined);
  }
}
