import type { Socket } from 'node:net';
import { gossipsub, StrictSign } from '@libp2p/gossipsub';
import type { GossipSub } from '@libp2p/gossipsub';
import { identify } from '@libp2p/identify';
import type { Identify } from '@libp2p/identify';
import type { ComponentLogger, Libp2p, PeerId } from '@libp2p/interface';
import { kadDHT, passthroughMapper } from '@libp2p/kad-dht';
import type { KadDHT, KadDHTComponents, SelectFn, ValidateFn } from '@libp2p/kad-dht';
import { ping } from '@libp2p/ping';
import type { Ping } from '@libp2p/ping';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import type { NodeId, SwarmId } from '../../../shared/domain/ids.ts';
import { relayService, relayTransport, type RelayService } from './circuit-relay.ts';
import { bestOf, overriding } from './connections.ts';
import { addressOf } from './endpoint.ts';
import type { Identity } from './identity.ts';
import { leanNoise } from './lean-noise.ts';
import { boundNotes } from './library-notes.ts';
import type { ListenAt } from './listening.ts';
import { announcedHosts } from './local-addresses.ts';
import { NetworkCable } from './network-cable.ts';
import { RecordStore } from './record-store.ts';
import { withRemovalNotices } from './removal-notice.ts';
import { sharedTcp } from './shared-port.ts';
import {
  addressDialTimeoutMs,
  dialsAtOnceMax,
  dialTimeoutMs,
  gossipFrameBytesMax,
  providedMs,
  streamWindowBytesMax,
} from './limits.ts';

export type SkeinServices = { identify: Identify; ping: Ping; pubsub: GossipSub; dht: KadDHT; relay: RelayService };
export type SkeinNode = Libp2p<SkeinServices>;

export interface NodeOptions {
  readonly identity: Identity;
  readonly swarm: SwarmId;
  /** Whether a machine may connect or be dialled. Asked before any protocol runs. */
  readonly admit: (peer: PeerId) => boolean;
  /** What to send a removed machine before refusing it; null for other machines. */
  readonly removalProof?: (id: NodeId) => string | null;
  /** Of whom the hash table may take notes; absent where that is everybody. */
  readonly isMember?: (id: NodeId) => boolean;
  /** Gets connections to the same port that are not for the library. */
  readonly onTls?: (socket: Socket) => void;
  readonly cable?: NetworkCable | undefined;
  readonly listen: ListenAt;
  readonly topics: readonly string[];
  readonly records?: RecordStore;
  readonly validators: Record<string, ValidateFn>;
  readonly selectors: Record<string, SelectFn>;
}

/**
 * Members are connected to each other, so a publisher reaches all of them itself. Passed on as the library does it, each
 * would get a message six times more and send it on as often.
 */
const toEachPeerItself = {
  floodPublish: true,
  D: 0,
  Dlo: 0,
  Dhi: 0,
  Dscore: 0,
  Dout: 0,
  Dlazy: 0,
  gossipFactor: 0,
  // What is left to look after is old messages to be forgotten.
  heartbeatInterval: 30_000,
  mcacheLength: 1,
  mcacheGossip: 1,
};

/** Members for whom the limits are sized, with room for a doubled connection each. */
const connectionsMax = 1_024;

/** The main node: members only. Not started; `start` may reject when the port is taken. */
export function createNode(options: NodeOptions): Promise<SkeinNode> {
  const deny = (peer: PeerId): boolean => !options.admit(peer);
  const shared = sharedParts(options);
  return createLibp2p<SkeinServices>({
    start: false,
    privateKey: options.identity.privateKey,
    nodeInfo: { userAgent: 'skein' },
    logger: silentLogger,
    ...shared,
    transports: [...shared.transports, relayTransport],
    connectionManager: {
      maxConnections: connectionsMax,
      maxParallelDials: dialsAtOnceMax,
      dialTimeout: dialTimeoutMs,
      addressDialTimeout: addressDialTimeoutMs,
      // Many members come back at once after a power cut, often from one address; strangers end at the gater.
      inboundConnectionThreshold: 200,
      maxIncomingPendingConnections: 64,
      inboundUpgradeTimeout: 5_000,
      reconnectRetries: 0,
    },
    connectionEncrypters: [withRemovalNotices(leanNoise(), (id) => options.removalProof?.(id) ?? null)],
    // See liveness.ts, which does its work.
    connectionMonitor: { enabled: false },
    connectionGater: {
      denyDialPeer: deny,
      denyDialMultiaddr: () => false,
      denyOutboundConnection: deny,
      denyInboundEncryptedConnection: deny,
      denyOutboundEncryptedConnection: deny,
      denyInboundUpgradedConnection: deny,
      denyOutboundUpgradedConnection: deny,
      denyInboundRelayReservation: () => true,
      denyOutboundRelayedConnection: (source, target) => deny(source) || deny(target),
      denyInboundRelayedConnection: (relay, source) => deny(relay) || deny(source),
    },
    services: {
      identify: identify({ protocolPrefix: 'skein' }),
      ping: ping(),
      relay: relayService,
      pubsub: gossipsub({
        globalSignaturePolicy: StrictSign,
        fallbackToFloodsub: false,
        doPX: false,
        allowPublishToZeroTopicPeers: true,
        ignoreDuplicatePublishError: true,
        emitSelf: false,
        allowedTopics: [...options.topics],
        maxInboundDataLength: gossipFrameBytesMax,
        maxInboundStreams: 4,
        maxOutboundStreams: 4,
        ...toEachPeerItself,
        decodeRpcLimits: {
          maxSubscriptions: 128,
          maxMessages: 256,
          maxIhaveMessageIDs: 1_000,
          maxIwantMessageIDs: 1_000,
          maxIdontwantMessageIDs: 1_000,
          maxControlMessages: 256,
          maxPeerInfos: 0,
        },
        // Machines of one home share one address, and the default would grey-list the eleventh.
        scoreParams: { IPColocationFactorWeight: 0, decayInterval: 30_000 },
      }),
      dht: (components: KadDHTComponents) => {
        boundNotes(components.datastore, (id) => id === options.identity.id || options.isMember?.(id) !== false);
        const table = kadDHT({
          protocol: `/skein/${options.swarm.slice(0, 16)}/kad/1.0.0`,
          clientMode: false,
          peerInfoMapper: passthroughMapper,
          allowQueryWithZeroPeers: true,
          // A member enters the table when it connects. To look for more asks twenty of them.
          querySelfInterval: 3_600_000,
          reprovide: { validity: providedMs },
          networkDialTimeout: { minTimeout: 400, maxTimeout: 1_000 },
          validators: options.validators,
          selectors: options.selectors,
        })(
          overriding(withoutDialling(components), {
            datastore: (options.records ?? new RecordStore()).over(components.datastore),
          }),
        );
        return withoutTagging(table);
      },
    },
  });
}

/** The DHT would dial absent members at stale addresses, and the dialler's own dial would queue behind that. */
function withoutDialling(components: KadDHTComponents): KadDHTComponents {
  const manager = components.connectionManager;
  const openStream: typeof manager.openStream = async (peer, protocol, options) => {
    const connection = bestOf(manager.getConnections(peer as PeerId));
    if (connection === undefined) throw new Error('the peer is not connected');
    return connection.newStream(protocol, options);
  };
  return overriding(components, { connectionManager: overriding(manager, { openStream }) });
}

/**
 * Every five seconds the library works out which connections to spare when there are too many, and has no option against it.
 * Those of members are never too many.
 */
function withoutTagging(table: KadDHT & { routingTable?: { closestPeerTagger?: { start: () => unknown } } }): KadDHT {
  const tagger = table.routingTable?.closestPeerTagger;
  if (tagger !== undefined) tagger.start = () => undefined;
  return table;
}

/** What the main node and the short-lived pairing node have in common. */
export function sharedParts({
  onTls = (socket) => void socket.destroy(),
  cable = new NetworkCable(),
  listen,
}: Pick<NodeOptions, 'onTls' | 'cable'> & { readonly listen?: ListenAt | undefined } = {}) {
  let port = 0;
  const listenHost = listen?.host;
  return {
    addresses: {
      listen: listen === undefined ? [] : [addressOf({ host: listenHost ?? '0.0.0.0', port: listen.port })],
      // Replaces libp2p's list, which omits link-local addresses, and public ones until AutoNAT has confirmed them.
      announceFilter: () =>
        port === 0 ? [] : announcedHosts(listenHost).map((host) => multiaddr(addressOf({ host, port }))),
    },
    transports: [sharedTcp({ listenHost, onListening: (bound) => (port = bound), onTls, cable })],
    // Its default takes the system's cipher for bulk under Node; Electron's crypto has none, and there it takes wasm.
    connectionEncrypters: [leanNoise()],
    streamMuxers: [
      yamux({
        enableKeepAlive: false,
        // Windows begin at their largest: growing needs round trips that a busy machine makes long.
        streamOptions: { initialStreamWindowSize: streamWindowBytesMax, maxStreamWindowSize: streamWindowBytesMax },
      }),
    ],
  };
}

/** The library's chatter says nothing a person could act on; what matters is logged by our own adapters. */
export const silentLogger: ComponentLogger = {
  forComponent: () => {
    const none = (): void => undefined;
    return Object.assign(none, {
      error: none,
      trace: none,
      enabled: false,
      newScope: () => silentLogger.forComponent(''),
    });
  },
};
