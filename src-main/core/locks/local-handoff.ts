import { fencingToken, type FencingToken, type SessionId, type Slot } from '../../../shared/domain/ids.ts';
import type { LockOwner } from './commands.ts';
import type { Lock, LockWaiter } from './records.ts';

/** The local claim that may use a lock now, and its fencing token. */
export interface LocalLockHolder {
  readonly owner: LockOwner;
  readonly token: FencingToken;
}

/**
 * Returns which of a session's claims may use a lock now, as far as the session's machine can decide locally; null if
 * only the log can decide. `hasEnded` identifies claims that have released the lock although the log does not show it
 * yet.
 *
 * A machine may hand a lock to the next waiter by itself when both claims are its own. No entry logged in the meantime
 * can change who is next: other claims only join the end of the wait queue, only this machine removes its own claims,
 * and its session ends no earlier than this machine stops relying on it. The token is known in advance, because it is
 * the slot of the request.
 */
export function findLocalHolder(
  lock: Lock | null,
  session: SessionId,
  hasEnded: (owner: LockOwner) => boolean,
): LocalLockHolder | null {
  const [holder, ...others] = lock?.holders ?? [];
  if (lock === null || holder === undefined || others.length > 0) return null;
  if (holder.session !== session || holder.mode.type !== 'exclusive') return null;
  if (!hasEnded(holder.owner)) return { owner: holder.owner, token: holder.token };
  for (const waiter of lock.waiters) {
    if (!isSuccessor(waiter, session)) return null;
    if (!hasEnded(waiter.owner)) return { owner: waiter.owner, token: fencingToken(waiter.ticket) };
  }
  return null;
}

type Successor = LockWaiter & { readonly ticket: Slot };

const isSuccessor = (waiter: LockWaiter, session: SessionId): waiter is Successor =>
  waiter.session === session &&
  waiter.mode.type === 'exclusive' &&
  waiter.names.length === 1 &&
  waiter.ticket !== undefined;

/** The waiters to which that session's machine may hand the lock locally, in order. */
export function localSuccessorsOf({ waiters }: Lock, session: SessionId): readonly Successor[] {
  const end = waiters.findIndex((waiter) => !isSuccessor(waiter, session));
  return (end < 0 ? waiters : waiters.slice(0, end)).filter((waiter) => isSuccessor(waiter, session));
}

/**
 * Whether the token may be in use although the log has not granted it yet, because the holder's machine may have handed
 * the lock to that claim locally.
 */
export function isTokenAheadOfLog(lock: Lock | null, token: FencingToken): boolean {
  const [holder] = lock?.holders ?? [];
  if (lock === null || holder === undefined || holder.token === token) return false;
  return localSuccessorsOf(lock, holder.session).some(({ ticket }) => fencingToken(ticket) === token);
}

const standbyPrefix = 'ready:';

/** The owner name of a standby claim, which a machine queues for whichever of its clients requests the lock next. */
export const standbyOwner = (unique: string): LockOwner => `${standbyPrefix}${unique}`;

/** Whether this is a standby claim. Only its machine knows whether a client is using it. */
export const isStandbyClaim = ({ owner }: { readonly owner: LockOwner }): boolean => owner.startsWith(standbyPrefix);
