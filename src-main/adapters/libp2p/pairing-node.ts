import type { Libp2p } from '@libp2p/interface';
import { ping } from '@libp2p/ping';
import type { Ping } from '@libp2p/ping';
import { createLibp2p } from 'libp2p';
import { sharedParts, silentLogger } from './create-node.ts';
import type { Identity } from './identity.ts';
import type { ListenAt } from './listening.ts';
import { abortDeadConnections } from './liveness.ts';
import type { NetworkCable } from './network-cable.ts';

export const pairingProtocol = '/skein/pair/2';
/** Without commitments: what older programs speak that made a link. */
export const olderPairingProtocol = '/skein/pair/1';

/** Longer than between members: a person waits for it, and the inviter may be busy with a whole room. */
export const handshakeMs = 10_000;
const livenessMs = 5_000;

interface PairingNodeOptions {
  readonly listen?: ListenAt;
  readonly machines?: number;
  readonly cable?: NetworkCable | undefined;
}

/**
 * The short-lived node that talks with strangers. It speaks nothing but pairing, has no peers of its own, and uses
 * the machine's key, so that the encrypted channel itself proves to each side whom it talks with. While people compare words
 * it asks for signs of life: the transport cuts a connection that is silent for two minutes, and who has gone must not be waited for.
 */
export async function createPairingNode(
  identity: Identity,
  { listen, machines = 1, cable }: PairingNodeOptions = {},
): Promise<Libp2p<{ ping: Ping }>> {
  const node = await createLibp2p({
    start: false,
    privateKey: identity.privateKey,
    logger: silentLogger,
    ...sharedParts({ listen, cable }),
    connectionManager: {
      // People in one room click at the same moment, and may share one address.
      maxConnections: 15 + machines,
      maxIncomingPendingConnections: 3 + machines,
      inboundConnectionThreshold: 4 + machines,
      inboundUpgradeTimeout: handshakeMs,
      addressDialTimeout: handshakeMs,
      reconnectRetries: 0,
    },
    connectionMonitor: { enabled: false },
    connectionGater: { denyDialMultiaddr: () => false },
    services: { ping: ping() },
  });
  abortDeadConnections(node, { silenceMs: () => livenessMs, timeoutMs: () => livenessMs });
  return node;
}
