import type { FencingToken, KvKey, LockName, NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import type { Fence } from '../../../shared/domain/fence.ts';

export type KvRelation = 'equal' | 'not-equal' | 'less' | 'greater';

/**
 * A condition for taking the `then` branch of a transaction. A missing key has revision, creation revision and version
 * 0, and equals no value. `lock` is true while the lock is held with that token, so a writer that lost its lock writes
 * nothing.
 */
export type KvCompare =
  | {
      readonly type: 'value';
      readonly key: KvKey;
      readonly relation: 'equal' | 'not-equal';
      readonly value: string;
    }
  | { readonly type: 'revision'; readonly key: KvKey; readonly relation: KvRelation; readonly revision: Slot }
  | { readonly type: 'created'; readonly key: KvKey; readonly relation: KvRelation; readonly revision: Slot }
  | { readonly type: 'version'; readonly key: KvKey; readonly relation: KvRelation; readonly version: number }
  | { readonly type: 'lock'; readonly name: LockName; readonly token: FencingToken };

export type KvOperation =
  /**
   * With a session, the key is ephemeral: it is deleted when that session ends. Without one, it stays until deleted.
   */
  | { readonly type: 'put'; readonly key: KvKey; readonly value: string; readonly session: SessionId | null }
  | { readonly type: 'delete'; readonly key: KvKey }
  | { readonly type: 'get'; readonly key: KvKey };

/**
 * An atomic transaction in one log entry: `thenOperations` run if every comparison holds, otherwise `elseOperations`. A
 * branch names each key at most once, so the order of its operations does not matter.
 */
export interface KvTransaction {
  /** The requesting machine; for display only. */
  readonly by: NodeId;
  readonly compares: readonly KvCompare[];
  readonly thenOperations: readonly KvOperation[];
  readonly elseOperations: readonly KvOperation[];
}

export type KvCommand = {
  readonly type: 'kv-transacted';
  readonly fences?: readonly Fence[] | undefined;
} & KvTransaction;
