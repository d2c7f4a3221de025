import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { holdersPerLockMax, lockDelayMaxMs, locksPerRequestMax } from '../machine/limits.ts';
import type { LockMode, RequestedLock } from './commands.ts';
import type { Lock } from './records.ts';

/** Maximum permits of a semaphore; each permit counts as one holder. */
export const permitsMax = holdersPerLockMax;

/** The modes of the current holders, and of lost holders whose lock delay has not ended. */
const occupiedModes = (lock: Lock): readonly LockMode[] => [
  ...lock.holders.map(({ mode }) => mode),
  ...lock.delays.map(({ holder }) => holder.mode),
];

/** Whether `mode` is compatible with the current holders and lock delays. Waiters are not considered. */
export function canGrantMode(lock: Lock, mode: LockMode): boolean {
  const occupied = occupiedModes(lock);
  if (occupied.length >= holdersPerLockMax) return false;
  switch (mode.type) {
    case 'exclusive':
      return occupied.length === 0;
    case 'shared':
      return occupied.every(({ type }) => type === 'shared');
    case 'permit':
      return occupied.length < mode.permits && occupied.every(({ type }) => type === 'permit');
  }
}

/** The kind of lock that a mode belongs to: a semaphore with this many permits, or null for a read-write lock. */
export function permitsOf(mode: LockMode): number | null {
  switch (mode.type) {
    case 'exclusive':
    case 'shared':
      return null;
    case 'permit':
      return mode.permits;
  }
}

/** Returns a failure if the lock is in use as a different kind (reader-writer lock or semaphore size), otherwise null. */
export function checkLockKind(lock: Lock, mode: LockMode): Failure | null {
  const [used] = [...occupiedModes(lock), ...lock.waiters.map((waiter) => waiter.mode)];
  if (used === undefined || permitsOf(used) === permitsOf(mode)) return null;
  return makeFailure(
    'precondition-failed',
    msgToStore('stored.lockModeConflict', { name: lock.name, used: describeKind(used), mode: describeKind(mode) }),
    msgToStore('stored.useSameLockMode'),
  );
}

const describeKind = (mode: LockMode): string =>
  mode.type === 'permit'
    ? msgToStore('stored.semaphore', { permits: mode.permits })
    : msgToStore('stored.readWriteLock');

/** Validates a lock request independently of the state. Returns null if it is valid. */
export function validateLockRequest(requested: readonly RequestedLock[], delayMs: number): Failure | null {
  if (requested.length < 1 || requested.length > locksPerRequestMax)
    return badInput(msgToStore('stored.invalidLockCount', { max: locksPerRequestMax }));
  if (new Set(requested.map(({ name }) => name)).size !== requested.length)
    return badInput(msgToStore('stored.duplicateLock'));
  const wrong = requested.find(
    ({ mode }) => mode.type === 'permit' && !(mode.permits >= 1 && mode.permits <= permitsMax),
  );
  if (wrong !== undefined) return badInput(msgToStore('stored.invalidPermits', { max: permitsMax }));
  return delayMs <= lockDelayMaxMs
    ? null
    : badInput(msgToStore('stored.lockDelayTooLong', { seconds: lockDelayMaxMs / 1_000 }));
}

const badInput = (message: string): Failure => makeFailure('bad-input', message, msgToStore('stored.changeRequest'));
