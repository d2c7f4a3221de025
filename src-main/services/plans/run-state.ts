import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import { jobId } from '../../../shared/domain/ids.ts';
import type { PlanRunState } from '../../../shared/domain/plan.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import type { Job } from '../../core/tasks/job.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { Replica } from '../replica/replica.ts';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { saysNoMachineLeft, whyNoMachineLeft, type KnownMachines } from './removed-machines.ts';

/**
 * A run's state according to the log, or null if the log does not have its job. It can differ from the stored state if
 * failed tasks were retried since.
 */
export function runStateInLog(replica: Replica, { job }: Unrendered<PlanRun>): PlanRunState | null {
  const found = job === null ? null : replica.state().tasks.job(jobId(job));
  if (found === null) return null;
  if (found.endedAt === null) return 'going';
  return found.state === 'succeeded' || found.state === 'cancelled' ? found.state : 'failed';
}

/** Whether a run is still being submitted or its job is still running. */
export const isRunUnfinished = ({ state }: Unrendered<PlanRun>): boolean => state === 'submitting' || state === 'going';

/** Whether the job was given up with this run, and has not been retried since. */
export const isGivenUp = ({ lostJobs = [] }: Unrendered<PlanRun>, { id, retriedAt }: Job): boolean =>
  lostJobs.some((lost) => lost.job === id && lost.retriedAt === retriedAt);

/**
 * Takes a run with the state that its jobs have now. If it was lost, it stays so unless the user has retried one of them, or
 * they succeeded before they could be cancelled.
 */
export function withLoss(run: Unrendered<PlanRun>, lostReason: Text, jobs: readonly Job[]): Unrendered<PlanRun> {
  const { lostJobs, ...found } = run;
  if (lostJobs === undefined) return run;
  const isRetried = (job: Job): boolean => lostJobs.some((lost) => lost.job === job.id) && !isGivenUp(run, job);
  if (jobs.some(isRetried)) return { ...found, reason: '' };
  if (run.state === 'succeeded') return { ...found, reason: msg('schedule.succeededAfterLoss') };
  return { ...run, state: 'lost', reason: lostReason };
}

const runsRetained = 20;

/** Prepends a run and trims the history. Unfinished runs are always retained, because others wait for them. */
export const withRun = (runs: readonly Unrendered<PlanRun>[], run: Unrendered<PlanRun>): Unrendered<PlanRun>[] => [
  run,
  ...runs.filter((earlier, at) => at < runsRetained - 1 || isRunUnfinished(earlier)),
];

const watchRunsMax = 200;

/** A watch processes each file only once, so no later run repeats a notice. Runs that have any are retained for longer. */
export function withWatchRun(runs: readonly Unrendered<PlanRun>[], run: Unrendered<PlanRun>): Unrendered<PlanRun>[] {
  const recent = new Set(withRun(runs, run));
  return [run, ...runs].filter(
    (each, at) => recent.has(each) || (at < watchRunsMax && (each.notices ?? each.warnings) !== undefined),
  );
}

/** Why a plan cannot start another run now, or null if it can. */
export function blockerOf({ runs, overlap }: Unrendered<Plan>): Text | null {
  const reason = runs.find(({ state }) => state === 'submitting')?.reason;
  if (reason === '') return msg('schedule.previousRunPending');
  if (reason !== undefined) return msg('schedule.previousRunStuck', { reason });
  const going = overlap ? undefined : runs.find(({ state }) => state === 'going');
  if (going === undefined) return null;
  return going.job === null
    ? msg('schedule.previousRunPending')
    : msg('schedule.previousRunActive', { job: going.job });
}

/** Why a schedule or watch cannot submit its jobs; empty if it can. */
export function problemOf(plan: StoredPlan, membership: KnownMachines): Text {
  const { state, step, runs, watch } = plan.shown;
  if (step !== undefined || state === 'paused') return '';
  const noMachine = state === 'over' ? '' : whyNoMachineLeft(plan, membership);
  if (noMachine !== '') return noMachine;
  const pending = runs.find((run) => run.state === 'submitting');
  if (pending !== undefined || state === 'over') return pending?.reason ?? '';
  if (watch !== undefined) return watch.error;
  const [last] = runs;
  // Whether a machine is left was decided above, from today's members.
  return last?.state === 'refused' && last.isOutdated !== true && !saysNoMachineLeft(last.reason) ? last.reason : '';
}

/** A plan that was paused at its only time has not run. */
export function planIsOver({ id, state }: Unrendered<Plan>): FailureError {
  const [message, hint] =
    state === 'paused'
      ? [msg('schedule.timePassedWhilePaused', { id }), msg('schedule.runPlanNow', { id })]
      : [msg('schedule.planFinished', { id }), msg('schedule.submitNewPlan')];
  return failureError('precondition-failed', message, hint);
}

/** How the activity feed names a plan. */
export const nameOf = ({ id, name }: Unrendered<Plan>): Text =>
  name === '' ? msg('schedule.plan', { id }) : `“${name}”`;
