import type { Result } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';

interface ClosePeer {
  readonly id: NodeId;
  readonly commonBits: number;
}

/** The network operations that services need besides byte streams. */
export interface PeerNetwork {
  addresses(): readonly string[];
  peers(): readonly {
    readonly id: NodeId;
    readonly connected: boolean;
    /** The member that relays the connection, if it is not direct. */
    readonly via: NodeId | null;
    readonly addresses: readonly string[];
  }[];
  connect(address: string): Promise<Result<NodeId>>;
  ping(id: NodeId): Promise<Result<number>>;
  /** A member's newest DHT record with this name; fails with `not-found`, or with another code if that is not known. */
  tableRecord(owner: NodeId, name: string): Promise<Result<{ readonly value: Uint8Array; readonly sequence: number }>>;
  tableKey(owner: NodeId, name: string): Uint8Array;
  tableContentKey(content: ContentHash): Uint8Array;
  /** The peers in the DHT routing table, from which lookups start, closest to this machine first. */
  tableKnown(): readonly ClosePeer[];
  closestPeers(key: Uint8Array): Promise<{
    readonly keyHash: string;
    readonly peers: readonly ClosePeer[];
    /** The peers queried, in order, and the peers each returned (`told`); `tookMs` is null if there was no response. */
    readonly steps: readonly {
      readonly asked: NodeId;
      readonly atMs: number;
      readonly tookMs: number | null;
      readonly told: readonly NodeId[];
    }[];
  }>;
}
