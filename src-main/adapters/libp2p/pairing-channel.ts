import type { Stream } from '@libp2p/interface';
import { fail, FailureError, failureError, type Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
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
  /** The peer's name, once it has introduced itself. */
  #name: Text = msg('join.otherMachine');

  constructor(peer: NodeId, stream: Stream) {
    this.peer = peer;
    this.#stream = new Libp2pByteStream(peer, stream);
    const chunks = this.#stream.chunks[Symbol.asyncIterator]();
    this.#reader = new ChunkReader(
      () => chunks.next(),
      () => this.#disconnected(),
    );
  }

  async send(message: PairingMessage): Promise<void> {
    await this.#stream.write(frame(encodePairing(message))).catch((cause: unknown) => {
      throw this.#disconnected(cause);
    });
  }

  /**
   * Receives the next message. On failure, closes the stream and rejects with `malformed` or `peer-unreachable`.
   */
  async receive(options: { readonly bytesMax: number; readonly timeoutMs: number }): Promise<PairingMessage> {
    const timer = setTimeout(() => {
      this.close('the other side took too long');
    }, options.timeoutMs);
    try {
      const payload = await readFrame(this.#reader, options.bytesMax);
      const message = payload === null ? null : decodePairing(payload);
      if (message === null) throw this.#malformed();
      if (message.type === 'hello' || message.type === 'offer') this.#name = message.name;
      return message;
    } catch (cause) {
      // The stream's own failure names the peer by its id.
      const isDisconnected = cause instanceof FailureError && cause.failure.code === 'peer-unreachable';
      throw isDisconnected ? this.#disconnected(cause) : cause;
    } finally {
      clearTimeout(timer);
    }
  }

  /** The failure for a message other than the expected one. A refusal may speak of “this machine”, so it is attributed. */
  failureFor(message: PairingMessage): Result<never> {
    const name = this.#name;
    if (message.type !== 'refused') return fail('malformed', msg('join.invalidMessage', { peer: name }));
    const { failure } = message;
    if (failure.code === 'not-authorised')
      return fail(failure.code, msg('join.peerIsNoAdmin', { name }), msg('join.askAdminMachine'));
    // These are worded for the joiner.
    if (failure.code.startsWith('invitation-')) return { ok: false, failure };
    return fail(failure.code, msg('join.peerReports', { name, reason: failure.message }), failure.hint);
  }

  finish(): Promise<void> {
    return this.#stream.closeWrite();
  }

  close(reason: string): void {
    this.#stream.abort(reason);
  }

  #malformed(): FailureError {
    this.close('broken message');
    return failureError('malformed', msg('join.invalidMessage', { peer: this.#name }));
  }

  #disconnected(cause?: unknown): FailureError {
    this.close('disconnected');
    const message = msg('join.connectionLost', { name: this.#name });
    return failureError('peer-unreachable', message, msg('join.keepAwake'), cause);
  }
}
