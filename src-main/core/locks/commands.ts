import type { FencingToken, LockName, NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';

/**
 * The requester within a session: `attempt:81.3#1` for a task, `client:<unique>` for a person or a script. A session
 * may hold different locks for different owners; an owner requests a given lock only once.
 */
export type LockOwner = string;

/**
 * How a lock is held: `exclusive` by one holder, `shared` with other readers, `permit` as one of `permits` concurrent
 * holders. All concurrent users of a lock must agree on its kind, including a semaphore's number of permits.
 */
export type LockMode =
  { readonly type: 'exclusive' } | { readonly type: 'shared' } | { readonly type: 'permit'; readonly permits: number };

export interface RequestedLock {
  readonly name: LockName;
  readonly mode: LockMode;
}

export type LockCommand =
  /**
   * Requests one exclusive lock with the default lock delay. A free lock is granted at this slot; for a held lock the
   * request is queued if `wait` is set, and refused otherwise. Repeating the request gives the same result.
   */
  | {
      readonly type: 'lock-requested';
      readonly name: LockName;
      readonly session: SessionId;
      readonly owner: LockOwner;
      /** What the holder is doing; for display only. */
      readonly label: string;
      readonly wait: boolean;
    }
  /** Requests all locks in `wishes` atomically. A claim that waits for several locks holds none of them meanwhile. */
  | {
      readonly type: 'locks-requested';
      readonly session: SessionId;
      readonly owner: LockOwner;
      readonly label: string;
      readonly wait: boolean;
      readonly wishes: readonly RequestedLock[];
      /** Lock delay: how long the lock stays unavailable after this holder loses it. Does not apply to a release. */
      readonly delayMs: number;
      /** Whether the lock outlives its session, so that only a release by its machine or a forced release frees it. */
      readonly keeps: boolean;
      /**
       * For a single exclusive lock: if the claim must wait, its token is the slot of this request, and so known before
       * the grant.
       */
      readonly ticketed?: boolean | undefined;
    }
  /** Leaves the wait queue, or releases a grant that arrived after the requester had gone. */
  | { readonly type: 'lock-abandoned'; readonly name: LockName; readonly session: SessionId; readonly owner: LockOwner }
  | {
      readonly type: 'lock-released';
      readonly name: LockName;
      readonly session: SessionId;
      readonly token: FencingToken;
    }
  /**
   * Releases all named locks atomically. A lock that outlives its session may be released by a later session of its
   * machine.
   */
  | {
      readonly type: 'locks-released';
      readonly session: SessionId;
      readonly owner: LockOwner;
      readonly names: readonly LockName[];
      readonly token: FencingToken;
    }
  /** Turns a writer into a reader with the same token. Readers queued behind it are granted at this slot. */
  | {
      readonly type: 'lock-downgraded';
      readonly name: LockName;
      readonly session: SessionId;
      readonly owner: LockOwner;
      readonly token: FencingToken;
    }
  /**
   * A user takes the lock away from its holder, or the coordinator from a former member. Refused unless the holder still
   * has the token that they saw.
   */
  | {
      readonly type: 'lock-force-released';
      readonly name: LockName;
      readonly expectedToken: FencingToken;
      /** Limits the release to this machine. Readers and permits that were granted together share a token. */
      readonly node?: NodeId | undefined;
      readonly by: string;
      readonly reason: string;
    }
  /** The lock delay that started at slot `since` has elapsed on the coordinator's clock. */
  | { readonly type: 'lock-delay-ended'; readonly name: LockName; readonly since: Slot };
