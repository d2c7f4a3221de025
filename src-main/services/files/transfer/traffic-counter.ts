import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { BulkConnections, BulkConnection } from '../../../ports/bulk-connections.ts';

/** Counts the bytes of blobs that this machine has fetched from each member, and served to it, since it started. */
export class TrafficCounter {
  readonly received = new Map<NodeId, number>();
  readonly sent = new Map<NodeId, number>();

  /**
   * Wraps the connections so that their bytes are counted. The side that opens a connection is the one that fetches.
   * Small transfers carry lists instead of users' files, and are not counted as received.
   */
  watch(connections: BulkConnections): BulkConnections {
    return {
      open: async (to, service, signal, isSmallTransfer) => {
        const connection = await connections.open(to, service, signal, isSmallTransfer);
        return isSmallTransfer === true ? connection : counted(connection, 'read', this.received);
      },
      handle: (service, handler) =>
        connections.handle(service, (connection) => handler(counted(connection, 'write', this.sent))),
    };
  }
}

const counted = (
  connection: BulkConnection,
  method: 'read' | 'write',
  counts: Map<NodeId, number>,
): BulkConnection => ({
  peer: connection.peer,
  read: (into) => connection.read(into),
  write: (bytes) => connection.write(bytes),
  close: () => connection.close(),
  [method]: async (bytes: Uint8Array) => {
    await connection[method](bytes);
    counts.set(connection.peer, (counts.get(connection.peer) ?? 0) + bytes.length);
  },
});
