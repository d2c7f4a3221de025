/**
 * Circuit relay v2 among members: each one relays for all others, without limits on time or data.
 *
 * Membership stands in for reservations. Requested ones would cost an exchange for every pair of members, and they end
 * their circuits when they expire, even if renewed (`reset` in retimeable-signal 1.0.1 leaves the previous timer running).
 */
import { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2';
import type { CircuitRelayServerComponents, CircuitRelayTransportComponents } from '@libp2p/circuit-relay-v2';
import type { Connection, Stream, Transport } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { Libp2pByteStream } from './byte-stream.ts';
import { bestOf, internalsOf, overriding, peerOf } from './connections.ts';
import { dialTimeoutMs } from './limits.ts';
import { saveWindowUpdates } from './window-updates.ts';

/** Per connection: one to each other member, with room for duplicates. libp2p's default is 32. */
const circuitsMax = 256;

type Components = CircuitRelayServerComponents & CircuitRelayTransportComponents;
type ConnectionManager = Components['connectionManager'];

export interface RelayService {
  /** Connects to `target` through a directly connected member. */
  dialThrough(relay: NodeId, target: NodeId): Promise<Connection>;
}

/** The library takes a peer's oldest connection, which may be dead or itself relayed, and dials if there is none. */
const directOnly = (manager: ConnectionManager): ConnectionManager =>
  overriding(manager, {
    getConnections: (peer) => {
      const best = bestOf(manager.getConnections(peer));
      return best?.direct === true ? [best] : [];
    },
    openConnection: () => Promise.reject(new Error('the relay is not connected')),
  });

export const relayTransport = (components: CircuitRelayTransportComponents): Transport =>
  circuitRelayTransport({ maxInboundStopStreams: circuitsMax, maxOutboundStopStreams: circuitsMax })(
    overriding(components, {
      connectionManager: directOnly(components.connectionManager),
      // Otherwise each incoming circuit makes the library request a reservation.
      transportManager: overriding(components.transportManager, { listen: () => Promise.resolve() }),
    }),
  );

export function relayService(components: Components): RelayService {
  const server = circuitRelayServer({
    hopTimeout: dialTimeoutMs,
    maxInboundHopStreams: circuitsMax,
    maxOutboundHopStreams: circuitsMax,
    maxOutboundStopStreams: circuitsMax,
  })(overriding(components, { connectionManager: directOnly(components.connectionManager) }));
  boundBuffers(server as unknown as ServerInternals);
  const nothing = (): void => undefined;
  components.events.addEventListener('connection:open', ({ detail: connection }) => {
    const { remotePeer, remoteAddr } = connection;
    const { stream } = internalsOf(connection).maConn;
    if (stream !== undefined) saveWindowUpdates(stream);
    const signal = Object.assign(new AbortController().signal, { reset: nothing, clear: nothing });
    server.reservations.set(remotePeer, { addr: remoteAddr, expiry: new Date('9999'), signal });
  });
  components.events.addEventListener('peer:disconnect', ({ detail }) => server.reservations.delete(detail));
  return Object.assign(server, {
    // Bypasses the dial queue, in which a direct dial of the same peer would wait behind this one.
    dialThrough: (relay: NodeId, target: NodeId) =>
      components.transportManager.dial(multiaddr(`/p2p/${relay}/p2p-circuit/p2p/${target}`), {
        signal: AbortSignal.timeout(dialTimeoutMs),
      }),
  });
}

/** Where the server obtains the two streams of a circuit. */
interface ServerInternals {
  handleConnect(hop: { connection: Connection; stream: { unwrap(): unknown } }, options: unknown): Promise<void>;
  stopHop(stop: { connection: Connection }, options: unknown): Promise<unknown>;
}

/**
 * The library joins the streams with `pipe(src, dst, src)`. That reads without backpressure, and wraps `src` twice, so
 * everything it sends also piles up in a queue that nobody reads. `pipe` takes ready-made duplexes as they are.
 */
function boundBuffers(server: ServerInternals): void {
  const [handleConnect, stopHop] = [server.handleConnect.bind(server), server.stopHop.bind(server)];
  server.handleConnect = (hop, options) => {
    const unwrap = (): unknown => duplexOf(hop.connection, hop.stream.unwrap() as Stream);
    return handleConnect({ ...hop, stream: overriding(hop.stream, { unwrap }) }, options);
  };
  server.stopHop = async (stop, options) => {
    const stream = await stopHop(stop, options);
    return stream === undefined ? undefined : duplexOf(stop.connection, stream as Stream);
  };
}

function duplexOf(connection: Connection, stream: Stream) {
  saveWindowUpdates(stream);
  const bytes = new Libp2pByteStream(peerOf(connection), stream);
  return {
    source: bytes.chunks,
    sink: async (chunks: AsyncIterable<Uint8Array>): Promise<void> => {
      for await (const chunk of chunks) await bytes.write(chunk);
      await bytes.closeWrite();
    },
    abort: ({ message }: Error): void => bytes.abort(message),
  };
}
