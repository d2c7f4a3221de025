import { fail, FailureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ByteStream } from '../../ports/streams.ts';

/** The most bytes in one stream write; larger writes would delay everything else on the connection. */
export const chunkBytesMax = 64 * 1_024;

/** The read timeout. It exceeds the longest legitimate wait for a response, such as a long poll for task output. */
const idleTimeoutMs = 60_000;

/** Writes one JSON document, prefixed with its length as a big-endian 32-bit integer. */
export async function writeMessage(stream: ByteStream, message: unknown): Promise<void> {
  const text = Buffer.from(JSON.stringify(message), 'utf8');
  const head = Buffer.alloc(4);
  head.writeUInt32BE(text.length);
  const frame = Buffer.concat([head, text]);
  for (let offset = 0; offset < frame.length; offset += chunkBytesMax) {
    await stream.write(frame.subarray(offset, offset + chunkBytesMax));
  }
}

/** Reads length-prefixed JSON documents and raw bytes from a stream. The peer is untrusted, so every length is bounded. */
export class StreamReader {
  readonly #stream: ByteStream;
  readonly #iterator: AsyncIterator<Uint8Array>;
  #buffered: Uint8Array = new Uint8Array(0);

  constructor(stream: ByteStream) {
    this.#stream = stream;
    this.#iterator = stream.chunks[Symbol.asyncIterator]();
  }

  /** Reads the next document; null at the end of the stream. Throws a `malformed` FailureError for invalid data. */
  async message(bytesMax: number): Promise<unknown> {
    const head = await this.#take(4, true);
    if (head === null) return null;
    const length = Buffer.from(head.buffer, head.byteOffset, 4).readUInt32BE();
    if (length > bytesMax) throw malformed(`a message of ${length} bytes, more than the ${bytesMax} allowed`);
    const body = await this.#take(length, false);
    try {
      return JSON.parse(Buffer.from(body ?? []).toString('utf8'));
    } catch (error) {
      throw new FailureError(fail('malformed', msg('node.peerSentNoJson')).failure, {
        cause: error,
      });
    }
  }

  /** Yields exactly `count` raw bytes as they arrive. Throws `malformed` if the stream ends early. */
  async *bytes(count: number): AsyncGenerator<Uint8Array> {
    let left = count;
    while (left > 0) {
      if (this.#buffered.length === 0 && !(await this.#fill()))
        throw malformed(`the end of the stream, ${left} bytes too early`);
      const part = this.#buffered.subarray(0, left);
      this.#buffered = this.#buffered.subarray(part.length);
      left -= part.length;
      yield part;
    }
  }

  /** Yields the rest of the stream, with no idle timeout. */
  async *rest(): AsyncGenerator<Uint8Array> {
    if (this.#buffered.length > 0) yield this.#buffered;
    for (let next = await this.#iterator.next(); next.done !== true; next = await this.#iterator.next())
      yield next.value;
  }

  async #take(count: number, mayEnd: boolean): Promise<Uint8Array | null> {
    const parts: Uint8Array[] = [];
    let have = 0;
    while (have < count) {
      if (this.#buffered.length === 0 && !(await this.#fill())) {
        if (mayEnd && have === 0) return null;
        throw malformed('the end of the stream within a message');
      }
      const part = this.#buffered.subarray(0, count - have);
      this.#buffered = this.#buffered.subarray(part.length);
      parts.push(part);
      have += part.length;
    }
    return Buffer.concat(parts);
  }

  /** Reads the next chunk with a timeout, because a machine that loses power does not close its streams. */
  async #nextChunk(): Promise<IteratorResult<Uint8Array>> {
    let timer: NodeJS.Timeout | undefined;
    const silence = new Promise<never>((_resolve, reject) => {
      timer = setTimeout(() => {
        this.#stream.abort('the other machine went silent');
        reject(new FailureError(fail('timed-out', msg('node.peerSilent', { idleTimeoutMs })).failure));
      }, idleTimeoutMs);
    });
    try {
      return await Promise.race([this.#iterator.next(), silence]);
    } finally {
      clearTimeout(timer);
    }
  }

  async #fill(): Promise<boolean> {
    const next = await this.#nextChunk();
    if (next.done === true) return false;
    this.#buffered = next.value;
    return true;
  }
}

/** Whether an untrusted value is an object (not null or an array) whose fields can be inspected. */
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const malformed = (what: string): FailureError =>
  new FailureError(fail('malformed', msg('node.peerSent', { what }), msg('node.checkVersions')).failure);

/** Aborts the stream as soon as `signal` aborts. Returns a function that removes the listener. */
export function breakOnAbort(stream: ByteStream, signal: AbortSignal): () => void {
  const stop = (): void => stream.abort('no longer wanted');
  signal.addEventListener('abort', stop, { once: true });
  if (signal.aborted) stop();
  return () => signal.removeEventListener('abort', stop);
}
