import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Assignment } from './commands.ts';
import { CostModel } from './cost-model.ts';
import { gainMinMs } from './forecast.ts';
import { mayStartRace, type Job, type LiveAttempt } from './job.ts';
import { assignmentTo, eligibleFor, type PlacementView } from './placement.ts';
import { addResources } from './task-resources.ts';
import { isUnstarted, Timeline } from './timeline.ts';
import { createAllocations, fits, resourcesOn, type Reservation } from './worker-choosers.ts';

/** A second attempt must be expected to save this share of the first one's remaining time. */
const gainShareMin = 0.2;
/** No attempt is a straggler before it has run for this long. */
const stragglerMsMin = 1_000;
/** A machine that is forecast to be this many times as fast may race before it has completed a task. */
const clearlyFaster = 2;

/** Speculative execution: gives slots that no waiting task can use a second attempt of the tasks that would end last. */
export function planRaces(
  view: PlacementView,
  limit: number,
  jobs: readonly Job[],
  reserved: readonly Reservation[],
): readonly Assignment[] {
  const allocations = createAllocations(
    view.workers,
    (node) => view.tasks.takenOn(node),
    view.loadOf,
    () => 1,
    reserved,
  );
  const assignments: Assignment[] = [];
  for (const job of jobs) {
    const eligible = eligibleFor(view, job, allocations);
    const idle = new Map(eligible.flatMap((each) => (fits(each, job) ? [[each.worker.node, each] as const] : [])));
    if (idle.size === 0) continue;
    const model = new CostModel(view, job);
    for (const node of idle.keys()) if (wouldSlowOthers(view, model, node)) idle.delete(node);
    if (idle.size === 0) continue;
    const timeline = new Timeline(view, model, eligible);
    for (const [attempt, { doneMs }] of [...timeline.attempts].sort(
      ([, one], [, other]) => other.doneMs - one.doneMs,
    )) {
      const task = view.tasks.task(job.id, attempt.key.index);
      if (task === null || isUnstarted(attempt)) continue;
      if (attempt.state === 'running' && model.elapsedMs(attempt, 'startedAt') < stragglerMsMin) continue;
      const mayWin = (node: NodeId): boolean =>
        (model.isProven(node) || node === job.submitter || isClearlyFaster(model, node, attempt.node)) &&
        timeline.timesOn(node, task.index).doneMs < doneMs * (1 - gainShareMin) - gainMinMs;
      // The submitter leaves its local race to a proven machine that would be quicker.
      const isDoubted = idle.has(job.submitter) && isLocalRace(model, attempt);
      const mayStandIn = (node: NodeId): boolean => isDoubted && (node === job.submitter || model.isProven(node));
      const best = timeline.soonest(
        task.index,
        (node) => idle.has(node) && mayStartRace(job, task, node) && (mayWin(node) || mayStandIn(node)),
      );
      const chosen = best === null ? undefined : idle.get(best.node);
      if (chosen === undefined) continue;
      const { worker } = chosen;
      timeline.add(worker.node, task.index);
      chosen.used = addResources(chosen.used, resourcesOn(worker, job));
      if (!fits(chosen, job)) idle.delete(worker.node);
      const machine = view.workers.find(({ node }) => node === attempt.node)?.name ?? attempt.node;
      assignments.push(assignmentTo(view, job, task, worker, msg('placement.races', { machine })));
    }
  }
  return assignments.slice(0, limit);
}

/** Whether a race on this machine would take cores, or the submitter's link, from a task that has no second attempt. */
function wouldSlowOthers({ measured }: PlacementView, { job, attempts }: CostModel, node: NodeId): boolean {
  return attempts.some((attempt) => {
    if (attempts.some((other) => other !== attempt && other.key.index === attempt.key.index)) return false;
    if (attempt.node === node) return job.spec.cores === undefined && attempt.state !== 'uploading';
    return node !== job.submitter && isUnstarted(attempt) && measured.transferTo(attempt.node, attempt.key) !== null;
  });
}

const isClearlyFaster = (model: CostModel, node: NodeId, other: NodeId): boolean =>
  model.speedOf(node) >= clearlyFaster * model.speedOf(other);

/**
 * As in FASTBuild's local race, an idle submitter does not wait for a machine that has yet to complete a task: nothing
 * shows that it is any faster than doing the work at home.
 */
const isLocalRace = (model: CostModel, { node, state }: LiveAttempt): boolean =>
  node !== model.job.submitter && state === 'running' && !model.isProven(node);
