import { isDeepStrictEqual } from 'node:util';
import { toFailure, type Failure, type FailureCode } from '../../../shared/domain/failure.ts';
import type { WallTime } from '../../../shared/domain/ids.ts';
import { sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import { withBackoff } from '../common/backoff.ts';
import { OpenQuestionError } from '../jobs/submit/questions/answers.ts';
import { AllUpToDateError } from '../jobs/submit/reuse/skip-up-to-date.ts';
import { withBatchSeen } from './feeds.ts';
import { findSubmittedJob } from './find-submitted-job.ts';
import { lateMs, missedReason, submitBackoff } from './plan-times.ts';
import type { PlanUpdates } from './plan-updates.ts';
import { saysNoMachineLeft } from './removed-machines.ts';
import { waitForFiles } from './results-disk.ts';
import { nameOf } from './run-state.ts';
import { submitRun, type RunSubmitting, type Submitted } from './submit-run.ts';
import type { WorkflowRuns } from './workflow-runs.ts';
import type { WorkflowSteps } from './workflow-steps.ts';

/** Failures that retrying cannot fix for a workflow step. */
const permanentFailures: ReadonlySet<FailureCode> = new Set(['bad-input', 'not-found', 'precondition-failed']);

interface RunSubmitterOptions extends RunSubmitting {
  readonly signal: AbortSignal;
  readonly steps: WorkflowSteps;
  readonly workflows: WorkflowRuns;
  readonly updates: PlanUpdates;
  readonly report: (text: Text) => void;
  /** Called when a scheduled workflow has added the steps of a run. */
  readonly onStepsAdded: () => void;
}

/** Takes a run from `submitting` to its job, or to the reason why it has none. */
export class RunSubmitter {
  readonly #options: RunSubmitterOptions;
  /** By plan, what ends the pause before the next try. */
  readonly #pauses = new Map<number, AbortController>();

  constructor(options: RunSubmitterOptions) {
    this.#options = options;
  }

  /**
   * Submits a run's job, waiting indefinitely for a majority. Returns the failure if the job is refused permanently or
   * `triesMax` times. `heldMs` is how long the run has waited for the previous one, which does not make it a missed run.
   */
  async submitWithRetry(id: number, due: WallTime, triesMax: number, heldMs = 0): Promise<Failure | null> {
    const { store, clock, logger, report, signal, steps, updates } = this.#options;
    // A single try is for a user, who waits for the answer.
    if (triesMax > 1) await waitForFiles(this.#options, id, signal, (reason) => updates.run(id, due, { reason }));
    const startedAt = clock.wall();
    const wasMissed = startedAt - heldMs - due > lateMs;
    const tried: { last: Failure | null } = { last: null };
    const isDone = await this.#retry(id, triesMax, async () => {
      const listed = steps.countListedSources(id);
      tried.last = await this.#submit(id, due, startedAt, wasMissed);
      if (tried.last === null) return true;
      if (saysNoMachineLeft(tried.last.hint ?? '')) return false;
      // A job that left the log meanwhile is taken from its record the next time.
      const isPermanent = permanentFailures.has(tried.last.code) && listed === steps.countListedSources(id);
      if (store.get(id)?.shown.step !== undefined && isPermanent) return false;
      await updates.run(id, due, { reason: msg('schedule.willRetry', { message: tried.last.message }) });
      return null;
    });
    const { last } = tried;
    if (isDone === true || last === null || signal.aborted) return null;
    await updates.run(id, due, { state: 'refused', reason: sentences(last.message, last.hint) });
    const plan = store.get(id);
    if (plan !== null) report(msg('schedule.submitFailed', { plan: nameOf(plan.shown), message: last.message }));
    logger.warn('a planned job could not be submitted', { plan: id, reason: last.message });
    return last;
  }

  /** If a run of the plan waits for its next try, makes that now. */
  hurry(id: number): void {
    this.#pauses.get(id)?.abort();
  }

  /** Like `withBackoff`, but starts over after `hurry`. */
  async #retry(id: number, triesMax: number, attempt: () => Promise<boolean | null>): Promise<boolean | null> {
    const { clock, signal } = this.#options;
    const hurried = new AbortController();
    this.#pauses.set(id, hurried);
    const until = AbortSignal.any([signal, hurried.signal]);
    const isDone = await withBackoff(clock, { ...submitBackoff, triesMax }, until, attempt);
    if (this.#pauses.get(id) === hurried) this.#pauses.delete(id);
    return isDone === null && hurried.signal.aborted ? this.#retry(id, triesMax, attempt) : isDone;
  }

  /** The question belongs to the plan, since a watch replaces its refused run with each try. */
  async #setQuestion(id: number, question: StoredPlan['shown']['question']): Promise<void> {
    const { store, updates } = this.#options;
    if (!isDeepStrictEqual(store.get(id)?.shown.question, question)) await updates.plan(id, { question });
  }

  /** Makes one submission attempt. Returns null once the job is in the log or is no longer wanted. */
  async #submit(id: number, due: WallTime, startedAt: WallTime, wasMissed: boolean): Promise<Failure | null> {
    const { store, clock, signal, steps, updates } = this.#options;
    const plan = store.get(id);
    if (plan === null) return null;
    try {
      const known = await findSubmittedJob(this.#options, plan, signal);
      const { job, warnings = [] }: Submitted = known === null ? await this.#startRun(plan, due) : { job: known };
      const waited = clock.wall() - startedAt > lateMs ? msg('schedule.ranLate') : '';
      const reason = wasMissed ? missedReason : waited;
      await updates.run(
        id,
        due,
        { state: 'going', job, reason, ...(warnings.length > 0 && { warnings }) },
        withBatchSeen(store.get(id), job ?? undefined),
      );
      await this.#setQuestion(id, undefined);
      return null;
    } catch (error) {
      if (!signal.aborted) await this.#setQuestion(id, error instanceof OpenQuestionError ? error.question : undefined);
      if (!(error instanceof AllUpToDateError)) return toFailure(error);
      const reason = error.failure.message;
      if (plan.shown.step === undefined)
        await updates.run(id, due, { state: 'left-out', reason }, withBatchSeen(store.get(id)));
      else {
        // Mark the step as succeeded so that later steps proceed with the results of earlier runs.
        steps.recordUpToDate(error.reused);
        await updates.run(id, due, { state: 'succeeded', reason }, { reused: error.reused });
      }
      return null;
    }
  }

  async #startRun(plan: StoredPlan, due: WallTime): Promise<Submitted> {
    const { signal, steps, workflows, onStepsAdded } = this.#options;
    if (plan.workflow === undefined) return submitRun(this.#options, steps, plan, signal);
    const warnings = await workflows.start(plan, due);
    onStepsAdded();
    return { job: null, warnings };
  }
}
