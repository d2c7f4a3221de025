import type { Connection, Stream } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { assert } from '../../../shared/assert.ts';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { Libp2pByteStream } from './byte-stream.ts';
import { bestConnection } from './connections.ts';
import type { SkeinNode } from './create-node.ts';
import { byteStreamsPerPeerMax, headerTimeoutMs, openTimeoutMs, serviceNameBytesMax } from './limits.ts';

export const byteStreamProtocol = '/skein/bytes/1';
type OpenOptions = NonNullable<Parameters<ByteStreams['open']>[2]>;
type ServiceHandler = (stream: ByteStream) => Promise<void>;

/** Whether a connection carries byte streams. Streams that are still negotiating their protocol count too. */
export const hasOpenByteStreams = ({ streams }: Connection): boolean =>
  streams.some((stream) => stream.protocol === byteStreamProtocol || !stream.protocol);

/**
 * Byte streams for named services, over one libp2p protocol. Each stream starts with a length byte and the service's
 * name.
 */
export class Libp2pByteStreams implements ByteStreams {
  readonly #logger: Logger;
  readonly #handlers = new Map<string, ServiceHandler>();
  /** The number of streams with each peer that are open or being opened. */
  readonly #openCounts = new Map<NodeId, number>();
  #node: SkeinNode | null = null;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  handle(service: string, handler: ServiceHandler): void {
    assert(isServiceName(service), `a service name has 1 to ${String(serviceNameBytesMax)} plain characters`);
    this.#handlers.set(service, handler);
  }

  isInExchange(peer: NodeId): boolean {
    return this.#openCounts.has(peer);
  }

  open(to: NodeId, service: string, options: OpenOptions = {}): Promise<ByteStream> {
    return this.#open(to, service, options);
  }

  /** Streams that use this connection, even if the peer has a better one. */
  over(connection: Connection): ByteStreams {
    return {
      open: (to, service, options = {}) => this.#open(to, service, options, connection),
      handle: (service, handler) => this.handle(service, handler),
    };
  }

  async #open(to: NodeId, service: string, options: OpenOptions, chosen?: Connection): Promise<ByteStream> {
    assert(isServiceName(service), `a service name has 1 to ${String(serviceNameBytesMax)} plain characters`);
    const timeout = AbortSignal.timeout(options.timeoutMs ?? openTimeoutMs);
    const signal = options.signal === undefined ? timeout : AbortSignal.any([timeout, options.signal]);
    this.#count(to, 1);
    try {
      const connection = chosen ?? bestConnection(this.#node?.getConnections(peerIdFromString(to)));
      if (connection === undefined) throw new Error('there is no connection');
      const stream = await connection.newStream(byteStreamProtocol, {
        signal,
        maxOutboundStreams: byteStreamsPerPeerMax,
      });
      const bytes = this.#wrapAndCount(to, stream);
      if (options.signal !== undefined) abortOnSignal(options.signal, stream, bytes);
      const name = Buffer.from(service);
      await bytes.write(Buffer.concat([Uint8Array.of(name.length), name]));
      return bytes;
    } catch (cause) {
      throw openFailure(to, service, { timedOut: timeout.aborted, cancelled: options.signal?.aborted === true, cause });
    } finally {
      this.#count(to, -1);
    }
  }

  async attach(node: SkeinNode): Promise<void> {
    this.#node = node;
    await node.handle(
      byteStreamProtocol,
      (stream, connection) => {
        const bytes = this.#wrapAndCount(nodeId(connection.remotePeer.toString()), stream);
        void this.#serve(bytes).catch((cause: unknown) => {
          this.#logger.debug('a request stream ended early', { cause: String(cause) });
          bytes.abort('the exchange failed');
        });
      },
      { maxInboundStreams: byteStreamsPerPeerMax, maxOutboundStreams: byteStreamsPerPeerMax },
    );
  }

  detach(): void {
    this.#node = null;
  }

  #wrapAndCount(peer: NodeId, stream: Stream): Libp2pByteStream {
    if (stream.status === 'open') {
      this.#count(peer, 1);
      stream.addEventListener('close', () => this.#count(peer, -1), { once: true });
    }
    return new Libp2pByteStream(peer, stream);
  }

  #count(peer: NodeId, change: 1 | -1): void {
    const count = (this.#openCounts.get(peer) ?? 0) + change;
    if (count > 0) this.#openCounts.set(peer, count);
    else this.#openCounts.delete(peer);
  }

  async #serve(bytes: Libp2pByteStream): Promise<void> {
    const timer = setTimeout(() => {
      bytes.abort('no service was named in time');
    }, headerTimeoutMs);
    const named = await readHeader(bytes).finally(() => {
      clearTimeout(timer);
    });
    const handler = named === null ? undefined : this.#handlers.get(named.service);
    if (named === null || handler === undefined) {
      bytes.abort('no such service');
      return;
    }
    await handler(named.rest);
    await bytes.closeWrite();
  }
}

/**
 * Aborts the stream when the signal fires; libp2p honours a signal only while opening. The listener is removed on
 * close, because the signal may live far longer than the stream.
 */
function abortOnSignal(signal: AbortSignal, stream: Stream, bytes: Libp2pByteStream): void {
  if (stream.status !== 'open') return;
  const end = (): void => {
    if (!bytes.closed) bytes.abort('cancelled');
  };
  signal.addEventListener('abort', end, { once: true });
  stream.addEventListener('close', () => signal.removeEventListener('abort', end), { once: true });
}

/** Reads the service name and returns the rest of the stream. */
async function readHeader(stream: Libp2pByteStream): Promise<{ service: string; rest: ByteStream } | null> {
  const iterator = stream.chunks[Symbol.asyncIterator]();
  let bytes = Buffer.alloc(0);
  for (;;) {
    const next = await iterator.next();
    if (next.done === true) return null;
    bytes = Buffer.concat([bytes, next.value]);
    const length = bytes[0] ?? 0;
    if (length === 0 || length > serviceNameBytesMax) return null;
    if (bytes.length <= length) continue;
    const service = bytes.toString('latin1', 1, length + 1);
    return { service, rest: withChunks(stream, restOf(bytes.subarray(length + 1), iterator)) };
  }
}

async function* restOf(first: Uint8Array, iterator: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  if (first.length > 0) yield first;
  for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) yield next.value;
}

const withChunks = (stream: Libp2pByteStream, chunks: AsyncIterable<Uint8Array>): ByteStream => ({
  peer: stream.peer,
  chunks,
  write: (bytes) => stream.write(bytes),
  closeWrite: () => stream.closeWrite(),
  abort: (reason) => {
    stream.abort(reason);
  },
});

const isServiceName = (service: string): boolean => /^[!-~]{1,64}$/.test(service);

function openFailure(
  to: NodeId,
  service: string,
  how: { readonly timedOut: boolean; readonly cancelled: boolean; readonly cause: unknown },
): FailureError {
  const { cause } = how;
  if (how.cancelled) return failureError('cancelled', msg('network.openCancelled', { service, to }), undefined, cause);
  if (how.timedOut)
    return failureError('timed-out', msg('network.openTimedOut', { to, service }), msg('disk.tryAgain'), cause);
  const reason = cause instanceof Error ? cause.message : String(cause);
  return failureError(
    'peer-unreachable',
    msg('network.serviceUnreachable', { to, service, reason }),
    msg('network.checkMachineIsOn'),
    cause,
  );
}
