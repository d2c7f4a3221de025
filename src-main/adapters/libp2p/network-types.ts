import type { Result } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { BulkConnections } from '../../ports/bulk-connections.ts';
import type { DhtCopies } from '../../ports/dht-copies.ts';
import type { DhtProviders } from '../../ports/dht-providers.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerConnections } from '../../ports/peer-connections.ts';
import type { ByteStreams } from '../../ports/streams.ts';
import type { FrameTransport } from '../../ports/transport.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Identity } from './identity.ts';
import type { SimulatedCable } from './simulated-cable.ts';
import type { LookupStep } from './dht-lookup-trace.ts';

export interface SkeinNetworkOptions {
  /** The state directory, which holds `addresses.json` and the records of the hash table. */
  readonly home: string;
  readonly identity: Identity;
  /** The machines that may connect. Membership records received from other members are merged into this set. */
  readonly membership: MembershipSet;
  /** Address to listen on; all IPv4 and IPv6 addresses by default. */
  readonly listenHost?: string;
  /**
   * An explicit port; `start` fails with `port-in-use` if it is taken. Default: the port of the last run, a default
   * port, or any free one.
   */
  readonly port?: number;
  /** Whether to discover members in the local network. Default: true. */
  readonly mdns?: boolean;
  /** All topics that may be published; they must be declared up front. */
  readonly topics?: readonly string[];
  /** Services whose clients resume after a break. Their relayed bulk connections are closed once a direct path exists. */
  readonly resumableServices?: readonly string[];
  /** The simulated cable that all connections pass through, for fault injection. Default: a new one. */
  readonly cable?: SimulatedCable;
  readonly logger: Logger;
}

/** The state of the connection to one peer, for display. */
export interface PeerLink {
  readonly id: NodeId;
  readonly connected: boolean;
  /** The member that relays the connection, if it is not direct. */
  readonly via: NodeId | null;
  readonly addresses: readonly string[];
}

export interface ClosestPeer {
  readonly id: NodeId;
  /** The length of the common prefix of the id's hash and the key's hash, 0 to 256 bits. */
  readonly commonBits: number;
}

/** The swarm's distributed hash table. Its contents are only hints. */
export interface SwarmDht {
  readonly copies: DhtCopies;
  /** The members closest to a key by XOR distance, nearest first, including this node. */
  closestPeers(key: Uint8Array): Promise<{
    readonly keyHash: string;
    readonly peers: readonly ClosestPeer[];
    readonly steps: readonly LookupStep[];
  }>;
  /** The members in this node's routing table, where lookups start, nearest to this node first. */
  routingTablePeers(): readonly ClosestPeer[];
  /** The DHT key under which a blob's providers are recorded. */
  contentKeyOf(content: ContentHash): Uint8Array;
  /** A record's DHT key. The key's hash determines which members store the record. */
  keyOf(owner: NodeId, name: string): Uint8Array;
  /**
   * Publishes this member's own record under a name; a higher sequence replaces a lower one, and a null value removes it. Fails
   * with `peer-unreachable` if the swarm has other members and none of them stored it.
   */
  put(name: string, value: Uint8Array | null, sequence: number): Promise<Result<null>>;
  /**
   * The newest record that `owner` published under `name`. Fails with `not-found`, or with `peer-unreachable` or `timed-out`
   * if that is not known.
   */
  get(owner: NodeId, name: string): Promise<Result<{ readonly value: Uint8Array; readonly sequence: number }>>;
  /** Announces to the members closest to a blob's key that this node has the blob. The announcement lasts a day. */
  provide(content: ContentHash): Promise<Result<null>>;
  providers(content: ContentHash): Promise<DhtProviders>;
  /** Announces that this node offers a service, now and every hour until it is withdrawn. Null stands for any service. */
  provideService(service: string | null): Promise<void>;
  /** Other members keep the announcement for up to a day. */
  withdrawService(service: string | null): Promise<void>;
  /** The other members that have announced the service. They may no longer offer it. */
  serviceProviders(service: string | null): Promise<readonly NodeId[]>;
}

export interface NetworkCounters {
  readonly framesSent: number;
  readonly framesReceived: number;
  readonly framesDropped: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
  readonly strangersRefused: number;
}

/** A member's libp2p network stack. Register handlers before calling `start`. */
export interface SkeinNetwork {
  readonly transport: FrameTransport & { watchPeers: FrameTransport['onPeer'] };
  readonly streams: ByteStreams;
  readonly connections: PeerConnections;
  readonly bulk: BulkConnections;
  readonly broadcast: Broadcast;
  /** Unsigned frames to the connected members. A slow member gets only the latest message of each topic. */
  readonly reports: Broadcast;
  readonly dht: SwarmDht;
  /** This machine's reachable multiaddrs, each ending in its peer id. Empty before `start`. */
  addresses(): readonly string[];
  /** All other members, with the addresses known for them. */
  peers(): readonly PeerLink[];
  /**
   * Connects to the member at `HOST[:PORT]` and remembers the address. Fails with `bad-input`, `not-a-member` or
   * `peer-unreachable`.
   */
  connect(address: string): Promise<Result<NodeId>>;
  /** Compares a member's `MembershipSet.digest` with the local one, and merges the two sets if they differ. */
  compareMembers(id: NodeId, digest: string): void;
  /** Records that the log shows a member to have been alive just now. In a large swarm this replaces its heartbeats. */
  vouch(id: NodeId): void;
  /** Measures the round-trip time in milliseconds. Fails with `peer-unreachable` or `timed-out`. */
  ping(id: NodeId): Promise<Result<number>>;
  /** Whether a member's listening port accepts a new connection; null if its address is unknown. */
  isPortReachable(id: NodeId): Promise<boolean | null>;
  counters(): NetworkCounters;
  /** Fails with `port-in-use`, `not-authorised`, `bad-input` (an address of another machine) or `internal`. */
  start(): Promise<Result<null>>;
  stop(): Promise<void>;
}
