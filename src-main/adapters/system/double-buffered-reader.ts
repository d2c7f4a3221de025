import type { OnReadOpts, Socket } from 'node:net';

/** About as much as the system delivers in one read on a busy connection. */
const bufferBytes = 256 * 1_024;

/**
 * Reads a high-volume socket into two alternating buffers. Node's default of allocating a buffer for each chunk costs a
 * fifth of the time.
 */
export class DoubleBufferedReader {
  readonly onread: OnReadOpts;
  #buffers = [Buffer.allocUnsafeSlow(bufferBytes), Buffer.allocUnsafeSlow(bufferBytes)] as const;
  #chunk: Uint8Array | null = null;
  #wake = (): void => undefined;

  constructor() {
    this.onread = {
      buffer: () => {
        const [next, other] = this.#buffers;
        this.#buffers = [other, next];
        return next;
      },
      callback: (count, filled) => {
        this.#chunk = filled.subarray(0, count);
        this.#wake();
        // Pause the socket until the next chunk is requested.
        return false;
      },
    };
  }

  /** Yields the socket's chunks, each valid until the one after the next is requested. Throws if the connection fails. */
  async *chunks(socket: Socket): AsyncGenerator<Uint8Array> {
    let hasEnded = socket.readableEnded || socket.destroyed;
    const onEnd = (): void => {
      hasEnded = true;
      this.#wake();
    };
    socket.once('end', onEnd).once('close', onEnd);
    for (;;) {
      const changed = new Promise<void>((resolve) => (this.#wake = resolve));
      const chunk = this.#chunk;
      this.#chunk = null;
      if (chunk !== null) yield chunk;
      else if (socket.errored !== null) throw socket.errored;
      else if (hasEnded) return;
      else {
        socket.resume();
        await changed;
      }
    }
  }
}
