import type { Result } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';

interface ClosePeer {
  readonly id: NodeId;
  readonly commonBits: number;
}

/** What services ask of the network beyond streams. */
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
  /** The newest record that a member has in the hash table; fails with `not-found`. */
  tableRecord(owner: NodeId, name: string): Promise<Result<{ readonly value: Uint8Array; readonly sequence: number }>>;
  tableKey(owner: NodeId, name: string): Uint8Array;
  tableContentKey(content: ContentHash): Uint8Array;
  /** With whom lookups begin, the closest to this machine first. */
  tableKnown(): readonly ClosePeer[];
  closestPeers(key: Uint8Array): Promise<{
    readonly keyHash: string;
    readonly peers: readonly ClosePeer[];
    /** Who was asked, in that order; `tookMs` is null where no answer came. */
    readonly steps: readonly {
      readonly asked: NodeId;
      readonly atMs: number;
      readonly tookMs: number | null;
      readonly told: readonly NodeId[];
    }[];
  }>;
}
