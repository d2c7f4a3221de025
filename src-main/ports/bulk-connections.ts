import type { NodeId } from '../../shared/domain/ids.ts';

/** A two-way connection for bulk data. Once it is broken, all methods reject with a FailureError. */
export interface BulkConnection {
  readonly peer: NodeId;
  /** Resolves when the `bytes` buffer may be reused. */
  write(bytes: Uint8Array): Promise<void>;
  /** Fills `into` completely with the next bytes. Only one call may be pending at a time. */
  read(into: Uint8Array): Promise<void>;
  /** Closes the connection; pending reads and writes at both ends fail. Idempotent. */
  close(): void;
}

/**
 * Dedicated encrypted connections between members, one per purpose, so that bulk data does not delay their other
 * traffic.
 */
export interface BulkConnections {
  /**
   * `signal` only cancels the opening. A connection for a small transfer opens faster but has less throughput. Rejects
   * with `peer-unreachable`, `timed-out` or `cancelled`, also if the other end does not know the service.
   */
  open(to: NodeId, service: string, signal: AbortSignal, isSmallTransfer?: boolean): Promise<BulkConnection>;
  handle(service: string, handler: (connection: BulkConnection) => Promise<void>): void;
}
