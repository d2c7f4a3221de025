import type { JobId } from '../../../../shared/domain/ids.ts';
import { traitsOf } from '../job-kinds.ts';
import type { Job } from '../job.ts';
import type { MutableJob } from '../mutable-job.ts';
import {
  eligibleFor,
  machinesForNext,
  mayStartTask,
  schedulableJobs,
  sharesOf,
  type PlacementView,
} from '../placement.ts';
import { createAllocations, type Worker } from '../worker-choosers.ts';
import { Backfill, outlasts, soonMs } from './backfill.ts';
import { FairShareQueue } from './fair-share-queue.ts';
import { lockWaitOf } from './lock-wait.ts';
import { ageMsOf, priorityValueOf } from './shares.ts';

/** Starting a worker takes time, so room that cannot be divided evenly changes hands no more often than this. */
const turnMs = 5_000;

/**
 * Returns the machine of each worker of a Python pool that should leave, because its room would then go to another job.
 * Workers that `areIdle` leave for any job.
 */
export function planGivingWay(view: PlacementView, pool: ReadonlySet<JobId>, areIdle: boolean): readonly Worker[] {
  const isOwn = ({ id }: Job): boolean => pool.has(id);
  const own = view.tasks.unfinishedJobs().filter(isOwn);
  const rivals = schedulableJobs(view).filter((job) => !isOwn(job));
  if (own.length === 0 || rivals.length === 0) return [];
  const allocations = createAllocations(view.workers, (node) => view.tasks.takenOn(node), view.loadOf);
  const shares = sharesOf(view, [...own, ...rivals]);
  const backfill = new Backfill(view, shares);
  const hasHadTurn = ({ node }: Worker): boolean =>
    view.tasks.runningOn(node).every((attempt) => {
      const job = own.find(({ id }) => id === attempt.key.job);
      return job === undefined || attempt.state !== 'running' || ageMsOf(view, job, attempt) >= turnMs;
    });

  const isDue = (rival: Job, job: Job, worker: Worker, count: number): boolean => {
    const urgency = priorityValueOf(rival) - priorityValueOf(job);
    if (urgency !== 0) return urgency > 0;
    if (rival.submitter === job.submitter) {
      const theirs = shares.liveTasksOf(rival, (other) => !isOwn(other));
      return theirs < shares.liveTasksOf(job, isOwn) - count || (theirs === 0 && hasHadTurn(worker));
    }
    shares.add(job, worker, -count);
    const lead = shares.of(job) - shares.of(rival);
    shares.add(job, worker, count);
    return lead > 0 && hasHadTurn(worker);
  };

  const leavers: Worker[] = [];
  const placed = new Map<Job, number>();
  const placeOne = (rival: MutableJob): boolean => {
    const count = placed.get(rival) ?? 0;
    const lockWait = count === 0 ? lockWaitOf(view, rival) : null;
    if (!mayStartTask(view, rival, count) && (lockWait === null || own.some(lockWait.exempts))) return false;
    const stays = (other: Job): boolean =>
      areIdle && isOwn(other) ? traitsOf(other.spec).isResident : placed.has(other) || outlasts(other, rival);
    const machines = machinesForNext(view, rival, eligibleFor(view, rival, allocations), count);
    const opening = backfill.findOpening(rival, machines, stays);
    if (opening === null || opening.inMs > soonMs) return false;
    const { worker } = opening.allocation;
    const leaving = opening.leaving.filter(({ job }) => isOwn(job));
    if (!areIdle && !leaving.every(({ job }) => isDue(rival, job, worker, leaving.length))) return false;
    leavers.push(...leaving.map(() => worker));
    backfill.vacate(opening);
    backfill.add(rival, opening.allocation);
    placed.set(rival, count + 1);
    return true;
  };
  const queue = new FairShareQueue(rivals, shares);
  while (queue.next(placeOne));
  return leavers;
}
