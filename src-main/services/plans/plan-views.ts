import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import { jobId } from '../../../shared/domain/ids.ts';
import { sentences, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import { hasFeed } from './feeds.ts';
import { withNotices } from './plan-notices.ts';
import type { KnownMachines } from './removed-machines.ts';
import { problemOf, runStateInLog, withLoss } from './run-state.ts';
import type { RunSubmitting } from './submit-run.ts';
import type { WorkflowRuns } from './workflow-runs.ts';
import type { WorkflowSteps } from './workflow-steps.ts';

const noMajorityReason = msg('schedule.waitsForMajority');

interface PlanViewsOptions extends Pick<RunSubmitting, 'replica' | 'isDelivering' | 'peer'> {
  readonly membership: KnownMachines;
}

/** Combines stored plans with the present state of their jobs. */
export class PlanViews {
  readonly #options: PlanViewsOptions;
  readonly #steps: WorkflowSteps;
  readonly #workflows: WorkflowRuns;

  constructor(options: PlanViewsOptions, steps: WorkflowSteps, workflows: WorkflowRuns) {
    this.#options = options;
    this.#steps = steps;
    this.#workflows = workflows;
  }

  /** `otherwise` is the state of a run whose job is not in the log. */
  run(plan: StoredPlan, run: Unrendered<PlanRun>, otherwise = run.state): Unrendered<PlanRun> {
    if (plan.workflow !== undefined) return this.#workflows.current(plan, run);
    const { replica, isDelivering, peer } = this.#options;
    const state = runStateInLog(replica, run) ?? otherwise;
    const job = run.job === null ? null : replica.state().tasks.job(jobId(run.job));
    // A job still fails if its changes cannot be carried out.
    const mayStillFail =
      state === 'succeeded' && (run.state === 'going' || run.state === 'lost') && job !== null && isDelivering(job.id);
    return withLoss(
      { ...withNotices(peer(), run), state: mayStillFail ? 'going' : state },
      run.reason,
      job ? [job] : [],
    );
  }

  plan(plan: StoredPlan): Unrendered<Plan> {
    const { shown, manifest } = plan;
    const readiness = this.#steps.readiness(plan);
    const isWaiting = manifest !== null && this.#options.replica.status().coordinator === null;
    const runs = shown.runs.map((stored) => {
      const run = this.run(plan, stored, stored.state === 'going' ? 'unknown' : stored.state);
      return run.state === 'submitting' && run.reason === '' && isWaiting ? { ...run, reason: noMajorityReason } : run;
    });
    const problem = problemOf(plan, this.#options.membership);
    if (shown.step === undefined) return { ...shown, runs, ...(problem !== '' && { problem }) };
    const waits =
      readiness?.type === 'missed'
        ? sentences(readiness.reason, readiness.hint)
        : readiness?.type === 'waits'
          ? readiness.reason
          : '';
    return {
      ...shown,
      runs,
      step: { ...shown.step, waits, ...(hasFeed(plan) && { isFeeding: readiness?.type === 'waits' }) },
    };
  }
}
