import type { Stream, StreamMessageEvent } from '@libp2p/interface';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ByteStream } from '../../ports/streams.ts';
import { chunkBytesMax, readBufferBytesLow, readBufferBytesMax, writeStallMs } from './limits.ts';

/**
 * A byte stream over one libp2p stream. A slow reader pauses the peer through the stream's window; writes wait for
 * drain.
 */
export class Libp2pByteStream implements ByteStream {
  readonly peer: NodeId;
  readonly chunks: AsyncIterable<Uint8Array>;
  readonly #stream: Stream;
  readonly #buffered: Uint8Array[] = [];
  #bufferedBytes = 0;
  #ended = false;
  #broken: string | null = null;
  #writeClosed = false;
  #wake: () => void = () => undefined;

  constructor(peer: NodeId, stream: Stream) {
    this.peer = peer;
    this.#stream = stream;
    this.chunks = this.#read();
    stream.addEventListener('message', (event: StreamMessageEvent) => {
      this.#buffer(event.data.subarray());
    });
    // Only this event signals a clean end: a killed peer's stream closes without it and without an error.
    stream.addEventListener('remoteCloseWrite', () => {
      this.#ended = true;
      this.#wake();
    });
    stream.addEventListener('close', (event) => {
      if (!this.#ended || event.error !== undefined) this.#broken ??= event.error?.message ?? 'the connection closed';
      this.#wake();
    });
    if (stream.remoteWriteStatus === 'closed' && stream.status === 'open') this.#ended = true;
    // No event reports a reset that happened before the listeners were attached.
    if (stream.status === 'reset' || stream.status === 'aborted')
      this.#broken = english(msg('network.closedImmediately'));
  }

  get closed(): boolean {
    return this.#broken !== null || (this.#ended && this.#writeClosed);
  }

  async write(bytes: Uint8Array): Promise<void> {
    try {
      for (let at = 0; at < bytes.length; at += chunkBytesMax) {
        if (this.#stream.writableNeedsDrain) await this.#drained();
        this.#stream.send(bytes.subarray(at, at + chunkBytesMax));
      }
      if (this.#stream.writableNeedsDrain) await this.#drained();
    } catch (cause) {
      throw this.#failure(cause);
    }
  }

  async closeWrite(): Promise<void> {
    if (this.#writeClosed) return;
    this.#writeClosed = true;
    try {
      await this.#drained();
      await this.#stream.close({ signal: AbortSignal.timeout(writeStallMs) });
    } catch (cause) {
      throw this.#failure(cause);
    }
  }

  /** Use this, not the libp2p stream's `abort`: after a close, that discards unread bytes without reporting it. */
  abort(reason: string): void {
    this.#broken ??= reason;
    this.#stream.abort(new Error(reason));
    this.#wake();
  }

  /** Resolves when the stream accepts more bytes; rejects if it closes or stalls. */
  async #drained(): Promise<void> {
    while (this.#stream.writableNeedsDrain) {
      const stall = setTimeout(() => this.abort(`the peer read nothing for ${String(writeStallMs)} ms`), writeStallMs);
      await this.#stream.onDrain().finally(() => clearTimeout(stall));
    }
  }

  #buffer(chunk: Uint8Array): void {
    this.#buffered.push(chunk);
    this.#bufferedBytes += chunk.length;
    if (this.#bufferedBytes > readBufferBytesMax && this.#stream.readStatus === 'readable') this.#stream.pause();
    this.#wake();
  }

  async *#read(): AsyncGenerator<Uint8Array, void> {
    for (;;) {
      const chunk = this.#buffered.shift();
      if (chunk !== undefined) {
        this.#bufferedBytes -= chunk.length;
        if (this.#bufferedBytes < readBufferBytesLow && this.#stream.readStatus === 'paused') this.#stream.resume();
        for (let at = 0; at < chunk.length; at += chunkBytesMax) yield chunk.subarray(at, at + chunkBytesMax);
        continue;
      }
      // A paused stream may still have bytes in libp2p's buffer after its end was signalled.
      if (this.#stream.readStatus === 'paused') {
        this.#stream.resume();
        continue;
      }
      if (this.#broken !== null) throw this.#failure(new Error(this.#broken));
      if (this.#ended && this.#stream.readBufferLength === 0) return;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  #failure(cause: unknown): FailureError {
    const reason = this.#broken ?? (cause instanceof Error ? cause.message : String(cause));
    this.abort(reason);
    return failureError(
      'peer-unreachable',
      msg('network.streamBroke', { peer: this.peer, reason }),
      msg('network.retryWhenReachable'),
      cause,
    );
  }
}
