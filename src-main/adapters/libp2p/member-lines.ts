import { randomBytes, randomUUID } from 'node:crypto';
import type { OnReadOpts, Socket } from 'node:net';
import { connect, createServer, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Line, Lines } from '../../ports/lines.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { Endpoint } from './endpoint.ts';
import { Filling } from './filling.ts';
import { StreamLine } from './stream-line.ts';
import { lineBroke, TlsLine } from './tls-line.ts';

/** Hands out keys for lines. Machines that do not know it have no lines. */
const keyService = 'line-key';
const keyBytes = 32;
/** Time between getting a key and using it. */
const keyLifeMs = 10_000;
const keysMax = 1_024;
const connectMs = 3_000;
/** Until a machine to which no line of its own could be made is asked for one again; each time twice as long. */
const withoutLineMs = 5_000;
const withoutLineMsMax = 600_000;
/** What arrives while nobody reads: the answers to a few questions asked ahead. */
const keptMax = 256 * 1_024;
/** The library reads into one buffer again and again. */
const readBytes = 64 * 1_024;

/** The cipher that processors have instructions for; the other is for programs whose TLS lacks it, as Electron's does. */
const cipher = {
  ciphers: 'PSK-AES128-GCM-SHA256:ECDHE-PSK-CHACHA20-POLY1305',
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
} as const;

interface Offered {
  readonly peer: NodeId;
  readonly service: string;
  readonly key: Buffer;
}

interface Key {
  readonly identity: string;
  readonly psk: Buffer;
}

export interface MemberLinesOptions {
  readonly streams: ByteStreams;
  readonly logger: Logger;
  /** Where a member listens, as it is reached now; null while it is not connected directly. */
  readonly addressOf: (peer: NodeId) => Endpoint | null;
  /** Services whose clients resume after a broken line. */
  readonly resumable: readonly string[];
}

/**
 * Lines over TLS, to the port that the machine listens on anyway. Its system does the work for the bytes, some twenty times
 * as fast as what the other protocols run over. Who may have a line is decided there: its key is made for one use and
 * told over the connection that has proved who asks. Where none can be made, a slower one over that connection serves.
 */
export class MemberLines implements Lines {
  readonly #options: MemberLinesOptions;
  readonly #handlers = new Map<string, (line: Line) => Promise<void>>();
  readonly #offered = new Map<string, Offered>();
  readonly #without = new Map<NodeId, { readonly waitMs: number; readonly until: number }>();
  readonly #claimed = new WeakMap<TLSSocket, Offered>();
  readonly #open = new Map<TLSSocket, NodeId>();
  /** Aborts the resumable lines that run through a relay. */
  readonly #relayed = new Map<NodeId, AbortController>();
  readonly #server = createServer({
    ...cipher,
    pskCallback: (socket, identity) => this.#claim(socket, identity),
  });

  constructor(options: MemberLinesOptions) {
    this.#options = options;
    options.streams.handle(keyService, (stream) => this.#offer(stream));
    // A stranger, or a line that was given up: whoever had the key sees it at the other end.
    this.#server.on('tlsClientError', (error) => options.logger.debug('a line was refused', { reason: error.message }));
    this.#server.on('secureConnection', (socket) => this.#serve(socket));
  }

  /** Takes a connection to the port of this machine that begins with TLS. */
  accept(socket: Socket): void {
    this.#server.emit('connection', socket);
  }

  /** Ends the lines with machines that are no members any more. */
  keepOnly(isMember: (peer: NodeId) => boolean): void {
    for (const [socket, peer] of this.#open) if (!isMember(peer)) socket.destroy();
  }

  /** TCP alone would take minutes to notice that the peer is gone. */
  peerDisconnected(peer: NodeId): void {
    this.keepOnly((other) => other !== peer);
    this.#without.delete(peer);
  }

  /** Breaks resumable relayed transfers, so that they continue on the faster path. */
  peerConnectedDirectly(peer: NodeId): void {
    this.#relayed.get(peer)?.abort();
    this.#relayed.delete(peer);
  }

  handle(service: string, handler: (line: Line) => Promise<void>): void {
    this.#handlers.set(service, handler);
    this.#options.streams.handle(lineService(service), (stream) => handler(new StreamLine(stream)));
  }

  async open(to: NodeId, service: string, signal: AbortSignal, isForLittle = false): Promise<Line> {
    const { logger, addressOf } = this.#options;
    const address = isForLittle ? null : addressOf(to);
    const before = this.#without.get(to);
    if (address !== null && (before === undefined || before.until <= Date.now())) {
      const key = await this.#askKey(to, service, signal);
      try {
        const line = await this.#connect(to, address, key, signal);
        this.#without.delete(to);
        return line;
      } catch (error) {
        if (signal.aborted) throw error;
        logger.debug('no line of its own to a machine', { peer: to, reason: String(error) });
        // A machine that has just gone is no different at first from one behind a firewall.
        const waitMs = Math.min(withoutLineMsMax, 2 * (before?.waitMs ?? withoutLineMs / 2));
        this.#without.set(to, { waitMs, until: Date.now() + waitMs });
      }
    }
    return this.#openOverStream(to, service, signal);
  }

  /** A stream ends with its signal, but the caller's signal only limits the opening. */
  async #openOverStream(to: NodeId, service: string, signal: AbortSignal): Promise<Line> {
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
      return new StreamLine(await streams.open(to, lineService(service), { signal: AbortSignal.any(signals) }));
    } finally {
      signal.removeEventListener('abort', cancel);
    }
  }

  #connect(to: NodeId, address: Endpoint, { identity, psk }: Key, signal: AbortSignal): Promise<Line> {
    const filling = new Filling(to, keptMax);
    return new Promise((resolve, reject) => {
      const options: ConnectionOptions & { readonly onread: OnReadOpts } = {
        ...cipher,
        ...address,
        // Both ends prove that they know the key; there are no certificates.
        checkServerIdentity: () => undefined,
        pskCallback: () => ({ identity, psk }),
        onread: {
          buffer: Buffer.allocUnsafeSlow(readBytes),
          callback: (count, buffer) => filling.take(buffer.subarray(0, count)),
        },
      };
      const socket = connect(options);
      const giveUp = (): void => void socket.destroy(new Error('it took too long, or is no longer wanted'));
      const timer = setTimeout(giveUp, connectMs);
      signal.addEventListener('abort', giveUp, { once: true });
      const line = new TlsLine(to, socket, filling);
      const failed = (error: Error): void => {
        clearTimeout(timer);
        reject(lineBroke(to, error));
      };
      socket.once('error', failed);
      socket.once('secureConnect', () => {
        clearTimeout(timer);
        // What was asked for is there: a limit for that must not end it later.
        signal.removeEventListener('abort', giveUp);
        socket.removeListener('error', failed);
        this.#keep(socket, to);
        resolve(line);
      });
      socket.once('close', () => signal.removeEventListener('abort', giveUp));
    });
  }

  async #askKey(to: NodeId, service: string, signal: AbortSignal): Promise<Key> {
    const stream = new StreamLine(await this.#options.streams.open(to, keyService, { signal }));
    const name = Buffer.from(service);
    await stream.write(Buffer.concat([Uint8Array.of(name.length), name]));
    const answer = Buffer.alloc(identityBytes + keyBytes);
    await stream.read(answer);
    stream.close();
    return { identity: answer.toString('latin1', 0, identityBytes), psk: answer.subarray(identityBytes) };
  }

  async #offer(stream: ByteStream): Promise<void> {
    const line = new StreamLine(stream);
    const length = Buffer.alloc(1);
    await line.read(length);
    const service = Buffer.alloc(length[0] ?? 0);
    await line.read(service);
    if (!this.#handlers.has(service.toString()) || this.#offered.size >= keysMax)
      throw new FailureError({ code: 'limit-reached', message: 'no line for that' });
    const identity = randomUUID();
    const key = randomBytes(keyBytes);
    this.#offered.set(identity, { peer: stream.peer, service: service.toString(), key });
    setTimeout(() => this.#offered.delete(identity), keyLifeMs).unref();
    await stream.write(Buffer.concat([Buffer.from(identity), key]));
  }

  /** Each key is good once. */
  #claim(socket: TLSSocket, identity: string): Buffer | null {
    const offered = this.#offered.get(identity);
    if (offered === undefined) return null;
    this.#offered.delete(identity);
    this.#claimed.set(socket, offered);
    return offered.key;
  }

  #serve(socket: TLSSocket): void {
    const offered = this.#claimed.get(socket);
    const handler = offered === undefined ? undefined : this.#handlers.get(offered.service);
    if (offered === undefined || handler === undefined) return void socket.destroy();
    const filling = new Filling(offered.peer, keptMax);
    const line = new TlsLine(offered.peer, socket, filling);
    socket.on('data', (bytes: Buffer) => {
      if (!filling.take(bytes)) socket.pause();
    });
    this.#keep(socket, offered.peer);
    handler(line)
      .catch((error: unknown) =>
        this.#options.logger.debug('a line ended early', { peer: offered.peer, reason: String(error) }),
      )
      .finally(() => line.close());
  }

  #keep(socket: TLSSocket, peer: NodeId): void {
    this.#open.set(socket, peer);
    socket.once('close', () => this.#open.delete(socket));
  }
}

const identityBytes = randomUUID().length;

/** Over a stream, the service has a name of its own there. */
const lineService = (service: string): string => `line-${service}`;
