/**
 * A job's waiter keeps a position in the wait queue for the job's next task. It is never granted the lock itself: when
 * it is first, a task is assigned, and that attempt takes over the position.
 */
import { jobId, sessionId, type JobId } from '../../../shared/domain/ids.ts';
import { waitersPerLockMax } from '../machine/limits.ts';
import { canGrantMode, checkLockKind } from './lock-rules.ts';
import { isSameClaim, type Lock, type LockClaim } from './records.ts';

/** No machine can open this session, so job waiters neither expire nor take part in a local handoff. */
export const jobsSession = sessionId('jobs');

const ownerPrefix = 'job:';

export const jobClaim = (job: JobId): Pick<LockClaim, 'session' | 'owner'> => ({
  session: jobsSession,
  owner: `${ownerPrefix}${job}`,
});

export const jobOfClaim = ({ owner }: Pick<LockClaim, 'owner'>): JobId =>
  jobId(Number(owner.slice(ownerPrefix.length)));

export const isJobFirst = ({ waiters: [first] }: Lock, job: JobId): boolean =>
  first !== undefined && isSameClaim(first, jobClaim(job));

export const queuedAtOf = ({ waiters }: Lock, job: JobId): number | undefined =>
  waiters.find((waiter) => isSameClaim(waiter, jobClaim(job)))?.since;

/** What keeps the job's next task from taking the lock; null if it is the job's turn, or nobody else wants the lock. */
export function lockBlockerOf(lock: Lock | null, job: JobId): 'holder' | 'waiter' | null {
  if (lock === null) return null;
  if (!canGrantMode(lock, { type: 'exclusive' })) return 'holder';
  return lock.waiters.length === 0 || isJobFirst(lock, job) ? null : 'waiter';
}

/** A job cannot queue for a semaphore. Jobs leave half of a wait queue to clients, which fail if it is full. */
export const acceptsJobWaiter = (lock: Lock | null): boolean =>
  lock === null || (lock.waiters.length < waitersPerLockMax / 2 && checkLockKind(lock, { type: 'exclusive' }) === null);
