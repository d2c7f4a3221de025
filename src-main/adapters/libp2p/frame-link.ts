import type { Connection, Stream, StreamMessageEvent } from '@libp2p/interface';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { frameBytesMax } from '../../core/machine/limits.ts';
import { Deframer, lengthBytes, lengthPrefix } from '../../wire/length-prefix.ts';
import { frameBatchBytes, frameQueueBytesMax } from './limits.ts';
import { batchWindowUpdates } from './window-updates.ts';

export interface FrameLinkEvents {
  readonly onFrame: (frame: Uint8Array) => void;
  /** Called once, however the stream ends. */
  readonly onClosed: () => void;
}

/**
 * A stream of frames with one peer. Batches the frames sent in one tick, queues them while the peer is slow, and drops
 * them when the queue is full.
 */
export class FrameLink {
  readonly peer: NodeId;
  readonly connection: Connection;
  /** The monotonic time of the last send. */
  sentAt = Number.NEGATIVE_INFINITY;
  readonly #stream: Stream;
  readonly #events: FrameLinkEvents;
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  readonly #reports = new Map<string, Uint8Array>();
  #flushing = false;
  #closed = false;

  constructor(peer: NodeId, connection: Connection, stream: Stream, events: FrameLinkEvents) {
    this.peer = peer;
    this.connection = connection;
    this.#stream = stream;
    this.#events = events;
    batchWindowUpdates(stream);
    const deframer = new Deframer({ bytesMin: 1, bytesMax: frameBytesMax }, events.onFrame);
    stream.addEventListener('message', (event: StreamMessageEvent) => {
      if (this.#closed) return;
      if (!deframer.push(event.data.subarray())) this.close('broken frame');
    });
    stream.addEventListener('drain', () => {
      this.#schedule();
    });
    // A killed peer's stream closes without an error. A half-closed stream is useless too, so both events close the
    // link.
    stream.addEventListener('close', () => {
      this.close('closed');
    });
    stream.addEventListener('remoteCloseWrite', () => {
      this.close('closed by the peer');
    });
  }

  /** Returns false if the frame was dropped because the link is closed or the peer is too slow. */
  send(frame: Uint8Array): boolean {
    if (this.#closed || this.#queuedBytes + frame.length + lengthBytes > frameQueueBytesMax) return false;
    this.#enqueue(frame);
    this.#schedule();
    return true;
  }

  /** Sends a report after all other frames. Until then, a newer one of its topic replaces it. */
  sendReport(topic: string, frame: Uint8Array): void {
    if (this.#closed) return;
    this.#reports.set(topic, frame);
    this.#schedule();
  }

  close(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#queue = [];
    this.#stream.abort(new Error(reason));
    this.#events.onClosed();
  }

  /** Stops using the stream without resetting it, which the peer would report as a disconnect. */
  retire(): void {
    this.#closed = true;
    this.#queue = [];
  }

  #enqueue(frame: Uint8Array): void {
    this.#queue.push(lengthPrefix(frame.length), frame);
    this.#queuedBytes += frame.length + lengthBytes;
    this.sentAt = performance.now();
  }

  #schedule(): void {
    if (this.#flushing || this.#closed) return;
    this.#flushing = true;
    queueMicrotask(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    try {
      while (!this.#closed && this.#queue.length + this.#reports.size > 0 && !this.#stream.writableNeedsDrain)
        this.#stream.send(this.#nextBatch());
    } catch (cause) {
      this.close(cause instanceof Error ? cause.message : String(cause));
    }
  }

  #nextBatch(): Uint8Array {
    // Reports only join the last batch, so that they never get ahead of a waiting frame.
    if (this.#queuedBytes < frameBatchBytes) {
      for (const report of this.#reports.values()) this.#enqueue(report);
      this.#reports.clear();
    }
    let bytes = 0;
    let count = 0;
    while (count < this.#queue.length && (count === 0 || bytes < frameBatchBytes)) {
      bytes += this.#queue[count]?.length ?? 0;
      count += 1;
    }
    const batch = count === this.#queue.length ? this.#queue : this.#queue.slice(0, count);
    this.#queue = count === this.#queue.length ? [] : this.#queue.slice(count);
    this.#queuedBytes -= bytes;
    return Buffer.concat(batch, bytes);
  }
}
