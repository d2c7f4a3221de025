import { Server, type AddressInfo, type Socket } from 'node:net';
import { tcp } from '@libp2p/tcp';
import { plainHost } from './connections.ts';
import { parseMultiaddr } from './endpoint.ts';
import { silentSocketsMax } from './limits.ts';
import type { SimulatedCable } from './simulated-cable.ts';

/**
 * The first byte of a TLS connection (RFC 8446, section 5.1). A libp2p connection starts with the length of its
 * multistream header instead.
 */
const tlsHandshake = 22;
/** A socket that sends nothing for this long is closed. */
const firstByteMs = 5_000;

type Transport = ReturnType<ReturnType<typeof tcp>>;

interface SharedTcpOptions {
  /** Undefined: one dual-stack socket, or an IPv4 one where the system has no IPv6. */
  readonly listenHost: string | undefined;
  readonly onListening: (port: number) => void;
  readonly onTls: (socket: Socket) => void;
  readonly cable: SimulatedCable;
}

/**
 * libp2p's TCP transport, except that connections that start with a TLS handshake go to `onTls`. Sharing one port means
 * that one firewall rule is enough. All connections pass through `cable`.
 */
export function sharedTcp({ listenHost, onListening, onTls, cable }: SharedTcpOptions): ReturnType<typeof tcp> {
  // libp2p passes these options to `net`. A `host` here overrides the multiaddr, whose zone libp2p would ignore.
  const listenOpts = { noDelay: true, host: listenHost, ipv6Only: listenHost === '::' };
  const create = tcp({ dialOpts: { noDelay: true }, listenOpts });
  return (components): Transport => {
    const transport = create(components);
    const dial = transport.dial.bind(transport);
    transport.dial = async (address, dialOptions) => {
      if (cable.isOut) throw new Error('the network cable is out');
      return dial(address, {
        ...dialOptions,
        ...parseMultiaddr(address.toString()),
        upgrader: cable.wrapUpgrader(dialOptions.upgrader),
      });
    };
    const listen = transport.createListener.bind(transport);
    transport.createListener = (listenerOptions) => {
      const listener = listen({ ...listenerOptions, upgrader: cable.wrapUpgrader(listenerOptions.upgrader) });
      const server = 'server' in listener ? listener.server : null;
      if (!(server instanceof Server)) return listener;
      server.prependListener('listening', () => onListening((server.address() as AddressInfo).port));
      const silent = routeByFirstByte(server, onTls, cable);
      const close = listener.close.bind(listener);
      listener.close = () => {
        // Closing the server waits for all its sockets.
        for (const socket of silent) socket.destroy();
        return close();
      };
      return listener;
    };
    return transport;
  };
}

/**
 * Routes each incoming socket to TLS or libp2p by its first byte. Returns the live set of sockets that have sent
 * nothing yet.
 */
function routeByFirstByte(server: Server, onTls: (socket: Socket) => void, cable: SimulatedCable): ReadonlySet<Socket> {
  const others = server.listeners('connection') as ((socket: Socket) => void)[];
  const silent = new Set<Socket>();
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    const drop = (): void => void socket.destroy();
    if (cable.isOut) return cable.ignore(socket);
    if (silent.size >= silentSocketsMax) return drop();
    silent.add(socket);
    socket.setTimeout(firstByteMs, drop);
    socket.once('error', drop);
    socket.once('close', () => silent.delete(socket));
    socket.once('data', (first: Buffer) => {
      silent.delete(socket);
      // libp2p throws if it is given a socket after the server has closed.
      if (!server.listening) return drop();
      socket.pause();
      socket.removeListener('error', drop);
      socket.removeListener('timeout', drop);
      socket.setTimeout(0);
      if (cable.isOut) return cable.ignore(socket);
      socket.unshift(first);
      if (first[0] === tlsHandshake) return onTls(socket);
      // libp2p drops a connection whose address has a zone.
      Object.defineProperty(socket, 'remoteAddress', { value: plainHost(socket.remoteAddress) });
      for (const listener of others) listener.call(server, socket);
      socket.resume();
    });
  });
  return silent;
}
