import type { NodeId } from '../../shared/domain/ids.ts';

export interface SubscribeOptions {
  /** Whether this machine passes the topic's messages on to members that their publisher has not reached. */
  readonly passOn?: boolean;
}

/** Authenticated, best-effort messages to all members, for hints only: any message may be lost, duplicated or delayed. */
export interface Broadcast {
  publish(topic: string, bytes: Uint8Array): void;
  subscribe(topic: string, handler: (from: NodeId, bytes: Uint8Array) => void, options?: SubscribeOptions): void;
}
