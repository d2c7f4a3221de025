import type { KvKey, NodeId, SessionId, Slot, WallTime } from '../../../shared/domain/ids.ts';

/** The current state of a key. Revisions are log slots, so they order changes across all keys. */
export interface KvEntry {
  readonly key: KvKey;
  readonly value: string;
  /** The slot that most recently created the key. */
  readonly created: Slot;
  /** The slot of the most recent put. */
  readonly revision: Slot;
  /** Number of puts since creation, including the creating one. */
  readonly version: number;
  /** The session whose end deletes the key; null for a permanent key. */
  readonly session: SessionId | null;
  readonly by: NodeId;
  /** Time of the most recent put; for display only. */
  readonly at: WallTime;
}

export type KvChange =
  | { readonly type: 'put'; readonly entry: KvEntry }
  | {
      readonly type: 'removed';
      readonly key: KvKey;
      readonly revision: Slot;
      readonly cause: 'deleted' | 'session-ended';
      readonly by: NodeId;
      readonly at: WallTime;
    };

/** The result of one operation of a transaction. `previous` is the revision it replaced, or 0 if the key did not exist. */
export type KvAnswer =
  | { readonly type: 'put'; readonly key: KvKey; readonly previous: number; readonly version: number }
  | { readonly type: 'deleted'; readonly key: KvKey; readonly previous: number }
  | { readonly type: 'got'; readonly key: KvKey; readonly entry: KvEntry | null };

export const revisionOf = (change: KvChange): Slot => (change.type === 'put' ? change.entry.revision : change.revision);

export const keyOf = (change: KvChange): KvKey => (change.type === 'put' ? change.entry.key : change.key);
