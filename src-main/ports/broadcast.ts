import type { NodeId } from '../../shared/domain/ids.ts';

/** Authenticated, best-effort messages to all members, for hints only: any message may be lost, duplicated or delayed. */
export interface Broadcast {
  publish(topic: string, bytes: Uint8Array): void;
  subscribe(topic: string, handler: (from: NodeId, bytes: Uint8Array) => void): void;
}
