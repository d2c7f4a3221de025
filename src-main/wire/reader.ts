import { BinaryReader } from '@bufbuild/protobuf/wire';

/** Aborts decoding. It never leaves this module: `decode` turns it into a `Failure`. */
export class Malformed extends Error {
  override readonly name = 'Malformed';
  readonly code: 'malformed' | 'limit-reached' | 'unsupported-version';

  constructor(code: 'malformed' | 'limit-reached' | 'unsupported-version', message: string) {
    super(message);
    this.code = code;
  }
}

/** Above this length the platform's decoder is faster. */
const asciiBytesMax = 96;

/** Decodes the bytes as ASCII; null if any byte is not ASCII. */
function asciiAt(bytes: Uint8Array, start: number, length: number): string | null {
  const codes = new Array<number>(length);
  for (let at = 0; at < length; at++) {
    const byte = bytes[start + at] ?? 0xff;
    if (byte > 0x7f) return null;
    codes[at] = byte;
  }
  return String.fromCharCode.apply(null, codes);
}

const bitsPerGroup = 7;
const safeHighGroups = 7;

/** Extends the library's reader to read integers up to 2^53 - 1 without going through BigInt. */
export class WireReader extends BinaryReader {
  readonly #bytes: Uint8Array;
  /** Whether decoded lists cache their bytes for re-encoding. Such a list keeps the whole input buffer alive. */
  readonly cachesListBytes: boolean;

  constructor(bytes: Uint8Array, cachesListBytes = false) {
    super(bytes);
    this.#bytes = bytes;
    this.cachesListBytes = cachesListBytes;
  }

  /** Reads a varint. Refuses values above 2^53 - 1, and padded encodings so that each value has one encoding. */
  uint53(): number {
    let value = 0;
    let scale = 1;
    for (let group = 0; group <= safeHighGroups; group++) {
      const byte = this.#bytes[this.pos++];
      if (byte === undefined) throw new Malformed('malformed', 'a number is cut short');
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (byte === 0 && group > 0) throw new Malformed('malformed', 'a number is padded');
        if (value > Number.MAX_SAFE_INTEGER) break;
        return value;
      }
      scale *= 1 << bitsPerGroup;
    }
    throw new Malformed('limit-reached', 'a number is above 2^53 - 1');
  }

  /** Reads a length prefix and checks it against the remaining input before anything is consumed or allocated. */
  lengthUpTo(max: number, what: string): number {
    const length = this.uint53();
    if (length > max) throw new Malformed('limit-reached', `${what} has ${length} bytes, more than ${max}`);
    if (length > this.len - this.pos) throw new Malformed('malformed', `${what} is cut short`);
    return length;
  }

  /**
   * Reads a length-prefixed string in strict UTF-8. Identifiers and most other strings are ASCII, which needs no
   * decoder.
   */
  text(bytesMax: number): string {
    const start = this.pos;
    const length = this.lengthUpTo(bytesMax, 'a text');
    const ascii = length <= asciiBytesMax ? asciiAt(this.#bytes, this.pos, length) : null;
    if (ascii === null) {
      this.pos = start;
      return this.string(true);
    }
    this.pos += length;
    return ascii;
  }

  /** A copy-free view of bytes that were read. */
  between(start: number, past: number): Uint8Array {
    return this.#bytes.subarray(start, past);
  }

  /** A copy-free view of the next `length` bytes. */
  take(length: number): Uint8Array {
    const start = this.pos;
    this.pos += length;
    return this.#bytes.subarray(start, this.pos);
  }
}
