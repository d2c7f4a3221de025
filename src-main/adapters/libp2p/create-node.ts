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
import { bestConnection, withOverrides } from './connections.ts';
import { formatMultiaddr } from './endpoint.ts';
import type { Identity } from './identity.ts';
import { optimisedNoise } from './optimised-noise.ts';
import { limitDatastore } from './datastore-limits.ts';
import type { ListenAt } from './listening.ts';
import { announcedHosts } from './local-addresses.ts';
import { SimulatedCable } from './simulated-cable.ts';
import { handlePuts } from './dht-put-handler.ts';
import { DhtRecordStore } from './dht-record-store.ts';
import { withRemovalNotices } from './removal-notice.ts';
import { sharedTcp } from './shared-port.ts';
import {
  addressDialTimeoutMs,
  dialsAtOnceMax,
  dialTimeoutMs,
  earlyStreamsMax,
  handshakeAllowanceMs,
  gossipFrameBytesMax,
  gossipIdsMax,
  providerValidityMs,
  streamWindowBytesMax,
} from './limits.ts';

export type SkeinServices = { identify: Identify; ping: Ping; pubsub: GossipSub; dht: KadDHT; relay: RelayService };
export type SkeinNode = Libp2p<SkeinServices>;

export interface NodeOptions {
  readonly identity: Identity;
  readonly swarm: SwarmId;
  /** How many other members there are at the start. */
  readonly peers?: number;
  /** Whether a machine may connect or be dialled. Checked before any protocol runs. */
  readonly admit: (peer: PeerId) => boolean;
  /** Returns the proof of removal to send to a removed machine before rejecting it; null for other machines. */
  readonly removalProof?: (id: NodeId) => string | null;
  /** Which peers the DHT may keep records about; all peers if omitted. */
  readonly isMember?: (id: NodeId) => boolean;
  /** Receives the TLS connections that arrive on libp2p's port. */
  readonly onTls?: (socket: Socket) => void;
  readonly cable?: SimulatedCable | undefined;
  readonly listen: ListenAt;
  readonly topics: readonly string[];
  readonly records?: DhtRecordStore;
  readonly validators: Record<string, ValidateFn>;
  readonly selectors: Record<string, SelectFn>;
}

/**
 * A publisher sends to all members directly, and `GossipRounds` makes up for what gets lost, by IHAVE and IWANT. There is
 * no mesh, with which every member would receive each message several times.
 */
const lazyGossip = {
  floodPublish: true,
  D: 0,
  Dlo: 0,
  Dhi: 0,
  Dscore: 0,
  Dout: 0,
  // `GossipRounds` chooses who gets IHAVE, in place of a random sample.
  Dlazy: 0,
  gossipFactor: 0,
  // The rate when idle, which only has to expire old messages.
  heartbeatInterval: 30_000,
  // In heartbeats: at least three seconds in which a message can be asked for.
  mcacheLength: 14,
  mcacheGossip: 1,
};

/** Sized for the largest supported swarm, with headroom for a duplicate connection to each member. */
const connectionsMax = 1_024;

/** Creates the main libp2p node, which admits only members. It is not started; `start` may reject if the port is taken. */
export function createNode(options: NodeOptions): Promise<SkeinNode> {
  const deny = (peer: PeerId): boolean => !options.admit(peer);
  const shared = baseLibp2pConfig(options);
  const allowanceMs = handshakeAllowanceMs(options.peers ?? 0);
  return createLibp2p<SkeinServices>({
    start: false,
    privateKey: options.identity.privateKey,
    nodeInfo: { userAgent: 'skein' },
    logger: silentLibp2pLogger,
    ...shared,
    transports: [...shared.transports, relayTransport],
    connectionManager: {
      maxConnections: connectionsMax,
      maxParallelDials: dialsAtOnceMax,
      dialTimeout: dialTimeoutMs,
      addressDialTimeout: addressDialTimeoutMs + allowanceMs,
      // Many members reconnect at once after a power cut, often from one address. The gater rejects non-members.
      inboundConnectionThreshold: 200,
      maxIncomingPendingConnections: 64,
      inboundUpgradeTimeout: dialTimeoutMs + allowanceMs,
      reconnectRetries: 0,
    },
    connectionEncrypters: [withRemovalNotices(optimisedNoise(), (id) => options.removalProof?.(id) ?? null)],
    // Replaced by `abortDeadConnections`.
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
    // kad-dht names only peers that have an address, and addresses expire even while their peer is connected. Nothing
    // dials these addresses, and only members are stored.
    peerStore: { maxAddressAge: Infinity },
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
        ...lazyGossip,
        decodeRpcLimits: {
          maxSubscriptions: 128,
          maxMessages: 256,
          maxIhaveMessageIDs: gossipIdsMax,
          maxIwantMessageIDs: gossipIdsMax,
          maxIdontwantMessageIDs: 1_000,
          maxControlMessages: 256,
          maxPeerInfos: 0,
        },
        scoreParams: {
          // Machines on one home network share an address, and the default would grey-list the eleventh.
          IPColocationFactorWeight: 0,
          // The default would grey-list a member that answers IWANT late three times, as on bad Wi-Fi.
          behaviourPenaltyWeight: 0,
          decayInterval: 30_000,
        },
      }),
      dht: (components: KadDHTComponents) => {
        limitDatastore(components.datastore, (id) => id === options.identity.id || options.isMember?.(id) !== false);
        const records = options.records ?? new DhtRecordStore();
        const table = kadDHT({
          protocol: `/skein/${options.swarm.slice(0, 16)}/kad/1.0.0`,
          clientMode: false,
          peerInfoMapper: passthroughMapper,
          allowQueryWithZeroPeers: true,
          // Members enter the routing table when they connect, so the self-query, which contacts twenty peers, can be
          // rare.
          querySelfInterval: 3_600_000,
          reprovide: { validity: providerValidityMs },
          networkDialTimeout: { minTimeout: 400, maxTimeout: 1_000 },
          validators: options.validators,
          selectors: options.selectors,
        })(
          withOverrides(withoutDialling(components), {
            datastore: records.wrapDatastore(components.datastore, options.identity.id),
          }),
        );
        handlePuts(table, records, options.validators);
        return withoutTagging(table);
      },
    },
  });
}

/**
 * Restricts the DHT to existing connections. It would otherwise dial absent members at stale addresses and delay the
 * dialler's own attempts.
 */
function withoutDialling(components: KadDHTComponents): KadDHTComponents {
  const manager = components.connectionManager;
  const openStream: typeof manager.openStream = async (peer, protocol, options) => {
    const connection = bestConnection(manager.getConnections(peer as PeerId));
    if (connection === undefined) throw new Error('the peer is not connected');
    return connection.newStream(protocol, options);
  };
  return withOverrides(components, { connectionManager: withOverrides(manager, { openStream }) });
}

/**
 * Disables kad-dht's peer tagger, which has no option for that. Every five seconds it picks the connections to spare
 * from pruning, but connections to members never need pruning.
 */
function withoutTagging(table: KadDHT & { routingTable?: { closestPeerTagger?: { start: () => unknown } } }): KadDHT {
  const tagger = table.routingTable?.closestPeerTagger;
  if (tagger !== undefined) tagger.start = () => undefined;
  return table;
}

/** The configuration shared by the main node and the short-lived pairing node. */
export function baseLibp2pConfig({
  onTls = (socket) => void socket.destroy(),
  cable = new SimulatedCable(),
  listen,
}: Pick<NodeOptions, 'onTls' | 'cable'> & { readonly listen?: ListenAt | undefined } = {}) {
  let port = 0;
  const listenHost = listen?.host;
  return {
    addresses: {
      listen: listen === undefined ? [] : [formatMultiaddr({ host: listenHost ?? '0.0.0.0', port: listen.port })],
      // Replaces libp2p's list, which omits link-local addresses, and public ones until AutoNAT has confirmed them.
      announceFilter: () =>
        port === 0 ? [] : announcedHosts(listenHost).map((host) => multiaddr(formatMultiaddr({ host, port }))),
    },
    transports: [sharedTcp({ listenHost, onListening: (bound) => (port = bound), onTls, cable })],
    // By default Noise uses the native cipher for large messages. Electron's crypto lacks it, so WebAssembly is used
    // there.
    connectionEncrypters: [optimisedNoise()],
    streamMuxers: [
      yamux({
        enableKeepAlive: false,
        maxEarlyStreams: earlyStreamsMax,
        // Windows start at their maximum size, because growing takes round trips, which are slow on a busy machine.
        streamOptions: { initialStreamWindowSize: streamWindowBytesMax, maxStreamWindowSize: streamWindowBytesMax },
      }),
    ],
  };
}

/** Discards libp2p's log output, which is not actionable. Our adapters log the events that matter. */
export const silentLibp2pLogger: ComponentLogger = {
  forComponent: () => {
    const none = (): void => undefined;
    return Object.assign(none, {
      error: none,
      trace: none,
      enabled: false,
      newScope: () => silentLibp2pLogger.forComponent(''),
    });
  },
};
