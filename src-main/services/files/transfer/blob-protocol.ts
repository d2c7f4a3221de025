/**
 * The framing and the client side of the protocol with which machines fetch blobs over a bulk connection. A frame is a
 * 4-byte length and a JSON message. A response announces a number of raw bytes that follow it, or -1 if the blob is not
 * available. See docs/protocols/files.md.
 */
import { failureError, type FailureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { decodeMessage, type MessageType, type ValueOfMessage } from '../../../formats/request-type.ts';
import { messages } from '../../../formats/requests.ts';
import type { BulkConnection } from '../../../ports/bulk-connections.ts';
import type { PiecedBlob } from '../../../ports/content-store.ts';
import { frame, readFrame } from '../../../wire/length-prefix.ts';
import { malformed } from '../../common/exchange.ts';
import type { Download } from './paced-connection.ts';

type BlobRequest = ValueOfMessage<typeof messages.blobRequest>;
export type BlobResponse = ValueOfMessage<typeof messages.blobResponse>;

/** A machine that loses power does not close its connections, so reads need a timeout. */
const idleTimeoutMs = 30_000;
/** At least this much of a long response must arrive within `idleTimeoutMs`, however slow the link. */
const progressBytesMin = 64 * 1_024;

export const writeBlobFrame = (connection: BulkConnection, document: BlobRequest | BlobResponse): Promise<void> =>
  connection.write(frame(Buffer.from(JSON.stringify(document))));

/** Throws `malformed` for an invalid message. */
export async function readBlobFrame<Value>(connection: BulkConnection, type: MessageType<Value>): Promise<Value> {
  const document = await readFrame(connection, type.bytesMax);
  const value = document === null ? undefined : decodeMessage(type, document);
  if (value === undefined) throw malformed('an invalid message about a blob');
  return value;
}

/** The client side of a blob connection. Requests may be pipelined. */
export class BlobClient {
  /**
   * The download that is using the connection at the moment. Its priority and remaining bytes are reported to the
   * sender.
   */
  download: Download | null = null;
  readonly #connection: BulkConnection;
  readonly #closed = new AbortController();
  #lastResponse: Promise<unknown> = Promise.resolve();

  /** The client closes when `signal` aborts, and removes its listener from `signal` once closed. */
  constructor(connection: BulkConnection, signal?: AbortSignal) {
    this.#connection = connection;
    signal?.addEventListener('abort', () => this.close(), { signal: this.#closed.signal });
  }

  get peer(): NodeId {
    return this.#connection.peer;
  }

  close(): void {
    this.#closed.abort('closed');
    this.#connection.close();
  }

  /**
   * Sends a request and passes the response to `readBody`, which must read the announced number of bytes from the
   * connection.
   */
  async ask<Value>(
    request: BlobRequest,
    readBody: (answer: BlobResponse, connection: BulkConnection) => Promise<Value>,
  ): Promise<Value> {
    const previousResponse = this.#lastResponse;
    const answered = (async () => {
      await writeBlobFrame(this.#connection, request);
      await previousResponse;
      const idleTimer = setTimeout(() => this.#connection.close(), idleTimeoutMs);
      try {
        const answer = await readBlobFrame(this.#connection, messages.blobResponse);
        idleTimer.refresh();
        return await readBody(answer, {
          ...bindMethods(this.#connection),
          read: async (into) => {
            for (let offset = 0; offset < into.length; offset += progressBytesMin) {
              await this.#connection.read(into.subarray(offset, offset + progressBytesMin));
              idleTimer.refresh();
            }
          },
        });
      } finally {
        clearTimeout(idleTimer);
      }
    })();
    this.#lastResponse = answered.catch(() => undefined);
    return answered;
  }
}

const bindMethods = (connection: BulkConnection): BulkConnection => ({
  peer: connection.peer,
  read: (into) => connection.read(into),
  write: (bytes) => connection.write(bytes),
  close: () => connection.close(),
});

export const blobNotFoundError = (hash: ContentHash): FailureError =>
  failureError('not-found', `The other machine does not have file ${hash.slice(0, 12)}.`);

/** Returns the length in bytes of a blob's piece at `index`. */
export const blobPieceLength = ({ bytes }: Pick<PiecedBlob, 'bytes'>, index: number): number =>
  Math.max(0, Math.min(pieceBytes, bytes - index * pieceBytes));
