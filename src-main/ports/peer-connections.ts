import type { NodeId } from '../../shared/domain/ids.ts';
import type { ByteStreams } from './streams.ts';

/** One open connection to a member. */
export interface PeerConnection {
  /** The other end's IP address; null if the connection is relayed. */
  readonly address: string | null;
  /** Opens its streams on this connection only. */
  readonly streams: ByteStreams;
}

/** The single connections to members. There can be several to one member, as when both have dialled at once. */
export interface PeerConnections {
  of(peer: NodeId): readonly PeerConnection[];
  /** Calls `watcher` whenever a connection has opened, before any stream can use it. */
  watch(watcher: (peer: NodeId) => void): void;
}
