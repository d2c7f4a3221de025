import type { FencingToken, LockName, NodeId, SessionId, Slot, WallTime } from '../../../shared/domain/ids.ts';
import type { LockMode, LockOwner } from './commands.ts';

/** Former holders retained per lock. */
export const lockHistoryMax = 20;

export const lockEndCauses = ['released', 'forced', 'session-ended', 'attempt-ended'] as const;
export type LockEndCause = (typeof lockEndCauses)[number];

/** The requester of a lock: a session on a machine, and the owner within it. `label` describes the purpose. */
export interface LockClaim {
  readonly session: SessionId;
  readonly node: NodeId;
  readonly owner: LockOwner;
  readonly label: string;
}

/** The parameters of a claim on one lock, whether waiting or granted. */
export interface LockTerms {
  readonly mode: LockMode;
  readonly delayMs: number;
  /** Whether the lock outlives its session. */
  readonly keeps: boolean;
}

export interface LockHolder extends LockClaim, LockTerms {
  /** The slot of the grant. Readers that were granted together share the token. */
  readonly token: FencingToken;
  readonly since: WallTime;
}

export interface LockWaiter extends LockClaim, LockTerms {
  readonly since: WallTime;
  /** All locks requested together with this one, including it; sorted. */
  readonly names: readonly LockName[];
  /** The slot of the request, which will be the token. If absent, the token will be the slot of the grant. */
  readonly ticket?: Slot | undefined;
}

/** A lock delay: a holder lost the lock without releasing it, and still counts as a holder until the delay ends. */
export interface LockDelay {
  readonly holder: LockHolder;
  /** The slot at which the lock was lost; identifies the delay. */
  readonly since: Slot;
  readonly at: WallTime;
  readonly delayMs: number;
}

/** A history record of one hold. `endedAt` and `cause` are null while the lock is held. */
export interface LockTenure extends LockClaim {
  readonly mode: LockMode;
  readonly token: FencingToken;
  readonly grantedAt: WallTime;
  readonly endedAt: WallTime | null;
  readonly cause: LockEndCause | null;
  /** Who forced the release and why; empty otherwise. */
  readonly remark: string;
}

export interface Lock {
  readonly name: LockName;
  /** The holders, in grant order. */
  readonly holders: readonly LockHolder[];
  readonly delays: readonly LockDelay[];
  /** The wait queue, in FIFO order. */
  readonly waiters: readonly LockWaiter[];
  /** Newest first, at most `lockHistoryMax`. */
  readonly history: readonly LockTenure[];
}

/** One effect of a command on a lock. An end is listed before the grant that follows from it. */
export type LockChange =
  | { readonly type: 'granted'; readonly name: LockName; readonly holder: LockHolder }
  | { readonly type: 'downgraded'; readonly name: LockName; readonly holder: LockHolder }
  | {
      readonly type: 'ended';
      readonly name: LockName;
      readonly holder: LockHolder;
      readonly cause: LockEndCause;
      /** The lock delay in milliseconds; 0 if the next waiter can be granted at once. */
      readonly delayMs: number;
    };

export type LockRequestResult =
  | { readonly type: 'granted'; readonly token: FencingToken; readonly changes: readonly LockChange[] }
  | { readonly type: 'waiting'; readonly position: number };

interface Claimant {
  readonly session: SessionId;
  readonly owner: LockOwner;
}

export const isSameClaim = (left: Claimant, right: Claimant): boolean =>
  left.owner === right.owner && left.session === right.session;
