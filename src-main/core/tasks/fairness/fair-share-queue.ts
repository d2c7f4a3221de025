import { MinHeap } from '../../machine/min-heap.ts';
import type { MutableJob } from '../mutable-job.ts';
import { priorityValueOf, type Shares } from './shares.ts';

interface QueuedJob {
  readonly job: MutableJob;
  readonly live: number;
  readonly waitedMs: number;
}

/** The jobs of one submitter that have the same priority. */
interface SubmitterGroup {
  readonly first: QueuedJob;
  readonly others: MinHeap<QueuedJob>;
  /** The submitter's share when this group was queued. */
  readonly share: number;
}

/**
 * Decides which job places the next task: highest priority first; then the submitter with the smallest share, so that
 * submitting many jobs gains nothing; then the job with the fewest live attempts, and the one that has waited longest, so
 * that a large job cannot hold up a small one.
 */
export class FairShareQueue {
  readonly #shares: Shares;
  readonly #groups = new MinHeap<SubmitterGroup>(
    (left, right) =>
      priorityValueOf(right.first.job) - priorityValueOf(left.first.job) ||
      left.share - right.share ||
      left.first.job.id - right.first.job.id,
  );

  constructor(jobs: Iterable<MutableJob>, shares: Shares) {
    this.#shares = shares;
    for (const alike of Map.groupBy(jobs, (job) => `${priorityValueOf(job)} ${job.submitter}`).values()) {
      const queued = new MinHeap(byTurn);
      for (const job of alike) queued.push({ job, live: shares.liveTasksOf(job), waitedMs: shares.waitedMs(job) });
      this.#enqueue(queued);
    }
  }

  /** Lets the next job place a task. `place` adds it to the shares, or returns false if the job can place no more now. */
  next(place: (job: MutableJob) => boolean): boolean {
    const group = this.#groups.pop();
    if (group === null) return false;
    const { first, others, share } = group;
    // If the submitter has placed tasks at another priority meanwhile, only requeue the group with its new share.
    if (this.#shares.of(first.job) > share) others.push(first);
    else if (place(first.job)) others.push({ ...first, live: first.live + 1 });
    this.#enqueue(others);
    return true;
  }

  #enqueue(others: MinHeap<QueuedJob>): void {
    const first = others.pop();
    if (first !== null) this.#groups.push({ first, others, share: this.#shares.of(first.job) });
  }
}

const byTurn = (left: QueuedJob, right: QueuedJob): number =>
  left.live - right.live || right.waitedMs - left.waitedMs || left.job.id - right.job.id;
