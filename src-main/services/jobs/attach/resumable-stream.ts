import type { BulkConnection } from '../../../ports/bulk-connections.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { LocalSocket } from '../../../ports/local-sockets.ts';
import { pause } from '../../common/backoff.ts';
import { succeeds } from '../../common/succeeds.ts';

/** How much may be sent beyond what the other end has consumed. */
const windowBytes = 512 * 1_024;
const messageBytesMax = 64 * 1_024;
const heartbeatMs = 2_000;
const silentHeartbeatsMax = 4;
const headerBytes = 16;
const empty = new Uint8Array(0);

interface Frame {
  /** Messages are numbered from 1. A frame with 0 only acknowledges. */
  readonly sequence: number;
  /** How many of the other end's messages have been consumed. */
  readonly consumed: number;
  /** An empty message ends the stream. */
  readonly bytes: Uint8Array;
}

/** One end of a two-way byte stream that outlives its connections: what has not been acknowledged is sent again. */
export class ResumableStream implements LocalSocket {
  readonly chunks: AsyncIterable<Uint8Array> = this.#read();
  readonly #clock: Clock;
  readonly #closed = new AbortController();
  readonly closed = this.#closed.signal;
  readonly #unacknowledged: Uint8Array[] = [];
  readonly #inbox: Uint8Array[] = [];
  #acknowledged = 0;
  #consumed = 0;
  #unacknowledgedBytes = 0;
  #inboxBytes = 0;
  #hasReadAll = false;
  #link: { send(frame: Frame): void; close(): void } | null = null;
  #change = Promise.withResolvers<void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether `chunks` has reached the end that the other side wrote. */
  get hasReadAll(): boolean {
    return this.#hasReadAll;
  }

  /** Queues the bytes at once, so callers need not wait for each other. Resolves when there is room for more. */
  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length; at += messageBytesMax) this.#enqueue(bytes.subarray(at, at + messageBytesMax));
    await this.#until(() => this.#unacknowledgedBytes < windowBytes);
  }

  /** Resolves when the other end has consumed everything, or this end is aborted. */
  async closeWrite(): Promise<void> {
    this.#enqueue(empty);
    await this.#until(() => this.#unacknowledged.length === 0);
  }

  abort(): void {
    this.#closed.abort();
    this.#link?.close();
    this.#notify();
  }

  /** Joins two ends in the same process. */
  static join(one: ResumableStream, other: ResumableStream): void {
    for (const [from, to] of [
      [one, other],
      [other, one],
    ] as const)
      from.#connect({ send: (frame) => to.#receive(frame), close: () => undefined });
  }

  /** Uses a connection until it breaks, falls silent or is replaced. Never rejects. */
  async carryOver(connection: BulkConnection): Promise<void> {
    const ended = new AbortController();
    const close = (): void => connection.close();
    this.#connect({ close, send: (frame) => void connection.write(encode(frame)).catch(close) });
    let silent = 0;
    const keepAlive = async (): Promise<void> => {
      while ((await pause(this.#clock, heartbeatMs, ended.signal)) && ++silent <= silentHeartbeatsMax)
        this.#send(0, empty);
      close();
    };
    void keepAlive();
    const header = Buffer.alloc(headerBytes);
    while (!this.closed.aborted && (await succeeds(connection.read(header)))) {
      const length = header.readUInt32BE(12);
      if (length > messageBytesMax || this.#inboxBytes > 8 * windowBytes) break;
      const bytes = Buffer.allocUnsafe(length);
      if (length > 0 && !(await succeeds(connection.read(bytes)))) break;
      silent = 0;
      this.#receive({ sequence: header.readUIntBE(0, 6), consumed: header.readUIntBE(6, 6), bytes });
    }
    ended.abort();
  }

  #connect(link: { send(frame: Frame): void; close(): void }): void {
    this.#link?.close();
    this.#link = link;
    this.#send(0, empty);
    this.#unacknowledged.forEach((bytes, at) => this.#send(this.#acknowledged + at + 1, bytes));
  }

  #enqueue(bytes: Uint8Array): void {
    if (this.closed.aborted) return;
    this.#unacknowledgedBytes += headerBytes + bytes.length;
    this.#send(this.#acknowledged + this.#unacknowledged.push(bytes), bytes);
  }

  #send(sequence: number, bytes: Uint8Array): void {
    this.#link?.send({ sequence, consumed: this.#consumed, bytes });
  }

  #receive({ sequence, consumed, bytes }: Frame): void {
    for (const done of this.#unacknowledged.splice(0, consumed - this.#acknowledged)) {
      this.#acknowledged++;
      this.#unacknowledgedBytes -= headerBytes + done.length;
    }
    if (sequence === this.#consumed + this.#inbox.length + 1) {
      this.#inbox.push(bytes);
      this.#inboxBytes += headerBytes + bytes.length;
    }
    this.#notify();
  }

  async *#read(): AsyncGenerator<Uint8Array> {
    for (let unreportedBytes = 0; ;) {
      await this.#until(() => this.#inbox.length > 0);
      const bytes = this.#inbox.shift();
      if (bytes === undefined) return;
      this.#consumed++;
      this.#hasReadAll = bytes.length === 0;
      this.#inboxBytes -= headerBytes + bytes.length;
      unreportedBytes += headerBytes + bytes.length;
      if (bytes.length === 0 || unreportedBytes >= windowBytes / 4) {
        unreportedBytes = 0;
        this.#send(0, empty);
      }
      if (bytes.length === 0) return;
      yield bytes;
    }
  }

  async #until(holds: () => boolean): Promise<void> {
    while (!holds() && !this.closed.aborted) await this.#change.promise;
  }

  #notify(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}

function encode({ sequence, consumed, bytes }: Frame): Buffer {
  const frame = Buffer.allocUnsafe(headerBytes + bytes.length);
  frame.writeUIntBE(sequence, 0, 6);
  frame.writeUIntBE(consumed, 6, 6);
  frame.writeUInt32BE(bytes.length, 12);
  frame.set(bytes, headerBytes);
  return frame;
}
