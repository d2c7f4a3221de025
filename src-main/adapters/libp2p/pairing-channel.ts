import type { Stream } from '@libp2p/interface';
import { FailureError, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { decodePairing, encodePairing } from '../../swarm/pairing-protocol.ts';
import type { PairingMessage } from '../../swarm/pairing-protocol.ts';
import { ChunkReader } from '../../wire/chunk-reader.ts';
import { frame, readFrame } from '../../wire/length-prefix.ts';
import { Libp2pByteStream } from './byte-stream.ts';

/** Length-prefixed pairing messages over one stream. Every wait and every length is bounded. */
export class PairingChannel {
  readonly peer: NodeId;
  readonly #stream: Libp2pByteStream;
  readonly #reader: ChunkReader;

  constructor(peer: NodeId, stream: Stream) {
    this.peer = peer;
    this.#stream = new Libp2pByteStream(peer, stream);
    const chunks = this.#stream.chunks[Symbol.asyncIterator]();
    this.#reader = new ChunkReader(
      () => chunks.next(),
      () => this.#malformed(),
    );
  }

  async send(message: PairingMessage): Promise<void> {
    await this.#stream.write(frame(encodePairing(message)));
  }

  /**
   * Receives the next message. On failure, closes the stream and rejects with `malformed`, `timed-out` or
   * `peer-unreachable`.
   */
  async receive(options: { readonly bytesMax: number; readonly timeoutMs: number }): Promise<PairingMessage> {
    const timer = setTimeout(() => {
      this.close('the other side took too long');
    }, options.timeoutMs);
    try {
      const payload = await readFrame(this.#reader, options.bytesMax);
      const message = payload === null ? null : decodePairing(payload);
      if (message === null) throw this.#malformed();
      return message;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Discards input and resolves when the peer closes the stream. Used while waiting for the user's decision. */
  async waitForClose(): Promise<void> {
    try {
      while (await this.#reader.hasMore()) this.#reader.takeBuffered();
    } catch (cause) {
      // A broken stream counts as closed.
      if (!(cause instanceof FailureError)) throw cause;
    }
  }

  finish(): Promise<void> {
    return this.#stream.closeWrite();
  }

  close(reason: string): void {
    this.#stream.abort(reason);
  }

  #malformed(): FailureError {
    this.close('broken message');
    return failureError('malformed', msg('join.invalidMessage', { peer: this.peer }));
  }
}
