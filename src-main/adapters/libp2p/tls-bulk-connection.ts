import type { TLSSocket } from 'node:tls';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { BulkConnection } from '../../ports/bulk-connections.ts';
import type { ReceiveBuffer } from './receive-buffer.ts';

/** Bytes encrypted at a time, which blocks the main thread for half a millisecond. */
const sliceBytes = 512 * 1_024;

/**
 * A bulk connection over its own TLS socket. It has no idle timeout, since it may be idle between requests; timeouts
 * are up to the reader.
 */
export class TlsBulkConnection implements BulkConnection {
  readonly peer: NodeId;
  readonly #socket: TLSSocket;
  readonly #receiveBuffer: ReceiveBuffer;
  #lastWrite: Promise<void> = Promise.resolve();

  /** The caller must feed the socket's incoming bytes to `receiveBuffer`. */
  constructor(peer: NodeId, socket: TLSSocket, receiveBuffer: ReceiveBuffer) {
    this.peer = peer;
    this.#socket = socket;
    this.#receiveBuffer = receiveBuffer;
    socket.on('error', (error) => receiveBuffer.fail(error.message));
    socket.on('close', () => receiveBuffer.fail('it was closed'));
  }

  write(bytes: Uint8Array): Promise<void> {
    const written = this.#lastWrite.then(async () => {
      for (let at = 0; at < bytes.length; at += sliceBytes) await this.#write(bytes.subarray(at, at + sliceBytes));
    });
    this.#lastWrite = written.catch(() => undefined);
    return written;
  }

  /** Writes one slice at a time, because Node would join queued writes and encrypt them all at once. */
  #write(slice: Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#socket.write(slice, (error) => {
        if (error === undefined || error === null) resolve();
        else reject(bulkConnectionError(this.peer, error));
      });
    });
  }

  read(into: Uint8Array): Promise<void> {
    const reading = this.#receiveBuffer.read(into);
    // Resume without checking `isPaused`: a socket stopped from its `onread` callback does not count as paused.
    if (this.#receiveBuffer.isBelowLowWaterMark) this.#socket.resume();
    return reading;
  }

  close(): void {
    this.#socket.destroy();
  }
}

export const bulkConnectionError = (peer: NodeId, error: Error): FailureError =>
  failureError(
    'peer-unreachable',
    `The connection to ${peer} was lost: ${error.message}.`,
    'Try again once the machine is reachable.',
    error,
  );
