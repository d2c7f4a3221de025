import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Job } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import { liveCount, priorityOf } from './job.ts';
import { MinHeap } from './min-heap.ts';

interface Waiting {
  readonly job: MutableJob;
  live: number;
}

/** The jobs of one submitter that are equally urgent. */
interface Party {
  readonly submitter: NodeId;
  readonly urgency: number;
  /** Cores that its tasks had when it was last looked at. */
  used: number;
  readonly jobs: MinHeap<Waiting>;
}

/**
 * Whose task is next: that of an urgent job; among equals of the submitter whose tasks take the fewest cores, so that many jobs get
 * nobody more than his share; of those the job with the fewest live attempts, so that a large one cannot hold up a small one.
 */
export class Turns {
  readonly #used = new Map<NodeId, number>();
  readonly #parties = new MinHeap<Party>(
    (left, right) => right.urgency - left.urgency || left.used - right.used || firstIn(left) - firstIn(right),
  );

  constructor(jobs: Iterable<MutableJob>, coresUsedFor: (submitter: NodeId) => number) {
    const parties = new Map<string, Party>();
    for (const job of jobs) {
      const { submitter } = job;
      const used = this.#used.get(submitter) ?? coresUsedFor(submitter);
      this.#used.set(submitter, used);
      const urgency = urgencyOf(job);
      const name = `${urgency} ${submitter}`;
      const party = parties.get(name) ?? { submitter, urgency, used, jobs: new MinHeap(byLive) };
      parties.set(name, party);
      party.jobs.push({ job, live: liveCount(job.counts) });
    }
    for (const party of parties.values()) this.#parties.push(party);
  }

  /** Lets the next job place a task: `place` answers the cores that it took, or 0 when the job can have no more now. */
  next(place: (job: MutableJob) => number): boolean {
    const party = this.#parties.pop();
    if (party === null) return false;
    const used = this.#used.get(party.submitter) ?? 0;
    // It had a turn with jobs of another urgency meanwhile.
    const waiting = party.used === used ? party.jobs.pop() : null;
    if (waiting !== null) {
      const cores = place(waiting.job);
      this.#used.set(party.submitter, used + cores);
      if (cores > 0) party.jobs.push({ ...waiting, live: waiting.live + 1 });
    }
    party.used = this.#used.get(party.submitter) ?? 0;
    if (party.jobs.size > 0) this.#parties.push(party);
    return true;
  }
}

const byLive = (left: Waiting, right: Waiting): number => left.live - right.live || left.job.id - right.job.id;

const firstIn = ({ jobs }: Party): number => jobs.peek()?.job.id ?? 0;

export function urgencyOf(job: Pick<Job, 'spec' | 'arranged'>): number {
  const priority = priorityOf(job);
  return priority === undefined ? 0 : priority === 'high' ? 1 : -1;
}
