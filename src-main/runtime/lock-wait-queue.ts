import type { Failure } from '../../shared/domain/failure.ts';
import type { FencingToken, LockName, SessionId } from '../../shared/domain/ids.ts';
import type { Text } from '../../shared/language/message.ts';
import type { LockOwner } from '../core/locks/commands.ts';
import type { Instant } from '../core/machine/time.ts';

/** A client that wants an exclusive lock. It gets no further callbacks after `refused` or `lost`. */
export interface LockClient {
  /** What the lock is for, for display. */
  readonly label: string;
  readonly delayMs: number;
  readonly wait: boolean;
  waiting(position: number): void;
  /** May be called synchronously from `take`. */
  granted(token: FencingToken, claim: LockClaim): void;
  refused(failure: Failure): void;
  /** The lock was taken away by an entry in the log. */
  lost(reason: Text): void;
}

/** A position in a lock's wait queue. */
export interface LockClaim {
  readonly name: LockName;
  readonly label: string;
  readonly delayMs: number;
  /** `session` and `owner` change when the claim is requeued. */
  session: SessionId;
  owner: LockOwner;
  /** Null for a standby claim, which reserves a position for a returning client. */
  user: LockClient | null;
  state: ClaimState;
}

/**
 * `out`: the session ended, and the claim must be requested again. `asked`: the request is in flight. `granted`: the
 * client has been notified.
 */
export type ClaimState = 'out' | 'asked' | 'in-line' | 'granted';

/** This machine's claims on one lock. */
export interface LocalLockQueue {
  readonly name: LockName;
  /** In request order. */
  claims: LockClaim[];
  /** Claims whose release has not been committed yet. */
  readonly ended: Set<LockOwner>;
  lastEnd: Instant | null;
  /** How many times in a row the lock was requested again soon after a release. */
  returns: number;
  isWatched: boolean;
}

export const isQueuedOrGranted = (state: ClaimState): boolean => state === 'in-line' || state === 'granted';

export const isStandby = (claim: LockClaim): boolean => claim.user === null;

export const newClaim = (
  name: LockName,
  session: SessionId,
  { label, delayMs }: Pick<LockClient, 'label' | 'delayMs'>,
  owner: LockOwner,
): LockClaim => ({ name, session, owner, label, delayMs, user: null, state: 'out' });
