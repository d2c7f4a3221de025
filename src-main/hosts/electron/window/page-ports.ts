import { once } from 'node:events';
import { connect, type createConnection } from 'node:net';
import { MessageChannelMain, type MessagePortMain } from 'electron';
import { WebSocket } from 'ws';
import { connectTimeoutMs, controlPath } from '../../cli/connection/control-socket-path.ts';

/** Connects the page to the node. */
export class PagePorts {
  readonly #home: string;
  #isRunning = false;
  /** Only the newest request waits: an older one belongs to a page that has given up. */
  #waiting: ((port: MessagePortMain) => void) | null = null;

  constructor(home: string) {
    this.#home = home;
  }

  /** Calls `deliver` with a new port, as soon as the node runs. */
  request(deliver: (port: MessagePortMain) => void): void {
    this.#waiting = this.#isRunning ? null : deliver;
    // If the node has just stopped, the request waits for the next one.
    if (this.#isRunning) openPort(this.#home).then(deliver, () => (this.#waiting ??= deliver));
  }

  setRunning(isRunning: boolean): void {
    this.#isRunning = isRunning;
    if (isRunning && this.#waiting !== null) this.request(this.#waiting);
  }
}

/**
 * Relays a port to a WebSocket on the node's control socket. oRPC encodes messages alike on both, so they pass unchanged. Closing
 * either end closes the other.
 */
async function openPort(home: string): Promise<MessagePortMain> {
  const path = await controlPath(home);
  const socket = new WebSocket('ws://localhost/api/ws', {
    createConnection: (() => connect({ path })) as typeof createConnection,
    handshakeTimeout: connectTimeoutMs,
    perMessageDeflate: false,
  });
  await once(socket, 'open');
  const { port1: port, port2: pagePort } = new MessageChannelMain();
  socket.on('error', () => socket.terminate());
  socket.on('close', () => port.close());
  // A Buffer may be a view of a shared pool, all of which would be cloned into the page.
  socket.on('message', (data: Buffer, isBinary) => port.postMessage(isBinary ? new Uint8Array(data) : data.toString()));
  port.on('close', () => socket.close());
  port.on('message', ({ data }: { data: unknown }) => {
    if (typeof data === 'string' || data instanceof ArrayBuffer || ArrayBuffer.isView(data)) socket.send(data);
  });
  port.start();
  return pagePort;
}
