import { randomBytes, randomUUID } from 'node:crypto';
import type { OnReadOpts, Socket } from 'node:net';
import { connect, createServer, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { backoffMs } from '../../../shared/domain/backoff.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { BulkConnection, BulkConnections } from '../../ports/bulk-connections.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { Endpoint } from './endpoint.ts';
import { ReceiveBuffer } from './receive-buffer.ts';
import { StreamBulkConnection } from './stream-bulk-connection.ts';
import { bulkConnectionError, TlsBulkConnection } from './tls-bulk-connection.ts';

/** The service that issues pre-shared keys. Machines without it do not support bulk connections. */
const keyService = 'line-key';
const keyBytes = 32;
/** How long an issued key stays valid. */
const keyLifeMs = 10_000;
const keysMax = 1_024;
const connectMs = 3_000;
/** The backoff before TLS is tried again with a peer. */
const tlsRetry = { firstMs: 5_000, longestMs: 600_000 };
/** The limit on bytes buffered while no read is pending: enough for the responses to a few pipelined requests. */
const bufferedBytesMax = 256 * 1_024;
/** The size of the one buffer that Node reuses for all reads of a socket. */
const readBytes = 64 * 1_024;

/** AES-GCM has hardware support. ChaCha20 is the fallback for TLS builds that lack the first suite, such as Electron's. */
const cipher = {
  ciphers: 'PSK-AES128-GCM-SHA256:ECDHE-PSK-CHACHA20-POLY1305',
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
} as const;

interface IssuedKey {
  readonly peer: NodeId;
  readonly service: string;
  readonly key: Buffer;
}

interface Key {
  readonly identity: string;
  readonly psk: Buffer;
}

export interface Libp2pBulkConnectionsOptions {
  readonly streams: ByteStreams;
  readonly logger: Logger;
  /** The endpoint at which a member currently listens; null unless it is connected directly. */
  readonly addressOf: (peer: NodeId) => Endpoint | null;
  /** Services whose clients resume after a broken connection. */
  readonly resumable: readonly string[];
}

/**
 * Bulk connections over TLS-PSK, on the port that libp2p listens on. Native TLS is about twenty times as fast as
 * libp2p's streams. Access is controlled by single-use keys, issued over the authenticated libp2p connection. If TLS
 * cannot connect, a slower libp2p stream is used instead.
 */
export class Libp2pBulkConnections implements BulkConnections {
  readonly #options: Libp2pBulkConnectionsOptions;
  readonly #handlers = new Map<string, (connection: BulkConnection) => Promise<void>>();
  readonly #issuedKeys = new Map<string, IssuedKey>();
  readonly #tlsBackoff = new Map<NodeId, { readonly failures: number; readonly until: number }>();
  readonly #claimed = new WeakMap<TLSSocket, IssuedKey>();
  readonly #open = new Map<TLSSocket, NodeId>();
  /** Per peer, aborts the resumable connections that run through a relay. */
  readonly #relayed = new Map<NodeId, AbortController>();
  readonly #server = createServer({
    ...cipher,
    pskCallback: (socket, identity) => this.#claim(socket, identity),
  });

  constructor(options: Libp2pBulkConnectionsOptions) {
    this.#options = options;
    options.streams.handle(keyService, (stream) => this.#issueKey(stream));
    // Either a client without a key or an abandoned connection. A client that had a key sees the error itself.
    this.#server.on('tlsClientError', (error) =>
      options.logger.debug('a bulk connection was refused', { reason: error.message }),
    );
    this.#server.on('secureConnection', (socket) => this.#serve(socket));
  }

  /** Takes over an incoming socket that starts with a TLS handshake. */
  accept(socket: Socket): void {
    this.#server.emit('connection', socket);
  }

  /** Closes the TLS connections with all peers for which `isMember` is false. */
  keepOnly(isMember: (peer: NodeId) => boolean): void {
    for (const [socket, peer] of this.#open) if (!isMember(peer)) socket.destroy();
  }

  /** Closes the peer's TLS connections, because TCP alone would take minutes to notice that it is gone. */
  peerDisconnected(peer: NodeId): void {
    this.keepOnly((other) => other !== peer);
    this.#tlsBackoff.delete(peer);
  }

  /** Breaks resumable relayed transfers, so that they continue on the faster path. */
  peerConnectedDirectly(peer: NodeId): void {
    this.#relayed.get(peer)?.abort();
    this.#relayed.delete(peer);
  }

  handle(service: string, handler: (connection: BulkConnection) => Promise<void>): void {
    this.#handlers.set(service, handler);
    this.#options.streams.handle(streamServiceName(service), (stream) => handler(new StreamBulkConnection(stream)));
  }

  async open(to: NodeId, service: string, signal: AbortSignal, isSmallTransfer = false): Promise<BulkConnection> {
    const { logger, addressOf } = this.#options;
    const address = isSmallTransfer ? null : addressOf(to);
    const before = this.#tlsBackoff.get(to);
    if (address !== null && (before === undefined || before.until <= Date.now())) {
      const key = await this.#requestKey(to, service, signal);
      try {
        const connection = await this.#connect(to, address, key, signal);
        this.#tlsBackoff.delete(to);
        return connection;
      } catch (error) {
        if (signal.aborted) throw error;
        logger.debug('could not open a bulk connection; using the main connection', {
          peer: to,
          reason: String(error),
        });
        // Back off gradually: at first, a peer that has just gone offline looks the same as one behind a firewall.
        const failures = (before?.failures ?? 0) + 1;
        this.#tlsBackoff.set(to, { failures, until: Date.now() + backoffMs(tlsRetry, failures) });
      }
    }
    return this.#openOverStream(to, service, signal);
  }

  /**
   * Opens the fallback stream. A stream is aborted when its signal fires, so the caller's signal, which only limits the
   * opening, is detached afterwards.
   */
  async #openOverStream(to: NodeId, service: string, signal: AbortSignal): Promise<BulkConnection> {
    const { streams, addressOf, resumable } = this.#options;
    const opening = new AbortController();
    const cancel = (): void => opening.abort();
    const signals = [opening.signal];
    if (resumable.includes(service) && addressOf(to) === null) {
      const relayed = this.#relayed.get(to) ?? new AbortController();
      this.#relayed.set(to, relayed);
      signals.push(relayed.signal);
    }
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel);
    try {
      return new StreamBulkConnection(
        await streams.open(to, streamServiceName(service), { signal: AbortSignal.any(signals) }),
      );
    } finally {
      signal.removeEventListener('abort', cancel);
    }
  }

  #connect(to: NodeId, address: Endpoint, { identity, psk }: Key, signal: AbortSignal): Promise<BulkConnection> {
    const receiveBuffer = new ReceiveBuffer(to, bufferedBytesMax);
    return new Promise((resolve, reject) => {
      const options: ConnectionOptions & { readonly onread: OnReadOpts } = {
        ...cipher,
        ...address,
        // Both ends prove that they know the key; there are no certificates.
        checkServerIdentity: () => undefined,
        pskCallback: () => ({ identity, psk }),
        onread: {
          buffer: Buffer.allocUnsafeSlow(readBytes),
          callback: (count, buffer) => receiveBuffer.push(buffer.subarray(0, count)),
        },
      };
      const socket = connect(options).setNoDelay();
      const giveUp = (): void => void socket.destroy(new Error('timed out or cancelled'));
      const timer = setTimeout(giveUp, connectMs);
      signal.addEventListener('abort', giveUp, { once: true });
      const connection = new TlsBulkConnection(to, socket, receiveBuffer);
      const failed = (error: Error): void => {
        clearTimeout(timer);
        reject(bulkConnectionError(to, error));
      };
      socket.once('error', failed);
      socket.once('secureConnect', () => {
        clearTimeout(timer);
        // The signal only limits the opening and must not close the established connection.
        signal.removeEventListener('abort', giveUp);
        socket.removeListener('error', failed);
        this.#track(socket, to);
        resolve(connection);
      });
      socket.once('close', () => signal.removeEventListener('abort', giveUp));
    });
  }

  async #requestKey(to: NodeId, service: string, signal: AbortSignal): Promise<Key> {
    const stream = new StreamBulkConnection(await this.#options.streams.open(to, keyService, { signal }));
    const name = Buffer.from(service);
    await stream.write(Buffer.concat([Uint8Array.of(name.length), name]));
    const answer = Buffer.alloc(identityBytes + keyBytes);
    await stream.read(answer);
    stream.close();
    return { identity: answer.toString('latin1', 0, identityBytes), psk: answer.subarray(identityBytes) };
  }

  async #issueKey(stream: ByteStream): Promise<void> {
    const connection = new StreamBulkConnection(stream);
    const length = Buffer.alloc(1);
    await connection.read(length);
    const service = Buffer.alloc(length[0] ?? 0);
    await connection.read(service);
    if (!this.#handlers.has(service.toString()) || this.#issuedKeys.size >= keysMax)
      throw failureError('limit-reached', msg('network.noBulkConnection'));
    const identity = randomUUID();
    const key = randomBytes(keyBytes);
    this.#issuedKeys.set(identity, { peer: stream.peer, service: service.toString(), key });
    setTimeout(() => this.#issuedKeys.delete(identity), keyLifeMs).unref();
    await stream.write(Buffer.concat([Buffer.from(identity), key]));
  }

  /** Looks up and consumes a single-use key. */
  #claim(socket: TLSSocket, identity: string): Buffer | null {
    const issued = this.#issuedKeys.get(identity);
    if (issued === undefined) return null;
    this.#issuedKeys.delete(identity);
    this.#claimed.set(socket, issued);
    return issued.key;
  }

  #serve(socket: TLSSocket): void {
    const issued = this.#claimed.get(socket);
    const handler = issued === undefined ? undefined : this.#handlers.get(issued.service);
    if (issued === undefined || handler === undefined) return void socket.destroy();
    const receiveBuffer = new ReceiveBuffer(issued.peer, bufferedBytesMax);
    const connection = new TlsBulkConnection(issued.peer, socket, receiveBuffer);
    socket.on('data', (bytes: Buffer) => {
      if (!receiveBuffer.push(bytes)) socket.pause();
    });
    this.#track(socket, issued.peer);
    handler(connection)
      .catch((error: unknown) =>
        this.#options.logger.debug('a bulk connection ended early', { peer: issued.peer, reason: String(error) }),
      )
      .finally(() => connection.close());
  }

  #track(socket: TLSSocket, peer: NodeId): void {
    this.#open.set(socket, peer);
    socket.once('close', () => this.#open.delete(socket));
  }
}

const identityBytes = randomUUID().length;

/** The name of a service when it runs over the fallback stream. */
const streamServiceName = (service: string): string => `line-${service}`;
