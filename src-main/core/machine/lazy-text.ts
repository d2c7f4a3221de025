/** A string, or something of known length that can produce one. */
export interface TextPart {
  readonly length: number;
  toString(): string;
}

/** A long text that is never in memory as a whole: its parts are produced when they are read. */
export class LazyText {
  readonly length: number;
  readonly #parts: readonly TextPart[];

  constructor(parts: readonly TextPart[]) {
    this.#parts = parts;
    this.length = parts.reduce((sum, { length }) => sum + length, 0);
  }

  slice(from: number, to: number): string {
    let text = '';
    let start = 0;
    for (const part of this.#parts) {
      if (start < to && start + part.length > from)
        text += part.toString().slice(Math.max(0, from - start), to - start);
      start += part.length;
    }
    return text;
  }

  toString(): string {
    return this.#parts.join('');
  }
}
