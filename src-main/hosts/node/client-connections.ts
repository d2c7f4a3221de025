import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { serviceCallHeaders } from '../../../shared/contract/service-calls.ts';
import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { english } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { Caller } from '../../api/caller.ts';
import { readKernelFile } from '../../os/kernel-files.ts';
import { failureStatus } from './failure-status.ts';
import { sendJson } from './web-guard.ts';

export interface ClientLimits {
  /** Connections that have made a call that waits, such as a subscription. */
  readonly waitingMax: number;
  /** All connections. The difference is reserved for short calls. */
  readonly connectionsMax: number;
  /** A connection that has been idle for this long, and has never waited, gives way to a new one. */
  readonly idleMsMin: number;
}

/** A low limit on open files lowers these too, so that the node's two servers leave it enough for its own work. */
export function defaultClientLimits(): ClientLimits {
  const openFilesMax = Number(/^Max open files +(\d+)/m.exec(readKernelFile('/proc/self/limits'))?.[1] ?? Infinity);
  return {
    waitingMax: Math.min(1_000, Math.floor(openFilesMax / 4)),
    connectionsMax: Math.min(2_000, Math.floor(openFilesMax / 3)),
    idleMsMin: 1_000,
  };
}

/** After a restart all waiting clients connect at once. The system may lower this. */
export const listenBacklog = 4_096;

/**
 * Admission control for one server. Only some of its connections may wait, so that short commands such as `cancel` always
 * get through. A client over a limit is answered with `limit-reached`: it would take a closed connection for a stopped node.
 */
export class ClientConnections {
  readonly #limits: ClientLimits;
  /** The admitted connections, oldest first. */
  readonly #callers = new Map<Duplex, Caller>();
  /** A connection keeps its place until it closes, so that no command is refused between two of its steps. */
  readonly #waiting = new Set<Duplex>();
  readonly #lastActiveAt = new WeakMap<Duplex, number>();

  constructor(server: Server, limits: ClientLimits) {
    this.#limits = limits;
    // A connection that is refused stays open until its request has arrived.
    server.maxConnections = Math.ceil(limits.connectionsMax * 1.25);
    server.on('connection', (socket) => this.#add(socket));
  }

  get count(): number {
    return this.#callers.size;
  }

  /** Counts a request until its response has ended. Returns null if it has been answered with a refusal. */
  admitRequest(request: IncomingMessage, response: ServerResponse): Caller | null {
    const caller = this.#callers.get(request.socket);
    if (caller === undefined) return refuseRequest(response, this.#tooManyConnections());
    const end = caller.begin('short');
    if (!end.ok) return refuseRequest(response, end.failure);
    response.once('close', end.value);
    return caller;
  }

  /** A call of a service may wait for as long as the service takes. Returns false if it has been answered with a refusal. */
  admitServiceCall(request: IncomingMessage, response: ServerResponse): boolean {
    const failure = this.#refuseWaiting(request.socket);
    if (failure !== null) refuseRequest(response, failure);
    return failure === null;
  }

  /** Returns null if the upgrade has been answered with a refusal. */
  admitUpgrade(socket: Duplex, { waits = false } = {}): Caller | null {
    const caller = this.#callers.get(socket);
    if (caller === undefined) return refuseUpgrade(socket, this.#tooManyConnections());
    const failure = waits ? this.#refuseWaiting(socket) : null;
    return failure === null ? caller : refuseUpgrade(socket, failure);
  }

  /** For a further connection of a client that already waits, such as its terminal: it counts, but is never refused. */
  countAsWaiting(socket: Duplex): void {
    if (this.#callers.has(socket)) this.#waiting.add(socket);
  }

  #add(socket: Duplex): void {
    if (this.#callers.size >= this.#limits.connectionsMax && !this.#closeOneIdle()) return;
    const touch = (): void => void this.#lastActiveAt.set(socket, performance.now());
    touch();
    this.#callers.set(socket, new Caller({ refuseWaiting: () => this.#refuseWaiting(socket), onCallEnded: touch }));
    socket.once('close', () => {
      this.#callers.delete(socket);
      this.#waiting.delete(socket);
    });
  }

  /** A client connects again at its next call. */
  #closeOneIdle(): boolean {
    for (const [socket, caller] of this.#callers) {
      const idleMs = performance.now() - (this.#lastActiveAt.get(socket) ?? 0);
      if (this.#waiting.has(socket) || caller.openCalls > 0 || idleMs < this.#limits.idleMsMin) continue;
      this.#callers.delete(socket);
      socket.destroy();
      return true;
    }
    return false;
  }

  #refuseWaiting(socket: Duplex): Failure | null {
    const max = this.#limits.waitingMax;
    if (!this.#waiting.has(socket) && this.#waiting.size >= max)
      return makeFailure('limit-reached', msg('node.tooManyWaiting', { max }), msg('node.endWaiting'));
    this.countAsWaiting(socket);
    return null;
  }

  #tooManyConnections(): Failure {
    const max = this.#limits.connectionsMax;
    return makeFailure('limit-reached', msg('node.tooManyConnections', { max }), msg('node.tryAgainShortly'));
  }
}

function refuseRequest(response: ServerResponse, failure: Failure): null {
  response.setHeader('connection', 'close');
  // Tells a caller of a service that the answer is not the service's.
  response.setHeader(serviceCallHeaders.failure, failure.code);
  sendJson(response, failureStatus[failure.code], { error: english(failure) });
  return null;
}

function refuseUpgrade(socket: Duplex, failure: Failure): null {
  const body = `${JSON.stringify({ error: english(failure) })}\n`;
  const head = [
    'HTTP/1.1 429 Too Many Requests',
    'connection: close',
    'content-type: application/json; charset=utf-8',
    `content-length: ${Buffer.byteLength(body)}`,
  ];
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`, () => socket.destroy());
  return null;
}
