/**
 * The framing of every stream protocol: a payload follows its length, which is a 32-bit big-endian integer. `Deframer` is
 * for a stream that pushes its bytes, and `readFrame` for one that is read on demand.
 */

export const lengthBytes = 4;

export function lengthPrefix(length: number): Buffer {
  const prefix = Buffer.allocUnsafe(lengthBytes);
  prefix.writeUInt32BE(length);
  return prefix;
}

/** Joins a payload and its length. A protocol may put `fields` of a fixed size before them. */
export const frame = (payload: Uint8Array, fields?: Uint8Array): Buffer =>
  Buffer.concat([...(fields === undefined ? [] : [fields]), lengthPrefix(payload.length), payload]);

export interface ByteSource {
  /** Fills `into` completely with the next bytes, or rejects. */
  read(into: Uint8Array): Promise<void>;
}

/** Fills `header`, which ends with a payload's length, and returns that length. */
export async function readLength(source: ByteSource, header: Buffer): Promise<number> {
  await source.read(header);
  return header.readUInt32BE(header.length - lengthBytes);
}

interface ReadOptions {
  /** Receives the fields that precede the length, and the length. */
  readonly header?: Buffer;
  /** Provides a buffer of exactly this length for the payload. */
  readonly allocate?: (length: number) => Buffer;
}

/** Reads the next payload. Returns null if it is longer than `bytesMax`, after which the stream cannot be used. */
export async function readFrame(
  source: ByteSource,
  bytesMax: number,
  { header = Buffer.allocUnsafe(lengthBytes), allocate = (length) => Buffer.allocUnsafe(length) }: ReadOptions = {},
): Promise<Buffer | null> {
  const length = await readLength(source, header);
  if (length > bytesMax) return null;
  const payload = allocate(length);
  if (length > 0) await source.read(payload);
  return payload;
}

/** The lengths that a payload may have. */
interface PayloadLimits {
  readonly bytesMin: number;
  readonly bytesMax: number;
}

/** Splits a byte stream into payloads, which may share memory with its chunks. */
export class Deframer {
  readonly #limits: PayloadLimits;
  readonly #onFrame: (payload: Buffer) => void;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #needed = lengthBytes;

  constructor(limits: PayloadLimits, onFrame: (payload: Buffer) => void) {
    this.#limits = limits;
    this.#onFrame = onFrame;
  }

  /** Returns false if a length is outside the limits, after which the stream cannot be used. */
  push(chunk: Uint8Array): boolean {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    // Concatenate only once a whole frame has arrived, which keeps the cost of a large frame linear.
    if (this.#bytes < this.#needed) return true;
    const bytes =
      this.#chunks.length === 1
        ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length)
        : Buffer.concat(this.#chunks, this.#bytes);
    let at = 0;
    this.#needed = lengthBytes;
    while (bytes.length - at >= lengthBytes) {
      const length = bytes.readUInt32BE(at);
      if (length < this.#limits.bytesMin || length > this.#limits.bytesMax) return false;
      const end = at + lengthBytes + length;
      if (end > bytes.length) {
        this.#needed = lengthBytes + length;
        break;
      }
      this.#onFrame(bytes.subarray(at + lengthBytes, end));
      at = end;
    }
    this.#chunks = at === bytes.length ? [] : [bytes.subarray(at)];
    this.#bytes = bytes.length - at;
    return true;
  }
}
