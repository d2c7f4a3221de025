import type { WallTime } from '../../../shared/domain/ids.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { PlanUpdates } from './plan-updates.ts';
import type { PlanViews } from './plan-views.ts';
import { isRunUnfinished } from './run-state.ts';
import { recordSources } from './source-jobs.ts';
import type { RunSubmitting } from './submit-run.ts';
import type { WorkflowSteps } from './workflow-steps.ts';

/** How long a finished one-off plan stays listed. */
const finishedRetentionMs = 7 * 24 * 3_600_000;
const succeededStepRetentionMs = 3_600_000;

export interface PruningOptions extends RunSubmitting {
  readonly steps: WorkflowSteps;
  readonly updates: PlanUpdates;
  readonly views: PlanViews;
}

/** Records how runs ended before the log forgets their jobs, and removes plans that finished long ago. */
export function recordAndPrune(options: PruningOptions, plan: StoredPlan, now: WallTime): void {
  const { store, logger, taskFiles, steps, updates, views } = options;
  const { id, state, runs } = plan.shown;
  if (state !== 'over')
    recordSources(options, id, steps.jobsToRecord(plan)).catch((error: unknown) =>
      logger.warn('could not record the jobs that a plan follows', { plan: id, reason: String(error) }),
    );
  const done = steps.releasable(plan);
  if (done.length > 0) void updates.plan(id, {}, { handOn: undefined }).then(() => taskFiles.release(done));
  const known = runs.map((run) => views.run(plan, run));
  const isOver = state === 'over' || steps.readiness(plan)?.type === 'missed';
  // A step that succeeded is listed only briefly, since its job can be looked up instead.
  const shownMs =
    plan.shown.step !== undefined && known[0]?.state === 'succeeded' ? succeededStepRetentionMs : finishedRetentionMs;
  const isOld = now - (runs[0]?.dueAt ?? now) > shownMs;
  // A schedule reads the state of a run from its steps, and removes them at the next.
  const isOfSchedule = store.get(plan.startedBy?.plan ?? 0)?.workflow !== undefined;
  const isStale = !isOfSchedule && isOver && isOld && !known.some(isRunUnfinished) && !steps.isNeeded(plan);
  // If deleting the file fails, the plan is loaded and pruned again at the next start.
  if (isStale) void store.remove(id).catch(() => undefined);
  else if (known.some((run, at) => run.state !== runs[at]?.state || run.notices !== runs[at].notices))
    void updates.plan(id, { runs: known });
}
