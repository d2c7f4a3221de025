import type { Socket } from 'node:net';
import type { MultiaddrConnection, Upgrader } from '@libp2p/interface';
import { assert } from '../../../shared/assert.ts';
import type { Cable } from '../../ports/network-cable.ts';
import { silentSocketsMax, cablePullMsMax } from './limits.ts';

/** A libp2p connection with the `sendReset` method that its public interface omits. */
type RawConnection = MultiaddrConnection & { sendReset(error: Error): void };

/**
 * Fault injection that simulates a pulled network cable. Closing a socket would notify the peer at once, so connections
 * are aborted only locally and their sockets stay open and silent. The resets are sent when the cable is plugged in
 * again, unless the peers have timed out by then.
 */
export class SimulatedCable implements Cable {
  readonly #connections = new Set<RawConnection>();
  readonly #listeners = new Set<() => void>();
  readonly #ignoredSockets = new Set<Socket>();
  /** The resets to send when the cable is plugged in again. */
  #deferredResets: (() => void)[] = [];
  #end: { readonly at: number; readonly timer: NodeJS.Timeout } | null = null;

  get isOut(): boolean {
    return this.#end !== null;
  }

  get leftMs(): number | null {
    return this.#end === null ? null : Math.max(0, this.#end.at - performance.now());
  }

  pull(forMs: number): void {
    assert(forMs > 0 && forMs <= cablePullMsMax, 'a cable is pulled for a time that ends');
    if (this.#end !== null) clearTimeout(this.#end.timer);
    this.#end = { at: performance.now() + forMs, timer: setTimeout(() => this.plugIn(), forMs) };
    for (const raw of this.#connections) this.#cut(raw);
    this.#notify();
  }

  plugIn(): void {
    if (this.#end === null) return;
    clearTimeout(this.#end.timer);
    this.#end = null;
    for (const send of this.#deferredResets) send();
    this.#deferredResets = [];
    for (const socket of this.#ignoredSockets) socket.destroy();
    this.#notify();
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Wraps an upgrader so that its connections are cut when this cable is pulled. */
  wrapUpgrader(upgrader: Upgrader): Upgrader {
    return {
      upgradeInbound: (connection, options) => {
        this.#track(connection);
        return upgrader.upgradeInbound(connection, options);
      },
      upgradeOutbound: (connection, options) => {
        this.#track(connection);
        return upgrader.upgradeOutbound(connection, options);
      },
      createInboundAbortSignal: (signal) => upgrader.createInboundAbortSignal(signal),
      getStreamMuxers: () => upgrader.getStreamMuxers(),
      getConnectionEncrypters: () => upgrader.getConnectionEncrypters(),
    };
  }

  /** Holds a socket that connects while the cable is out, and never answers it. */
  ignore(socket: Socket): void {
    if (this.#ignoredSockets.size >= silentSocketsMax) return void socket.destroy();
    this.#ignoredSockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.once('close', () => this.#ignoredSockets.delete(socket));
    socket.resume();
  }

  #track(connection: MultiaddrConnection): void {
    const raw = connection as RawConnection;
    this.#connections.add(raw);
    raw.addEventListener('close', () => this.#connections.delete(raw));
    if (this.isOut) this.#cut(raw);
  }

  #cut(raw: RawConnection): void {
    const error = new Error('the network cable was pulled');
    const sendReset = raw.sendReset.bind(raw);
    raw.sendReset = () => void this.#deferredResets.push(() => sendReset(error));
    // Abort the transport connection before the layers above it, so that they cannot send a goodbye over it.
    raw.abort(error);
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }
}
