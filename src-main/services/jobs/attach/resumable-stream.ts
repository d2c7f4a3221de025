import type { BulkConnection } from '../../../ports/bulk-connections.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { LocalSocket } from '../../../ports/local-sockets.ts';
import { frame, lengthBytes, readFrame } from '../../../wire/length-prefix.ts';
import { pause } from '../../common/backoff.ts';

/** How much may be sent beyond what the other end has consumed. */
const windowBytes = 512 * 1_024;
const messageBytesMax = 64 * 1_024;
const heartbeatMs = 2_000;
const silentHeartbeatsMax = 4;
/** A frame starts with its `sequence` and `consumed`, of 6 bytes each. */
const fieldsBytes = 12;
const headerBytes = fieldsBytes + lengthBytes;
/** A sender that is this far ahead of the reader ignores the window, and is disconnected. */
const inboxBytesMax = 8 * windowBytes;
/** Consumed bytes are acknowledged in batches of this size. */
const acknowledgeAfterBytes = windowBytes / 4;
const empty = new Uint8Array(0);

interface Frame {
  /** Messages are numbered from 1. A frame with 0 only acknowledges. */
  readonly sequence: number;
  /** How many of the other end's messages have been consumed. */
  readonly consumed: number;
  /** An empty message ends the stream. */
  readonly bytes: Uint8Array;
}

/** The current connection to the other end. */
interface Link {
  send(frame: Frame): void;
  close(): void;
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
  #link: Link | null = null;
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
    for (let offset = 0; offset < bytes.length; offset += messageBytesMax)
      this.#enqueue(bytes.subarray(offset, offset + messageBytesMax));
    await this.#waitUntil(() => this.#unacknowledgedBytes < windowBytes);
  }

  /** Resolves when the other end has consumed everything, or this end is aborted. */
  async closeWrite(): Promise<void> {
    this.#enqueue(empty);
    await this.#waitUntil(() => this.#unacknowledged.length === 0);
  }

  abort(): void {
    this.#closed.abort();
    this.#link?.close();
    this.#notify();
  }

  /** Joins two ends in the same process. */
  static join(one: ResumableStream, other: ResumableStream): void {
    one.#connect({ send: (sent) => other.#receive(sent), close: () => undefined });
    other.#connect({ send: (sent) => one.#receive(sent), close: () => undefined });
  }

  /** Uses a connection until it breaks, falls silent or is replaced. Never rejects. */
  async carryOver(connection: BulkConnection): Promise<void> {
    const ended = new AbortController();
    const close = (): void => connection.close();
    this.#connect({ close, send: (sent) => void connection.write(encode(sent)).catch(close) });

    let silentHeartbeats = 0;
    const keepAlive = async (): Promise<void> => {
      while (await pause(this.#clock, heartbeatMs, ended.signal)) {
        silentHeartbeats += 1;
        if (silentHeartbeats > silentHeartbeatsMax) break;
        this.#acknowledge();
      }
      close();
    };
    void keepAlive();

    const header = Buffer.alloc(headerBytes);
    while (!this.closed.aborted) {
      const bytes = await readFrame(connection, messageBytesMax, { header }).catch(() => null);
      if (bytes === null || this.#inboxBytes > inboxBytesMax) break;
      silentHeartbeats = 0;
      this.#receive({ sequence: header.readUIntBE(0, 6), consumed: header.readUIntBE(6, 6), bytes });
    }
    ended.abort();
  }

  /** Replaces the connection, and sends all unacknowledged messages again. */
  #connect(link: Link): void {
    this.#link?.close();
    this.#link = link;
    this.#acknowledge();
    this.#unacknowledged.forEach((bytes, index) => this.#send(this.#acknowledged + index + 1, bytes));
  }

  #enqueue(bytes: Uint8Array): void {
    if (this.closed.aborted) return;
    this.#unacknowledgedBytes += headerBytes + bytes.length;
    this.#unacknowledged.push(bytes);
    this.#send(this.#acknowledged + this.#unacknowledged.length, bytes);
  }

  /** Sends a frame without a message, which also serves as a heartbeat. */
  #acknowledge(): void {
    this.#send(0, empty);
  }

  #send(sequence: number, bytes: Uint8Array): void {
    this.#link?.send({ sequence, consumed: this.#consumed, bytes });
  }

  #receive({ sequence, consumed, bytes }: Frame): void {
    for (const message of this.#unacknowledged.splice(0, consumed - this.#acknowledged)) {
      this.#acknowledged++;
      this.#unacknowledgedBytes -= headerBytes + message.length;
    }
    // Only the next message is accepted. Others are duplicates after a reconnection, or bare acknowledgements.
    if (sequence === this.#consumed + this.#inbox.length + 1) {
      this.#inbox.push(bytes);
      this.#inboxBytes += headerBytes + bytes.length;
    }
    this.#notify();
  }

  async *#read(): AsyncGenerator<Uint8Array> {
    let unreportedBytes = 0;
    for (;;) {
      await this.#waitUntil(() => this.#inbox.length > 0);
      const bytes = this.#inbox.shift();
      if (bytes === undefined) return;
      this.#consumed++;
      this.#hasReadAll = bytes.length === 0;
      this.#inboxBytes -= headerBytes + bytes.length;
      unreportedBytes += headerBytes + bytes.length;
      if (bytes.length === 0 || unreportedBytes >= acknowledgeAfterBytes) {
        unreportedBytes = 0;
        this.#acknowledge();
      }
      if (bytes.length === 0) return;
      yield bytes;
    }
  }

  async #waitUntil(condition: () => boolean): Promise<void> {
    while (!condition() && !this.closed.aborted) await this.#change.promise;
  }

  #notify(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}

function encode({ sequence, consumed, bytes }: Frame): Buffer {
  const fields = Buffer.allocUnsafe(fieldsBytes);
  fields.writeUIntBE(sequence, 0, 6);
  fields.writeUIntBE(consumed, 6, 6);
  return frame(bytes, fields);
}
