import { Server, type AddressInfo, type Socket } from 'node:net';
import { tcp } from '@libp2p/tcp';
import { plainHost } from './connections.ts';
import { endpointOf } from './endpoint.ts';
import { silentSocketsMax } from './limits.ts';
import type { NetworkCable } from './network-cable.ts';

/** The first byte of a TLS connection (RFC 8446, section 5.1); one of libp2p begins with the length of its first line. */
const tlsHandshake = 22;
/** A machine that connects and says nothing is let go. */
const firstByteMs = 5_000;

type Transport = ReturnType<ReturnType<typeof tcp>>;

interface SharedTcpOptions {
  /** Undefined: one dual-stack socket, or an IPv4 one where the system has no IPv6. */
  readonly listenHost: string | undefined;
  readonly onListening: (port: number) => void;
  readonly onTls: (socket: Socket) => void;
  readonly cable: NetworkCable;
}

/**
 * The library's transport, except that connections that begin with TLS go to `onTls`: a machine listens on one port only, so
 * that one rule in a firewall is enough. All of it runs over `cable`.
 */
export function sharedTcp({ listenHost, onListening, onTls, cable }: SharedTcpOptions): ReturnType<typeof tcp> {
  // The library passes its options on to `net`. A `host` there overrides the multiaddr, whose zone it would ignore.
  const listenOpts = { noDelay: true, host: listenHost, ipv6Only: listenHost === '::' };
  const create = tcp({ dialOpts: { noDelay: true }, listenOpts });
  return (components): Transport => {
    const transport = create(components);
    const dial = transport.dial.bind(transport);
    transport.dial = async (address, dialOptions) => {
      if (cable.isOut) throw new Error('the network cable is out');
      return dial(address, {
        ...dialOptions,
        ...endpointOf(address.toString()),
        upgrader: cable.through(dialOptions.upgrader),
      });
    };
    const listen = transport.createListener.bind(transport);
    transport.createListener = (listenerOptions) => {
      const listener = listen({ ...listenerOptions, upgrader: cable.through(listenerOptions.upgrader) });
      const server = 'server' in listener ? listener.server : null;
      if (!(server instanceof Server)) return listener;
      server.prependListener('listening', () => onListening((server.address() as AddressInfo).port));
      const silent = divide(server, onTls, cable);
      const close = listener.close.bind(listener);
      listener.close = () => {
        // The end of the server waits for everybody on it.
        for (const socket of silent) socket.destroy();
        return close();
      };
      return listener;
    };
    return transport;
  };
}

/** Answers those that have said nothing yet. */
function divide(server: Server, onTls: (socket: Socket) => void, cable: NetworkCable): ReadonlySet<Socket> {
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
      // The library throws at what comes after the end.
      if (!server.listening) return drop();
      socket.pause();
      socket.removeListener('error', drop);
      socket.removeListener('timeout', drop);
      socket.setTimeout(0);
      if (cable.isOut) return cable.ignore(socket);
      socket.unshift(first);
      if (first[0] === tlsHandshake) return onTls(socket);
      // The library drops a connection whose address has a zone.
      Object.defineProperty(socket, 'remoteAddress', { value: plainHost(socket.remoteAddress) });
      for (const take of others) take.call(server, socket);
      socket.resume();
    });
  });
  return silent;
}
