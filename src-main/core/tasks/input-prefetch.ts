import { msg } from '../../../shared/language/msg.ts';
import type { Assignment } from './commands.ts';
import { CostModel } from './cost-model.ts';
import { FairShareQueue } from './fairness/fair-share-queue.ts';
import { lockWaitOf } from './fairness/lock-wait.ts';
import { priorityValueOf } from './fairness/shares.ts';
import { Forecast } from './forecast.ts';
import { traitsOf } from './job-kinds.ts';
import { isBelowConcurrencyLimit, liveCount, type Job } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import {
  assignmentTo,
  avoidedFor,
  backlogOf,
  eligibleFor,
  sharesOf,
  skippedTasksMax,
  whyIneligible,
  type PlacementView,
} from './placement.ts';
import { SoonestFirstChooser } from './soonest-first-chooser.ts';
import { addResources, fitsCapacity, noResources, resourcesPerTask, scaleResources } from './task-resources.ts';
import { isUnstarted } from './timeline.ts';
import {
  createAllocations,
  isUnreserved,
  resourcesOn,
  type Reservation,
  type Worker,
  type WorkerAllocation,
} from './worker-choosers.ts';

/** A download starts this long before it has to, because the running task may end early. */
const leadMs = 10_000;

/** Whether the worker's next free slot belongs to another job, so that no task of this one should queue for it. */
export function mustYield(view: PlacementView, job: Job, worker: Worker, waiting: readonly MutableJob[]): boolean {
  const shares = sharesOf(view, [job, ...waiting]);
  return waiting.some((other) => {
    const lead = priorityValueOf(other) - priorityValueOf(job);
    const isNoWider = fitsCapacity(resourcesPerTask(job.spec), noResources, resourcesPerTask(other.spec));
    const takesTurns =
      isNoWider && traitsOf(other.spec).mayPrefetch && (liveCount(other.counts) > 0 || !shares.precedes(other, job));
    if (other.id === job.id || lead < 0 || (lead === 0 && takesTurns)) return false;
    const mayStart =
      isBelowConcurrencyLimit(other) &&
      (view.lockBlocker(other) === null || lockWaitOf(view, other)?.exempts(job) === false);
    return mayStart && whyIneligible(other, worker) === null && view.candidates(other).next().done !== true;
  });
}

/** Whatever limits the running tasks, such as memory or cards, also limits their successors. */
const hasResourcesForSuccessor = ({ worker, used, offer }: WorkerAllocation, job: Job): boolean =>
  fitsCapacity(scaleResources(offer, 2), used, resourcesOn(worker, job));

/** Assigns each running task a successor, whose inputs then arrive before the slot is free. */
export function planPrefetch(
  view: PlacementView,
  limit: number,
  waiting: readonly MutableJob[],
  reserved: readonly Reservation[],
): readonly Assignment[] {
  const jobs = waiting.filter(({ spec }) => traitsOf(spec).mayPrefetch);
  if (jobs.length === 0) return [];
  const allocations = createAllocations(
    view.workers,
    (node) => view.tasks.takenOn(node),
    view.loadOf,
    () => 1,
    reserved,
  );
  const shares = sharesOf(view, jobs, 2);
  const slotsMax = new Map(
    allocations.map((allocation) => {
      const { node, slots } = allocation.worker;
      const started = view.tasks.runningOn(node).filter((attempt) => !isUnstarted(attempt));
      const running = started.reduce((sum, { takes }) => sum + takes.slots, 0);
      return [allocation, running + Math.min(slots, Math.max(running, allocation.used.slots))];
    }),
  );

  function* successorsOf(job: MutableJob): Generator<Assignment, undefined> {
    const hasRoom = (allocation: WorkerAllocation): boolean =>
      allocation.used.slots + job.spec.slots <= (slotsMax.get(allocation) ?? 0) &&
      hasResourcesForSuccessor(allocation, job) &&
      isUnreserved(allocation, job);
    const eligible = eligibleFor(view, job, allocations);
    const open = eligible.filter((each) => hasRoom(each) && !mustYield(view, job, each.worker, waiting));
    if (open.length === 0) return;
    const forecast = new Forecast(view, new CostModel(view, job), eligible, backlogOf(view, job, waiting));
    const isDue = ({ worker }: WorkerAllocation): boolean => {
      const { slotMs, readyMs } = forecast.timeline.timesOn(worker.node, null);
      return slotMs < (forecast.timeline.model.isCertain ? 2 * readyMs + leadMs : Infinity);
    };
    const chooser = new SoonestFirstChooser(open, (each) => hasRoom(each) && isDue(each), forecast);
    let skipped = 0;
    for (const task of { [Symbol.iterator]: () => view.candidates(job) }) {
      if (chooser.isExhausted() || skipped > skippedTasksMax) return;
      const chosen = chooser.choose(avoidedFor(view, job, eligible, task), 0, task);
      if (chosen === null) {
        skipped += 1;
        continue;
      }
      forecast.add(chosen.worker.node, task.index);
      chosen.used = addResources(chosen.used, resourcesOn(chosen.worker, job));
      shares.add(job, chosen.worker);
      yield assignmentTo(view, job, task, chosen.worker, msg('placement.prefetched'));
    }
  }

  const successors = new Map(jobs.map((job) => [job, successorsOf(job)]));
  const assignments: Assignment[] = [];
  const placeOne = (job: MutableJob): boolean => {
    const assignment = successors.get(job)?.next().value;
    if (assignment === undefined) return false;
    assignments.push(assignment);
    return true;
  };
  const fairShare = new FairShareQueue(jobs, shares);
  while (assignments.length < limit && fairShare.next(placeOne));
  return assignments;
}
