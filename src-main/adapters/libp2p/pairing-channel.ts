import type { Stream } from '@libp2p/interface';
import { FailureError, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { decodePairing, encodePairing } from '../../swarm/pairing-protocol.ts';
import type { PairingMessage } from '../../swarm/pairing-protocol.ts';
import { Libp2pByteStream } from './byte-stream.ts';
import { frameHeader } from './deframer.ts';
import { olderPairingProtocol } from './pairing-node.ts';

/** Length-prefixed pairing messages over one stream. Every wait and every length is bounded. */
export class PairingChannel {
  readonly peer: NodeId;
  /** Whether the inviter first commits to its nonce. False with the older protocol, in which it sends the nonce at once. */
  readonly commits: boolean;
  readonly #stream: Libp2pByteStream;
  readonly #chunks: AsyncIterator<Uint8Array>;
  #bytes: Buffer = Buffer.alloc(0);

  constructor(peer: NodeId, stream: Stream) {
    this.peer = peer;
    this.commits = stream.protocol !== olderPairingProtocol;
    this.#stream = new Libp2pByteStream(peer, stream);
    this.#chunks = this.#stream.chunks[Symbol.asyncIterator]();
  }

  async send(message: PairingMessage): Promise<void> {
    const bytes = encodePairing(message);
    await this.#stream.write(Buffer.concat([frameHeader(bytes.length), bytes]));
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
      const length = (await this.#take(4)).readUInt32BE(0);
      if (length > options.bytesMax) throw this.#malformed();
      const message = decodePairing(await this.#take(length));
      if (message === null) throw this.#malformed();
      return message;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Discards input and resolves when the peer closes the stream. Used while waiting for the user's decision. */
  async waitForClose(): Promise<void> {
    try {
      for (let next = await this.#chunks.next(); next.done !== true; next = await this.#chunks.next()) void next.value;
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

  async #take(count: number): Promise<Buffer> {
    while (this.#bytes.length < count) {
      const next = await this.#chunks.next();
      if (next.done === true) throw this.#malformed();
      this.#bytes = Buffer.concat([this.#bytes, next.value]);
    }
    const taken = this.#bytes.subarray(0, count);
    this.#bytes = this.#bytes.subarray(count);
    return taken;
  }

  #malformed(): FailureError {
    this.close('broken message');
    return failureError('malformed', msg('join.invalidMessage', { peer: this.peer }));
  }
}
