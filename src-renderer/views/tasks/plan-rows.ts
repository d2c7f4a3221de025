import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import { describePlanTrigger } from '../../../shared/domain/plan.ts';
import { t, translated } from '../../../shared/language/i18n.ts';
import { describePattern } from '../../format/file-pattern.ts';
import { formatMoment } from '../../format/time.ts';

export const planName = ({ name, command }: Plan): string => (name === '' ? command : name);

export const isStuck = ({ problem, question }: Plan): boolean => problem !== undefined || question !== undefined;

/**
 * The plans for the list: those that cannot run first, finished ones last, and otherwise the newest first. Steps that
 * already have a job are left out, because the job list shows them.
 */
export function listedPlans(plans: readonly Plan[]): Plan[] {
  const rank = (plan: Plan): number => (isStuck(plan) ? -1 : Number(plan.state === 'over'));
  const group = ({ id, step }: Plan): number => step?.group ?? id;
  return plans
    .filter(
      ({ step, runs, question }) =>
        step === undefined || question !== undefined || runs.every(({ job }) => job === null),
    )
    .sort((one, other) => rank(one) - rank(other) || group(other) - group(one) || one.id - other.id);
}

export function planTrigger({ when, folder, step }: Plan): string {
  if (when.type === 'watch' && describePattern(when.text) !== null) return t('jobs.newFilesIn', { folder });
  return step?.waits || translated(describePlanTrigger(when));
}

/** When the plan runs next, or why it has no such time. Empty if it cannot run. */
export function planOutlook(plan: Plan): string {
  const { nextAt, state, when } = plan;
  if (isStuck(plan)) return '';
  if (nextAt !== null) return t('newJob.nextRuns', { times: formatMoment(nextAt) });
  if (state === 'paused') return t('common.paused');
  if (state === 'over') return t('jobs.over');
  return when.type === 'watch' ? t('jobs.watching') : '';
}

/** The run has not started, for a reason that the user has dealt with, or is being asked about. */
export const wasSkipped = (run: PlanRun, { question, runs }: Plan): boolean =>
  run.state === 'refused' && (run.isOutdated === true || (question !== undefined && run.dueAt === runs[0]?.dueAt));

export function runTone(run: PlanRun, plan: Plan): 'good' | 'bad' | 'busy' | 'quiet' {
  const { state } = run;
  if (wasSkipped(run, plan)) return 'quiet';
  if (state === 'succeeded') return 'good';
  if (state === 'failed' || state === 'refused' || state === 'lost') return 'bad';
  return state === 'going' || state === 'submitting' ? 'busy' : 'quiet';
}
