import type { StepDependency } from '../../../shared/domain/plan.ts';
import { joined, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

/** The status of one dependency of a workflow step. */
export interface DependencyStatus {
  readonly state: 'open' | 'succeeded' | 'failed';
  /** The name shown in messages, such as "shrink (job 81)". */
  readonly name: Text;
  readonly job: number | null;
  /** The job has left the log, so it cannot be retried. */
  readonly isDropped?: boolean;
  /** The job has finished, but its results are still being downloaded. */
  readonly isDelivering?: boolean;
}

export type StepReadiness =
  | { readonly type: 'come' }
  | { readonly type: 'waits'; readonly reason: Text; readonly isDelivering: boolean }
  /** A dependency ended the wrong way. The step may still run if the failed tasks are retried. */
  | { readonly type: 'missed'; readonly reason: Text; readonly hint: Text };

/** Decides from its dependencies whether a workflow step is ready (`come`), waiting or blocked (`missed`). */
export function stepReadinessOf(
  after: readonly StepDependency[],
  statusOf: (awaited: StepDependency) => DependencyStatus,
): StepReadiness {
  const all = after.map((awaited) => ({ end: awaited.end, plan: awaited.plan, ...statusOf(awaited) }));
  const missed = all.find(({ state, end }) => state !== 'open' && end !== 'ended' && end !== state);
  if (missed !== undefined) {
    const isRetryable = missed.state === 'failed' && missed.job !== null;
    const rerun = missed.plan === undefined ? '' : msg('schedule.runPlanNow', { id: missed.plan });
    const retry = missed.isDropped === true ? rerun : msg('schedule.startsAfterRetry', { job: missed.job ?? '' });
    const hint = isRetryable ? retry : '';
    return { type: 'missed', reason: msg('schedule.upstreamEnded', { name: missed.name, state: missed.state }), hint };
  }
  const open = all.filter(({ state }) => state === 'open');
  if (open.length === 0) return { type: 'come' };
  const conditions = open.map(({ name, end, isDelivering }) =>
    isDelivering === true ? msg('schedule.resultsArrived', { name }) : msg('schedule.stepHasEnded', { name, end }),
  );
  return {
    type: 'waits',
    reason: msg('schedule.waitsUntil', { conditions: joined(conditions, ' and ') }),
    isDelivering: open.some((each) => each.isDelivering),
  };
}
