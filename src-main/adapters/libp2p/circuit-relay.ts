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
import { bestConnection, internalsOf, withOverrides, peerOf } from './connections.ts';
import { dialTimeoutMs } from './limits.ts';
import { batchWindowUpdates } from './window-updates.ts';

/** Circuits per connection: one to each other member, with headroom for duplicates. libp2p's default is 32. */
const circuitsMax = 256;

type Components = CircuitRelayServerComponents & CircuitRelayTransportComponents;
type ConnectionManager = Components['connectionManager'];

export interface RelayService {
  /** Connects to `target` through a directly connected member. */
  dialThrough(relay: NodeId, target: NodeId): Promise<Connection>;
}

/**
 * Restricts a connection manager to existing direct connections. By default libp2p uses a peer's oldest connection,
 * which may be dead or itself relayed, and dials if there is none.
 */
const directOnly = (manager: ConnectionManager): ConnectionManager =>
  withOverrides(manager, {
    getConnections: (peer) => {
      const best = bestConnection(manager.getConnections(peer));
      return best?.direct === true ? [best] : [];
    },
    openConnection: () => Promise.reject(new Error('the relay is not connected')),
  });

export const relayTransport = (components: CircuitRelayTransportComponents): Transport =>
  circuitRelayTransport({ maxInboundStopStreams: circuitsMax, maxOutboundStopStreams: circuitsMax })(
    withOverrides(components, {
      connectionManager: directOnly(components.connectionManager),
      // Without this override, libp2p requests a reservation for each incoming circuit.
      transportManager: withOverrides(components.transportManager, { listen: () => Promise.resolve() }),
    }),
  );

export function relayService(components: Components): RelayService {
  const server = circuitRelayServer({
    hopTimeout: dialTimeoutMs,
    maxInboundHopStreams: circuitsMax,
    maxOutboundHopStreams: circuitsMax,
    maxOutboundStopStreams: circuitsMax,
  })(withOverrides(components, { connectionManager: directOnly(components.connectionManager) }));
  boundBuffers(server as unknown as ServerInternals);
  const noop = (): void => undefined;
  components.events.addEventListener('connection:open', ({ detail: connection }) => {
    const { remotePeer, remoteAddr } = connection;
    const { stream } = internalsOf(connection).maConn;
    if (stream !== undefined) batchWindowUpdates(stream);
    const signal = Object.assign(new AbortController().signal, { reset: noop, clear: noop });
    server.reservations.set(remotePeer, { addr: remoteAddr, expiry: new Date('9999'), signal });
  });
  components.events.addEventListener('peer:disconnect', ({ detail }) => server.reservations.delete(detail));
  return Object.assign(server, {
    // Bypasses the dial queue, where a direct dial of the same peer would have to wait for this one.
    dialThrough: (relay: NodeId, target: NodeId) =>
      components.transportManager.dial(multiaddr(`/p2p/${relay}/p2p-circuit/p2p/${target}`), {
        signal: AbortSignal.timeout(dialTimeoutMs),
      }),
  });
}

/** The private methods through which the relay server obtains a circuit's two streams. */
interface ServerInternals {
  handleConnect(hop: { connection: Connection; stream: { unwrap(): unknown } }, options: unknown): Promise<void>;
  stopHop(stop: { connection: Connection }, options: unknown): Promise<unknown>;
}

/**
 * Adds backpressure to relayed circuits. libp2p joins the streams with `pipe(src, dst, src)`, which reads without
 * backpressure and wraps `src` twice, so all its data also piles up in a queue that is never read. `pipe` uses
 * ready-made duplexes unchanged.
 */
function boundBuffers(server: ServerInternals): void {
  const handleConnect = server.handleConnect.bind(server);
  const stopHop = server.stopHop.bind(server);
  server.handleConnect = (hop, options) => {
    const unwrap = (): unknown => duplexOf(hop.connection, hop.stream.unwrap() as Stream);
    return handleConnect({ ...hop, stream: withOverrides(hop.stream, { unwrap }) }, options);
  };
  server.stopHop = async (stop, options) => {
    const stream = await stopHop(stop, options);
    return stream === undefined ? undefined : duplexOf(stop.connection, stream as Stream);
  };
}

function duplexOf(connection: Connection, stream: Stream) {
  batchWindowUpdates(stream);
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
