import { isUtf8 } from 'node:buffer';

/** Whether the bytes contain control characters other than bell, backspace, white space and escape. */
const isBinary = (bytes: Buffer): boolean =>
  bytes.some((byte) => byte < 0x07 || (byte > 0x0d && byte < 0x20 && byte !== 0x1b));

/** Most output is UTF-8, and loading the tables of the code pages takes 10 ms. */
const loadCodePages = () => import('./code-page.ts');

/** Converts a stream of output to UTF-8. Once a chunk looks binary, it and all later chunks pass through unchanged. */
export class OutputTranscoder {
  #codePage: number | undefined;
  #isBinary = false;
  #rest: Buffer = Buffer.alloc(0);

  /** The first `codePage` that is given applies to that chunk and all later ones. */
  async next(part: Uint8Array, codePage: number | undefined): Promise<Uint8Array> {
    this.#codePage ??= codePage;
    if (this.#codePage === undefined) return part;
    const bytes = Buffer.concat([this.#rest, part]);
    this.#rest = Buffer.alloc(0);
    this.#isBinary ||= isBinary(bytes);
    if (this.#isBinary || isUtf8(bytes)) return bytes;
    const { completeCharactersLength, decodeOutput } = await loadCodePages();
    const whole = completeCharactersLength(bytes, this.#codePage);
    this.#rest = bytes.subarray(whole);
    return Buffer.from(decodeOutput(bytes.subarray(0, whole), this.#codePage));
  }

  async end(): Promise<Uint8Array> {
    if (this.#rest.length === 0) return this.#rest;
    const { decodeOutput } = await loadCodePages();
    return Buffer.from(decodeOutput(this.#rest, this.#codePage));
  }
}
