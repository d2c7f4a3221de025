import type { NodeId } from '../../shared/domain/ids.ts';

/**
 * Sends frames between members over authenticated, encrypted connections. Frames from one sender arrive in order and at
 * most once. Any frame may be lost when a connection breaks or is replaced, or when a bounded queue is full. A frame is
 * a protobuf message, and so never starts with a zero byte, which marks a report.
 */
export interface FrameTransport {
  readonly self: NodeId;
  /** Never waits, never throws. A frame for a peer that is not connected is dropped. */
  send(to: NodeId, frame: Uint8Array): void;
  connected(): readonly NodeId[];
  /** At most one handler of each kind; set before `start`. */
  onFrame(handler: (from: NodeId, frame: Uint8Array) => void): void;
  onPeer(handler: (peer: NodeId, connected: boolean) => void): void;
}
