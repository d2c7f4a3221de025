import type { Libp2p } from '@libp2p/interface';
import { ping } from '@libp2p/ping';
import type { Ping } from '@libp2p/ping';
import { createLibp2p } from 'libp2p';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { peerOf } from './connections.ts';
import { baseLibp2pConfig, silentLibp2pLogger } from './create-node.ts';
import { parseMultiaddr } from './endpoint.ts';
import type { Identity } from './identity.ts';
import type { ListenAt } from './listening.ts';
import { abortDeadConnections, ping as pingConnection } from './liveness.ts';
import type { SimulatedCable } from './simulated-cable.ts';

export const pairingProtocol = '/skein/pair/2';

/** Whether a stream could not be opened because the other machine does not speak its protocol. */
export const isUnknownProtocol = (cause: unknown): boolean =>
  cause instanceof Error && cause.name === 'UnsupportedProtocolError';

/** Longer than the timeout between members: a user is waiting, and the inviter may be busy with many joiners. */
export const pairingHandshakeMs = 10_000;
const livenessMs = 5_000;

/** Whether the peer answers now. The connection to a machine that has gone to sleep stays open for a while. */
export function isAnswering(node: Libp2p | null, peer: NodeId): Promise<boolean> {
  const signal = AbortSignal.timeout(pairingHandshakeMs);
  const connections = node?.getConnections().filter((connection) => peerOf(connection) === peer) ?? [];
  return Promise.any(connections.map((connection) => pingConnection(connection, signal))).then(
    () => true,
    () => false,
  );
}

interface PairingNodeOptions {
  readonly listen?: ListenAt;
  readonly machines?: number;
  /** Whether to accept a connection from this IP address. Checked before the handshake. Default: from any. */
  readonly accepts?: (host: string) => boolean;
  readonly cable?: SimulatedCable | undefined;
}

/**
 * Creates the short-lived libp2p node that accepts non-members and speaks only the pairing protocol. It uses the
 * machine's key, so the encrypted channel authenticates both sides. It pings while the users compare words, because the
 * transport closes a connection after two silent minutes and a vanished peer must be noticed.
 */
export async function createPairingNode(
  identity: Identity,
  { listen, machines = 1, accepts = () => true, cable }: PairingNodeOptions = {},
): Promise<Libp2p<{ ping: Ping }>> {
  const node = await createLibp2p({
    start: false,
    privateKey: identity.privateKey,
    logger: silentLibp2pLogger,
    ...baseLibp2pConfig({ listen, cable }),
    connectionManager: {
      // Many users in one room may join at the same moment, and may share one address.
      maxConnections: 15 + machines,
      maxIncomingPendingConnections: 3 + machines,
      inboundConnectionThreshold: 4 + machines,
      inboundUpgradeTimeout: pairingHandshakeMs,
      addressDialTimeout: pairingHandshakeMs,
      reconnectRetries: 0,
    },
    connectionMonitor: { enabled: false },
    connectionGater: {
      denyDialMultiaddr: () => false,
      denyInboundConnection: ({ remoteAddr }) => !accepts(parseMultiaddr(remoteAddr.toString())?.host ?? ''),
    },
    services: { ping: ping() },
  });
  abortDeadConnections(node, { silenceMs: () => livenessMs, timeoutMs: () => livenessMs });
  return node;
}
