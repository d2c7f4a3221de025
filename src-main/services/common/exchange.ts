import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { parseJson, isObject } from '../../../shared/domain/json.ts';
import { msg } from '../../../shared/language/msg.ts';
import { encodeMessage, type MessageType } from '../../formats/request-type.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ByteStream } from '../../ports/streams.ts';
import { pause } from './backoff.ts';

/** The most bytes in one stream write; larger writes would delay everything else on the connection. */
export const chunkBytesMax = 64 * 1_024;

/** The read timeout. It exceeds the longest legitimate wait for a response, such as a long poll for task output. */
const idleTimeoutMs = 60_000;
const keepAliveMs = 10_000;
const keepAlive = { coming: true };

/** Prefixes a document with its length as a big-endian 32-bit integer. */
export function frame(document: Uint8Array): Buffer {
  const head = Buffer.alloc(4);
  head.writeUInt32BE(document.length);
  return Buffer.concat([head, document]);
}

/** One request's stream, which carries JSON messages with raw bytes between them. Methods throw a FailureError. */
export class Exchange {
  readonly peer: NodeId;
  readonly #stream: ByteStream;
  readonly #service: string;
  readonly #iterator: AsyncIterator<Uint8Array>;
  #buffered: Uint8Array = new Uint8Array(0);

  constructor(stream: ByteStream, service: string) {
    this.peer = stream.peer;
    this.#stream = stream;
    this.#service = service;
    this.#iterator = stream.chunks[Symbol.asyncIterator]();
  }

  send<Value>(type: MessageType<Value>, value: NoInfer<Value>): Promise<void> {
    return this.write(frame(encodeMessage(type, value)));
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length; at += chunkBytesMax)
      await this.#stream.write(bytes.subarray(at, at + chunkBytesMax));
  }

  async writeAll(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const chunk of chunks) await this.write(chunk);
  }

  closeWrite(): Promise<void> {
    return this.#stream.closeWrite();
  }

  abort(reason: string): void {
    this.#stream.abort(reason);
  }

  /** Sends keep-alives while `work` runs. Its signal aborts if the other side disconnects. */
  async keepAliveDuring<Value>(clock: Clock, work: (signal: AbortSignal) => Promise<Value> | Value): Promise<Value> {
    const finished = new AbortController();
    const keepingAlive = (async () => {
      while (await pause(clock, keepAliveMs, finished.signal))
        await this.write(frame(Buffer.from(JSON.stringify(keepAlive))));
    })().catch(() => finished.abort());
    try {
      return await work(finished.signal);
    } finally {
      finished.abort('the work has ended');
      await keepingAlive;
    }
  }

  /** Reads the next message, skipping keep-alives; null at the end of the stream. */
  async next<Value>({ schema, bytesMax }: MessageType<Value>): Promise<Value | null> {
    for (;;) {
      const head = await this.#take(4, true);
      if (head === null) return null;
      const length = head.readUInt32BE();
      if (length > bytesMax)
        throw malformed(`a “${this.#service}” message of ${length} bytes; the limit is ${bytesMax}`);
      const document = parseJson((await this.buffer(length)).toString());
      if (isObject(document) && document['coming'] === true) continue;
      const parsed = schema.safeParse(document);
      if (parsed.success && document !== undefined) return parsed.data;
      throw malformed(`an invalid “${this.#service}” message`);
    }
  }

  /** Like `next`, for a message that must come. */
  async read<Value>(type: MessageType<Value>): Promise<Value> {
    const value = await this.next(type);
    if (value === null) throw malformed(`no response on the “${this.#service}” stream`);
    return value;
  }

  async buffer(count: number): Promise<Buffer> {
    return (await this.#take(count, false)) ?? Buffer.alloc(0);
  }

  /** Yields exactly `count` raw bytes as they arrive. Throws `malformed` if the stream ends early. */
  async *bytes(count: number): AsyncGenerator<Uint8Array> {
    let left = count;
    while (left > 0) {
      if (this.#buffered.length === 0 && !(await this.#fill())) throw malformed(`${left} bytes less than it announced`);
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

  async #take(count: number, mayEnd: boolean): Promise<Buffer | null> {
    const parts: Uint8Array[] = [];
    let have = 0;
    while (have < count) {
      if (this.#buffered.length === 0 && !(await this.#fill())) {
        if (mayEnd && have === 0) return null;
        throw malformed('an incomplete message');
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
        reject(failureError('timed-out', msg('node.peerSilent', { idleTimeoutMs })));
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

/** `what` completes “the other machine sent”. */
export const malformed = (what: string): FailureError =>
  failureError('malformed', msg('node.peerSent', { what }), msg('node.checkVersions'));
