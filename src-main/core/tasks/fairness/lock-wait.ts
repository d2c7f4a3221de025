import type { NodeId } from '../../../../shared/domain/ids.ts';
import { liveCount, type Job } from '../job.ts';
import { priorityValueOf, waitedMsOf, type SharedWork } from './shares.ts';

/** How long a lock is kept for a job that has yet to find a slot and memory. */
export const assignmentWaitMs = 5_000;
/** A hold is overdue after twice the longest recent one, and no sooner than this. */
const overdueMinMs = 30_000;
/**
 * How long one holder is awaited, and how long jobs that may be its own are kept out, as shares of the job's earlier
 * wait. Both grow with each missed turn, so that the room is finally kept throughout a hold.
 */
const waitShare = { holder: 1 / 2, holdersJob: 1 / 8 };

/** What placement knows of a job's lock. */
export interface JobLock {
  readonly name: string;
  readonly holders: readonly { readonly node: NodeId; readonly since: number }[];
  readonly waiters: readonly { readonly since: number }[];
  readonly history: readonly { readonly grantedAt: number; readonly endedAt: number | null }[];
  /** When the job joined the wait queue. */
  readonly queuedAt: number | undefined;
}

export interface LockWait {
  /** Whether the job may use the reserved room, because it goes first, or the lock may be held until its task has run. */
  readonly exempts: (other: Job) => boolean;
}

/**
 * A turn at a lock is too short to clear a machine, so a job that has missed one reserves room until its next. Returns
 * null if it may not: it has missed none, or the lock does not change hands, perhaps because the holder needs that room.
 */
export function lockWaitOf(work: SharedWork & { lockOf(job: Job): JobLock | null }, job: Job): LockWait | null {
  const lock = work.lockOf(job);
  const now = work.timeFor(job);
  if (lock === null || now === null || liveCount(job.counts) > 0) return null;
  const { holders, waiters, history } = lock;
  if (holders.length + waiters.length === 0) return null;
  const heldMs = now - (holders[0]?.since ?? history[0]?.endedAt ?? waiters[0]?.since ?? now);
  const queuedMs = now - (lock.queuedAt ?? now);
  const earlierMs = waitedMsOf(work, job) - Math.max(heldMs, queuedMs);
  const holdsMs = history.map(({ grantedAt, endedAt }) => (endedAt ?? grantedAt) - grantedAt);
  const patienceMs = Math.min(waitShare.holder * earlierMs, Math.max(overdueMinMs, 2 * Math.max(...holdsMs)));
  if (earlierMs < assignmentWaitMs || heldMs > patienceMs) return null;
  const mayBeHolders = (other: Job): boolean => {
    const ageMs = (work.timeFor(other) ?? now) - other.submittedAt;
    return (
      ageMs >= waitShare.holdersJob * earlierMs &&
      holders.some(({ node, since }) => node === other.submitter && ageMs <= now - since)
    );
  };
  // Shares do not count: they shift while the room is empty, and it would be filled again before the turn comes.
  const goesFirst = (other: Job): boolean =>
    (priorityValueOf(other) - priorityValueOf(job) || waitedMsOf(work, other) - waitedMsOf(work, job)) >= 0;
  return { exempts: (other) => goesFirst(other) || other.spec.lock === lock.name || mayBeHolders(other) };
}
