import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Job } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import { liveCount, priorityOf } from './job.ts';
import { MinHeap } from './min-heap.ts';

interface QueuedJob {
  readonly job: MutableJob;
  live: number;
}

/** The jobs of one submitter that have the same priority. */
interface SubmitterGroup {
  readonly submitter: NodeId;
  readonly urgency: number;
  /** Cores that the submitter's tasks used when this group was last queued. */
  used: number;
  readonly jobs: MinHeap<QueuedJob>;
}

/**
 * Decides which job places the next task: highest priority first; then the submitter whose tasks use the fewest cores,
 * so that submitting many jobs gains no larger share; then the job with the fewest live attempts, so that a large job
 * cannot hold up a small one.
 */
export class FairShareQueue {
  readonly #coresUsed = new Map<NodeId, number>();
  readonly #groups = new MinHeap<SubmitterGroup>(
    (left, right) => right.urgency - left.urgency || left.used - right.used || firstJobId(left) - firstJobId(right),
  );

  constructor(jobs: Iterable<MutableJob>, coresUsedFor: (submitter: NodeId) => number) {
    const groups = new Map<string, SubmitterGroup>();
    for (const job of jobs) {
      const { submitter } = job;
      const used = this.#coresUsed.get(submitter) ?? coresUsedFor(submitter);
      this.#coresUsed.set(submitter, used);
      const urgency = priorityValueOf(job);
      const name = `${urgency} ${submitter}`;
      const group = groups.get(name) ?? { submitter, urgency, used, jobs: new MinHeap(byLiveAttempts) };
      groups.set(name, group);
      group.jobs.push({ job, live: liveCount(job.counts) });
    }
    for (const group of groups.values()) this.#groups.push(group);
  }

  /**
   * Lets the next job place a task. `place` returns the cores that the task took, or 0 if the job can place no more
   * now.
   */
  next(place: (job: MutableJob) => number): boolean {
    const group = this.#groups.pop();
    if (group === null) return false;
    const used = this.#coresUsed.get(group.submitter) ?? 0;
    // If the submitter has placed tasks at another priority meanwhile, only requeue the group with its new usage.
    const waiting = group.used === used ? group.jobs.pop() : null;
    if (waiting !== null) {
      const cores = place(waiting.job);
      this.#coresUsed.set(group.submitter, used + cores);
      if (cores > 0) group.jobs.push({ ...waiting, live: waiting.live + 1 });
    }
    group.used = this.#coresUsed.get(group.submitter) ?? 0;
    if (group.jobs.size > 0) this.#groups.push(group);
    return true;
  }
}

const byLiveAttempts = (left: QueuedJob, right: QueuedJob): number =>
  left.live - right.live || left.job.id - right.job.id;

const firstJobId = ({ jobs }: SubmitterGroup): number => jobs.peek()?.job.id ?? 0;

export function priorityValueOf(job: Pick<Job, 'spec' | 'arranged'>): number {
  const priority = priorityOf(job);
  return priority === undefined ? 0 : priority === 'high' ? 1 : -1;
}
