import type { NodeId } from '../../../../shared/domain/ids.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { blobsPerRequestMax } from '../../../formats/blob-requests.ts';
import { borrowSharedBuffer } from '../../../os/shared-buffers.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BulkConnection } from '../../../ports/bulk-connections.ts';
import type { IncomingBlob } from '../../../ports/content-store.ts';
import { pause } from '../../common/backoff.ts';
import { malformed } from '../../common/exchange.ts';
import { blobPieceLength, type BlobResponse, type BlobClient } from './blob-protocol.ts';

/** Concurrent piece requests to the source that has the whole blob: one arrives while others are hashed and written. */
const pipelineDepth = 3;
/** Progress is reported in steps of this size, because a whole piece takes long on a slow link. */
const progressStepBytes = 256 * 1_024;
/** The most machines that serve pieces of one blob at the same time. */
const sourcesMax = 8;
/** Interval for polling a machine that is itself still downloading the blob for new pieces. */
const pollMs = 200;

interface Options {
  readonly hash: Parameters<BlobClient['ask']>[0]['hash'];
  readonly blob: IncomingBlob;
  /** Connects to a machine that has the blob or is also downloading it. */
  readonly connect: (peer: NodeId) => Promise<BlobClient>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Progress callback; a negative number retracts bytes that turned out to be duplicates. */
  readonly onProgress: (bytes: number) => void;
}

/**
 * Downloads the missing pieces of one blob from several machines. Each source picks the wanted piece that it has served
 * least, so machines that start together soon have different pieces to give each other.
 */
export class PieceDownload {
  readonly #options: Options;
  readonly #missing: Set<number>;
  /** Pieces being received right now. */
  readonly #inFlight = new Set<number>();
  readonly #sources = new Map<NodeId, Promise<void>>();
  readonly #clients = new Set<BlobClient>();
  #failure: Error | null = null;

  constructor(options: Options) {
    this.#options = options;
    const count = Math.ceil(options.blob.bytes / pieceBytes);
    const missing = Array.from({ length: count }, (_, index) => index).filter((index) => !options.blob.has(index));
    this.#missing = new Set(missing);
  }

  /** Bytes already on disk from an earlier download. */
  get bytesPresent(): number {
    const { blob } = this.#options;
    return blob.bytes - [...this.#missing].reduce((sum, index) => sum + blobPieceLength(blob, index), 0);
  }

  /** Resolves when all pieces are stored. Rejects with a source's error when no source is left. */
  async run(source: NodeId): Promise<void> {
    this.#addSource(source, true);
    while (this.#sources.size > 0) await Promise.race(this.#sources.values());
    if (this.#missing.size > 0) throw this.#failure ?? new Error('no machine has the remaining blobs');
  }

  #addSource(peer: NodeId, hasWholeBlob: boolean): void {
    if (this.#sources.has(peer) || this.#sources.size >= sourcesMax) return;
    const work = (async () => {
      let client: BlobClient | null = null;
      try {
        const connected = await this.#options.connect(peer);
        client = connected;
        this.#clients.add(connected);
        const requested = { count: 0 };
        await Promise.all(
          Array.from({ length: hasWholeBlob ? pipelineDepth : 1 }, () =>
            this.#fetchPieces(connected, hasWholeBlob, requested),
          ),
        );
      } catch (error) {
        // Another source may still supply the rest. The error of the source with the whole blob takes precedence.
        if (hasWholeBlob || this.#failure === null)
          this.#failure = error instanceof Error ? error : new Error(String(error));
      } finally {
        client?.close();
        if (client !== null) this.#clients.delete(client);
      }
    })().finally(() => this.#sources.delete(peer));
    this.#sources.set(peer, work);
  }

  /**
   * `requested` counts the open requests to this source. It never exceeds the number of missing pieces, because each
   * piece takes long on a slow link.
   */
  async #fetchPieces(client: BlobClient, hasWholeBlob: boolean, requested: { count: number }): Promise<void> {
    const { blob, signal, hash, clock } = this.#options;
    using borrowed = borrowSharedBuffer(pieceBytes);
    const buffer = borrowed.bytes;
    while (this.#missing.size > requested.count) {
      signal.throwIfAborted();
      const wanted = this.#wanted();
      requested.count += 1;
      const index = await client.ask({ ask: 'piece', hash, wanted }, (answer, connection) =>
        this.#readPiece(answer, connection, buffer),
      );
      if (index !== null) await this.#store(index, buffer.subarray(0, blobPieceLength(blob, index)));
      requested.count -= 1;
      if (index !== null) continue;
      if (hasWholeBlob) throw new Error('the sender lost a blob during the transfer');
      // The source has none of the missing pieces now, but may receive some later.
      if (this.#sources.size === 1 || !(await pause(clock, pollMs, signal))) return;
    }
  }

  /** Returns the index of the piece received, or null if the source had none. */
  async #readPiece(
    { bytes, index, others = [] }: BlobResponse,
    connection: BulkConnection,
    buffer: Uint8Array,
  ): Promise<number | null> {
    for (const other of others) this.#addSource(other, false);
    if (bytes < 0 || index === undefined) return null;
    if (bytes !== blobPieceLength(this.#options.blob, index)) throw malformed('a piece with the wrong length');
    this.#inFlight.add(index);
    try {
      for (let offset = 0; offset < bytes; offset += progressStepBytes) {
        const slice = buffer.subarray(offset, Math.min(bytes, offset + progressStepBytes));
        await connection.read(slice);
        this.#options.onProgress(slice.length);
      }
    } catch (error) {
      this.#inFlight.delete(index);
      throw error;
    }
    return index;
  }

  async #store(index: number, piece: Uint8Array<SharedArrayBuffer>): Promise<void> {
    try {
      if (!(await this.#options.blob.put(index, piece))) throw malformed('a piece that does not match its hash');
      if (!this.#missing.delete(index)) this.#options.onProgress(-piece.length);
      // A source that is holding this download back may still owe a piece that another has delivered.
      if (this.#missing.size === 0) for (const client of this.#clients) client.close();
    } finally {
      this.#inFlight.delete(index);
    }
  }

  /**
   * Returns the first missing pieces that are not in flight. At the very end returns all missing pieces (endgame mode),
   * since one may be slow to arrive.
   */
  #wanted(): readonly number[] {
    const wanted: number[] = [];
    for (const index of this.#missing) {
      if (!this.#inFlight.has(index)) wanted.push(index);
      if (wanted.length === blobsPerRequestMax) break;
    }
    return wanted.length > 0 ? wanted : [...this.#missing];
  }
}
