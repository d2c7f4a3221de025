import type { Result } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Lines } from '../../ports/lines.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStreams } from '../../ports/streams.ts';
import type { FrameTransport } from '../../ports/transport.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Identity } from './identity.ts';
import type { NetworkCable } from './network-cable.ts';
import type { LookupStep } from './lookup-steps.ts';

export interface SkeinNetworkOptions {
  /** State directory: `addresses.json` is kept in it. */
  readonly home: string;
  readonly identity: Identity;
  /** Who may connect. The network merges what other members say into it. */
  readonly membership: MembershipSet;
  /** Address to listen on; all IPv4 and IPv6 addresses by default. */
  readonly listenHost?: string;
  /** Asked-for port; taken means `port-in-use`. Without it, the port of the last run, a default port, or any free one. */
  readonly port?: number;
  /** Looks for members in the local network; on unless told otherwise. */
  readonly mdns?: boolean;
  /** Topics that may be published at all; all of them, up front. */
  readonly topics?: readonly string[];
  /** Line services whose clients resume after a break: their lines leave a relay once there is a direct path. */
  readonly resumableLines?: readonly string[];
  /** What all connections run over; one of its own unless told otherwise. */
  readonly cable?: NetworkCable;
  readonly logger: Logger;
}

/** What one peer looks like from here, for screens. */
export interface PeerLink {
  readonly id: NodeId;
  readonly connected: boolean;
  /** The member that relays the connection, if it is not direct. */
  readonly via: NodeId | null;
  readonly addresses: readonly string[];
}

export interface ClosestPeer {
  readonly id: NodeId;
  /** Leading bits that the hash of the id and the hash of the key have in common, 0 to 256. */
  readonly commonBits: number;
}

/** The distributed hash table of this swarm. Hints only. */
export interface HashTable {
  /** The members closest to a key by XOR distance, nearest first, this one included. */
  closestPeers(key: Uint8Array): Promise<{
    readonly keyHash: string;
    readonly peers: readonly ClosestPeer[];
    readonly steps: readonly LookupStep[];
  }>;
  /** Members with which lookups begin: those in this one's own table, the closest to it first. */
  known(): readonly ClosestPeer[];
  /** Where it lies who has a content. */
  contentKeyOf(content: ContentHash): Uint8Array;
  /** As the table has it; its hash is where the record lies. */
  keyOf(owner: NodeId, name: string): Uint8Array;
  /**
   * Publishes this member's own record under a name; a higher sequence replaces a lower one, and a null value removes it. Fails
   * with `peer-unreachable` if the swarm has other members and none of them stored it.
   */
  put(name: string, value: Uint8Array | null, sequence: number): Promise<Result<null>>;
  /** The newest record that `owner` published under `name`; fails with `not-found`. */
  get(owner: NodeId, name: string): Promise<Result<{ readonly value: Uint8Array; readonly sequence: number }>>;
  /** Tells the members closest to the name of a content that this one has it. They know it for a day. */
  provide(content: ContentHash): Promise<Result<null>>;
  /** Other members that have told so. */
  providers(content: ContentHash): Promise<readonly NodeId[]>;
}

export interface NetworkCounters {
  readonly framesSent: number;
  readonly framesReceived: number;
  readonly framesDropped: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
  readonly strangersRefused: number;
}

/** The real network of one member. Set handlers first, then `start`. */
export interface SkeinNetwork {
  readonly transport: FrameTransport;
  readonly streams: ByteStreams;
  readonly lines: Lines;
  readonly broadcast: Broadcast;
  readonly dht: HashTable;
  /** Addresses others can reach this machine at, with its id at the end. Empty before `start`. */
  addresses(): readonly string[];
  /** All other members, with the addresses known for them. */
  peers(): readonly PeerLink[];
  /** Connects to the member at `HOST[:PORT]` and remembers that; fails with `bad-input`, `not-a-member` or `peer-unreachable`. */
  connect(address: string): Promise<Result<NodeId>>;
  /** A member has said which list of members it has (`MembershipSet.digest`): where they differ, both are put together. */
  compareMembers(id: NodeId, digest: string): void;
  /** The log shows that a member was alive a moment ago: among many, that stands for its signs of life. */
  vouch(id: NodeId): void;
  /** Round trip in milliseconds; fails with `peer-unreachable` or `timed-out`. */
  ping(id: NodeId): Promise<Result<number>>;
  /** Whether a new connection to where a connected member listens is taken; null when nobody knows where that is. */
  reaches(id: NodeId): Promise<boolean | null>;
  counters(): NetworkCounters;
  /** Fails with `port-in-use`, `not-authorised`, `bad-input` (an address of another machine) or `internal`. */
  start(): Promise<Result<null>>;
  stop(): Promise<void>;
}
