import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

interface PendingRead {
  readonly into: Uint8Array;
  at: number;
  readonly done: () => void;
  readonly failed: (error: FailureError) => void;
}

/**
 * Copies arriving bytes straight into the pending read's buffer, to avoid a second copy. Bytes that arrive with no read
 * pending are buffered.
 */
export class ReceiveBuffer {
  readonly #peer: NodeId;
  readonly #bufferedBytesMax: number;
  #buffered: Uint8Array[] = [];
  #bufferedBytes = 0;
  #reader: PendingRead | null = null;
  #broken: FailureError | null = null;

  constructor(peer: NodeId, bufferedBytesMax: number) {
    this.#peer = peer;
    this.#bufferedBytesMax = bufferedBytesMax;
  }

  /** Accepts arriving bytes, which need only be valid during the call. Returns false if the buffer is over its limit. */
  push(bytes: Uint8Array): boolean {
    const rest = this.#fill(bytes);
    if (rest.length > 0) {
      this.#buffered.push(Uint8Array.prototype.slice.call(rest));
      this.#bufferedBytes += rest.length;
    }
    return this.#bufferedBytes <= this.#bufferedBytesMax;
  }

  read(into: Uint8Array): Promise<void> {
    return new Promise((done, failed) => {
      this.#reader = { into, at: 0, done, failed };
      while (this.#reader !== null && this.#buffered.length > 0) {
        const [first = new Uint8Array()] = this.#buffered;
        const rest = this.#fill(first);
        this.#bufferedBytes -= first.length - rest.length;
        if (rest.length > 0) this.#buffered[0] = rest;
        else this.#buffered.shift();
      }
      if (into.length === 0) this.#finish();
      else if (this.#broken !== null) this.fail(this.#broken.failure.message);
    });
  }

  get hasPendingRead(): boolean {
    return this.#reader !== null;
  }

  /** Whether the buffer has drained enough to resume the source. */
  get isBelowLowWaterMark(): boolean {
    return this.#bufferedBytes <= this.#bufferedBytesMax / 2;
  }

  fail(reason: Text): void {
    this.#broken ??= failureError(
      'peer-unreachable',
      msg('network.connectionLost', { peer: this.#peer, reason }),
      msg('network.retryWhenReachable'),
    );
    const reader = this.#reader;
    this.#reader = null;
    reader?.failed(this.#broken);
  }

  /** Copies bytes into the pending read and returns those that did not fit. */
  #fill(bytes: Uint8Array): Uint8Array {
    const reader = this.#reader;
    if (reader === null) return bytes;
    const part = bytes.subarray(0, reader.into.length - reader.at);
    reader.into.set(part, reader.at);
    reader.at += part.length;
    if (reader.at === reader.into.length) this.#finish();
    return bytes.subarray(part.length);
  }

  #finish(): void {
    const reader = this.#reader;
    this.#reader = null;
    reader?.done();
  }
}
