import { fail } from '../../../shared/domain/failure.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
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

/** Returns a failure if the lock is in use as a different kind (reader-writer lock or semaphore size), otherwise null. */
export function checkLockKind(lock: Lock, mode: LockMode): Failure | null {
  const [used] = [...occupiedModes(lock), ...lock.waiters.map((waiter) => waiter.mode)];
  if (used === undefined || describeKind(used) === describeKind(mode)) return null;
  return fail(
    'precondition-failed',
    `lock ${lock.name} is in use as ${describeKind(used)}, not as ${describeKind(mode)}`,
    'Everyone who uses a name must use it in the same way. Wait until it is free, or take another name.',
  ).failure;
}

const describeKind = (mode: LockMode): string =>
  mode.type === 'permit' ? `a semaphore of ${mode.permits}` : 'a lock for readers and writers';

/** Validates a lock request independently of the state. Returns null if it is valid. */
export function validateLockRequest(requested: readonly RequestedLock[], delayMs: number): Failure | null {
  if (requested.length < 1 || requested.length > locksPerRequestMax)
    return badInput(`a request names 1 to ${locksPerRequestMax} locks`);
  if (new Set(requested.map(({ name }) => name)).size !== requested.length)
    return badInput('a request names one lock twice');
  const wrong = requested.find(
    ({ mode }) => mode.type === 'permit' && !(mode.permits >= 1 && mode.permits <= permitsMax),
  );
  if (wrong !== undefined) return badInput(`a semaphore has 1 to ${permitsMax} permits`);
  return delayMs <= lockDelayMaxMs ? null : badInput(`a lock delay is at most ${lockDelayMaxMs / 1_000} s`);
}

const badInput = (message: string): Failure => fail('bad-input', message, 'Change the request.').failure;
