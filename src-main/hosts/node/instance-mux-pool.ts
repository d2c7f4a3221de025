import { request as httpRequest, type IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { serviceCallHeaders } from '../../../shared/contract/service-calls.ts';
import type { ServiceEndpoint } from '../../api/service-interfaces.ts';
import { muxFrameKinds, CallMux, type MuxFrameKind } from '../call-mux.ts';
import type { ServiceHttpAgent, ServiceRequestArgs } from './service-http-agent.ts';

/**
 * Idle connections are closed as quickly as idle HTTP ones, because a caller's permission is checked only when one is
 * opened.
 */
const idleMs = 4_000;

/** Receives each frame of a response. If the connection breaks, the last frame is `failed`. */
type FrameHandler = (kind: MuxFrameKind, payload: Buffer) => void;

/** A multiplexed connection from this node to one service instance. */
export class InstanceMux {
  readonly #mux: CallMux;
  readonly #calls = new Map<number, FrameHandler>();
  readonly #idleTimer: NodeJS.Timeout;
  #lastCallId = 0;

  constructor(socket: Duplex, head: Buffer, closed: () => void) {
    this.#mux = new CallMux(socket, head, (call, kind, payload) => {
      const onFrame = this.#calls.get(call);
      if (kind === muxFrameKinds.whole || kind === muxFrameKinds.end || kind === muxFrameKinds.failed)
        this.#calls.delete(call);
      onFrame?.(kind, payload);
    });
    this.#idleTimer = setTimeout(() => {
      if (this.#calls.size === 0) this.#mux.close();
      else this.#idleTimer.refresh();
    }, idleMs).unref();
    this.#mux.onClose(() => {
      clearTimeout(this.#idleTimer);
      closed();
      for (const onFrame of this.#calls.values()) onFrame(muxFrameKinds.failed, Buffer.alloc(0));
      this.#calls.clear();
    });
  }

  /** Sends a request and returns its call id on this connection. */
  sendRequest(request: Buffer, onFrame: FrameHandler): number {
    // Wrapping around is safe, since four billion calls are never open at once.
    this.#lastCallId = (this.#lastCallId + 1) >>> 0;
    this.#calls.set(this.#lastCallId, onFrame);
    this.#idleTimer.refresh();
    this.#mux.send(this.#lastCallId, muxFrameKinds.ask, request);
    return this.#lastCallId;
  }

  grantCredit(call: number, payload: Buffer): void {
    this.#mux.send(call, muxFrameKinds.more, payload);
  }

  cancel(call: number): void {
    if (this.#calls.delete(call)) this.#mux.send(call, muxFrameKinds.leave);
  }
}

/**
 * Multiplexed connections to the service instances that advertise support in their HTTP responses. Calls never wait for
 * one to open; they use HTTP until it has.
 */
export class InstanceMuxPool {
  readonly #agent: ServiceHttpAgent;
  /** By instance id; null while the connection is being opened. */
  readonly #muxes = new Map<string, InstanceMux | null>();

  constructor(agent: ServiceHttpAgent) {
    this.#agent = agent;
  }

  get({ instance }: ServiceEndpoint): InstanceMux | null {
    return this.#muxes.get(instance) ?? null;
  }

  /** Opens a multiplexed connection if an HTTP response shows that its instance supports one. */
  openIfSupported(route: ServiceEndpoint, { headers }: IncomingMessage): void {
    const { instance } = route;
    if (headers[serviceCallHeaders.trunk] === undefined || this.#muxes.has(instance)) return;
    this.#muxes.set(instance, null);
    const close = (): void => void this.#muxes.delete(instance);
    const options: ServiceRequestArgs = {
      agent: this.#agent,
      endpoint: route,
      method: 'CONNECT',
      path: 'localhost:0',
      headers: { host: 'localhost' },
    };
    httpRequest(options)
      .on('connect', ({ statusCode }, socket, head) => {
        this.#muxes.set(instance, new InstanceMux(socket, head, close));
        if (statusCode !== 200) socket.destroy();
      })
      .on('error', close)
      .end();
  }
}
