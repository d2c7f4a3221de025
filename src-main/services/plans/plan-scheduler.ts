import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import type { Answer } from '../../../shared/contract/questions.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { FailureError, usageError, failureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { wallTime, type JobId, type WallTime } from '../../../shared/domain/ids.ts';
import { shortPlanNumber } from '../../../shared/domain/plan-number.ts';
import { sentences, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Batch, StoredPlan } from '../../formats/job-records.ts';
import { pause } from '../common/backoff.ts';
import type { RememberedAnswers } from '../files/projects/remembered-answers.ts';
import type { AllUpToDateError } from '../jobs/submit/reuse/skip-up-to-date.ts';
import { isSameSchedule } from './duplicate-schedules.ts';
import { Feeds, hasFeed } from './feeds.ts';
import { FolderFeed } from './folder-feed.ts';
import { LostRuns, type LostRunsDependencies } from './lost-runs.ts';
import { storePlanAnswers } from './plan-answers.ts';
import { editOf, planSchedule } from './plan-schedule.ts';
import { keptDaysWarnings, lateMs, missedReason, submitBackoff, timesOf, triesOf, type NewPlan } from './plan-times.ts';
import { PlanUpdates } from './plan-updates.ts';
import { PlanViews } from './plan-views.ts';
import type { KnownMachines } from './removed-machines.ts';
import { resultFeed } from './result-feed.ts';
import { recordDestinations, restoreFolder } from './results-disk.ts';
import { blockerOf, isRunUnfinished, nameOf, planIsOver, problemOf, withRun, withWatchRun } from './run-state.ts';
import { RunSubmitter } from './run-submitter.ts';
import { recordSources } from './source-jobs.ts';
import type { StepReadiness } from './step-readiness.ts';
import { WorkflowRuns } from './workflow-runs.ts';
import { WorkflowSteps, type NewWorkflow } from './workflow-steps.ts';

/**
 * The longest interval between clock checks. Timers alone are unreliable, because the clock may stop or be set while
 * the machine sleeps.
 */
const pollMs = 20_000;
/** The delay between a job event and checking the workflow steps. It grows with the cost of a check, which reads all plans. */
const debounceMsAfter = (checkMs: number): number => Math.min(100, Math.max(10, 4 * checkMs));
/** After this long without a coordinator, `skein plan now` reports that the run has to wait. */
const runNowTimeoutMs = 30_000;
/** How long a finished one-off plan stays listed. */
const finishedRetentionMs = 7 * 24 * 3_600_000;
const succeededStepRetentionMs = 3_600_000;

export interface PlanSchedulerOptions extends LostRunsDependencies {
  readonly membership: KnownMachines;
  readonly changed: () => void;
}

/**
 * Submits this machine's scheduled jobs and workflow steps when they are due. A run, and the manifest that identifies
 * its job in the log, are stored before the job is submitted, so a restart at any point neither loses nor duplicates a
 * run.
 */
export class PlanScheduler {
  readonly #options: PlanSchedulerOptions;
  readonly #stopping = new AbortController();
  /** The ids of plans whose due run is being started. */
  readonly #busy = new Set<number>();
  readonly #steps: WorkflowSteps;
  readonly #workflows: WorkflowRuns;
  readonly #updates: PlanUpdates;
  readonly #views: PlanViews;
  readonly #submitter: RunSubmitter;
  readonly #lost: LostRuns;
  readonly #feeds: Feeds;
  #cancelPoll: (() => void) | null = null;
  #unsubscribe: (() => void) | null = null;
  /** Whether any workflow step is waiting; steps are triggered by job events rather than by time. */
  #hasSteps = false;
  #isPollScheduled = false;
  #debounceMs = debounceMsAfter(0);

  constructor(options: PlanSchedulerOptions) {
    this.#options = options;
    this.#steps = new WorkflowSteps(options);
    this.#workflows = new WorkflowRuns(options, this.#steps);
    this.#updates = new PlanUpdates(options);
    this.#views = new PlanViews(options, this.#steps, this.#workflows);
    const { signal } = this.#stopping;
    const parts = { ...options, signal, steps: this.#steps, workflows: this.#workflows, updates: this.#updates };
    this.#submitter = new RunSubmitter({ ...parts, onStepsAdded: () => this.#poll() });
    this.#lost = new LostRuns(parts);
    this.#feeds = new Feeds({
      ...options,
      open: (plan, wake) =>
        plan.shown.step === undefined
          ? new FolderFeed({ ...options, update: (...change) => this.#updates.plan(...change) }, plan, wake)
          : resultFeed({ ...parts, finish: (...end) => this.#finishFeed(...end) }),
      submit: (id, batch) => this.#submitBatch(id, batch),
    });
  }

  start(): void {
    for (const { shown } of this.#options.store.list()) {
      const run = shown.runs.find(({ state }) => state === 'submitting');
      if (run !== undefined) void this.#submitter.submitWithRetry(shown.id, wallTime(run.dueAt), triesOf(shown));
    }
    void recordDestinations(this.#options.store);
    this.#unsubscribe = this.#options.replica.onJobEvent(() => this.#schedulePoll());
    this.#poll();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#feeds.follow([]);
    this.#unsubscribe?.();
    this.#cancelPoll?.();
    await this.#options.store.close();
  }

  /** Returns all plans with their current state, oldest first. */
  list(): readonly Unrendered<Plan>[] {
    return this.#options.store.list().map((plan) => this.#views.plan(plan));
  }

  /** The schedules and watches that cannot run. */
  problems(): NonNullable<Unrendered<Overview>['stuckPlans']> {
    return this.#options.store
      .list()
      .map((plan) => ({ id: plan.shown.id, name: plan.shown.name, reason: problemOf(plan, this.#options.membership) }))
      .filter(({ reason }) => reason !== '');
  }

  /** The questions for which plans wait. Pausing a plan puts its question off. */
  questions(): NonNullable<Unrendered<Overview>['planQuestions']> {
    return this.#options.store
      .list()
      .flatMap(({ shown: { id, name, command, state, question } }) =>
        question === undefined || state === 'paused' ? [] : { plan: id, name: name || command, question },
      );
  }

  /** Finds a plan by id, short number or name. Throws `not-found`, or `bad-input` if the name is ambiguous. */
  find(selector: string): { readonly plan: Unrendered<Plan> } & Pick<StoredPlan, 'submission' | 'workflow'> {
    const all = this.#options.store.list();
    const numbered = all.filter(({ shown }) => [shown.id, shortPlanNumber(shown.id)].map(String).includes(selector));
    const [found, second] = numbered.length > 0 ? numbered : all.filter(({ shown }) => shown.name === selector);
    if (found === undefined)
      throw failureError('not-found', msg('schedule.noSuchPlan', { selector }), msg('schedule.listPlans'));
    if (second !== undefined)
      throw usageError(msg('schedule.ambiguousPlan', { selector }), msg('schedule.givePlanNumber'));
    return { plan: this.#views.plan(found), submission: found.submission, workflow: found.workflow };
  }

  /** What the user should know about a plan's times. */
  timeWarnings(id: number): Text[] {
    const plan = this.#options.store.get(id);
    return plan === null ? [] : keptDaysWarnings(plan);
  }

  /**
   * Adds a schedule. If an identical one exists, returns it with `existing` set and adds nothing. Throws `bad-input`
   * for a time that is invalid or never occurs.
   */
  async add(wanted: NewPlan): Promise<{ plan: Unrendered<Plan>; existing: boolean }> {
    const { store } = this.#options;
    const { shown, ...planned } = await planSchedule(this.#options, wanted);
    const { submission, workflow } = planned;
    const duplicate = store.list().find((plan) => isSameSchedule(plan, { shown, submission, workflow }));
    if (duplicate !== undefined) {
      await store.change(duplicate.shown.id, { submission, workflow });
      await restoreFolder(duplicate);
      return { plan: this.#views.plan(duplicate), existing: true };
    }
    const added = await store.add({ ...planned, shown: { ...shown, state: 'active', runs: [] }, manifest: null });
    this.#poll();
    return { plan: added.shown, existing: false };
  }

  /** Replaces the job and the times of a schedule. Throws like `add`. */
  async edit(id: number, wanted: NewPlan): Promise<Unrendered<Plan>> {
    const { store } = this.#options;
    const planned = await planSchedule(this.#options, wanted);
    const before = store.get(id);
    if (before === null) throw failureError('not-found', msg('schedule.planRemoved'));
    await store.change(id, editOf(before, planned));
    return this.#continueAfterChange(id);
  }

  /** Answers a plan's question. Throws like `storePlanAnswers`. */
  async answer(
    id: number,
    answers: readonly Answer[],
    remembered: Pick<RememberedAnswers, 'add'>,
  ): Promise<Unrendered<Plan>> {
    await storePlanAnswers(this.#options.store, remembered, id, answers);
    return this.#continueAfterChange(id);
  }

  /** Opens the plan's feed again, and lets a run that waits try the changed job. */
  #continueAfterChange(id: number): Unrendered<Plan> {
    this.#feeds.follow(this.#options.store.list().filter(({ shown }) => shown.id !== id));
    this.#submitter.hurry(id);
    this.#options.changed();
    this.#poll();
    return this.find(String(id)).plan;
  }

  /** What `last` stands for, if the latest submission is a single step. */
  latestStep(): Promise<number | null> {
    return this.#steps.latest();
  }

  /** Adds a workflow. If an identical one is still in progress, returns it with `going` set and adds nothing. */
  async addWorkflow(
    steps: NewWorkflow,
  ): Promise<{ readonly plans: readonly Unrendered<Plan>[]; readonly going: boolean }> {
    const { plans, going } = await this.#steps.add(steps, this.#options.clock.wall());
    void recordDestinations(this.#options.store);
    this.#options.changed();
    this.#poll();
    return { plans: plans.map((plan) => this.#views.plan(this.#options.store.get(plan.shown.id) ?? plan)), going };
  }

  /** Records that a submission created no job because earlier jobs already produced all its results. */
  recordUpToDate({ reused }: AllUpToDateError): void {
    this.#steps.recordUpToDate(reused);
  }

  /** Starts the steps that have waited for a job, which has ended and has its results in their folder. */
  onDelivered(job: JobId): void {
    const { store, clock } = this.#options;
    const isStep = ({ shown }: StoredPlan): boolean => shown.step !== undefined && shown.runs[0]?.job === job;
    // The other listeners of the job's last event come first.
    if (this.#hasSteps && store.list().some(isStep)) clock.setTimer(0, () => this.#poll());
  }

  async pause(selector: string): Promise<Unrendered<Plan>> {
    const { plan } = this.find(selector);
    if (plan.state === 'over') throw planIsOver(plan);
    return this.#updateAndPoll(plan.id, { state: 'paused', nextAt: null });
  }

  async resume(selector: string): Promise<Unrendered<Plan>> {
    const { plan } = this.find(selector);
    const store = this.#options.store.get(plan.id);
    const next = plan.nextAt ?? (store && timesOf(store).after(this.#options.clock.wall()));
    const isStep = store !== null && this.#steps.readiness(store) !== null;
    if (next === null && !isStep && plan.when.type !== 'watch') throw planIsOver(plan);
    return this.#updateAndPoll(plan.id, { state: 'active', nextAt: next });
  }

  /**
   * Submits a plan's job immediately. Throws if that fails; `unknown-outcome` means that the job will be submitted
   * later.
   */
  async now(selector: string): Promise<{ readonly job: number; readonly steps?: Unrendered<Plan>[] }> {
    const { plan: found, submission } = this.find(selector);
    if (hasFeed({ shown: found, submission }))
      throw usageError(msg('schedule.runsByItself', found), msg('schedule.retryFailedFiles', found));
    if (found.step === undefined && this.#lost.hasStranded(found.id)) await this.#lost.giveUp(found.id);
    const { plan } = this.find(String(found.id));
    const blocker = blockerOf(plan);
    if (blocker !== null || this.#busy.has(plan.id))
      throw failureError(
        'precondition-failed',
        blocker ?? msg('schedule.beingSubmitted'),
        msg('schedule.showPlan', { id: plan.id }),
      );
    const due = this.#options.clock.wall();
    await this.#updates.plan(plan.id, {
      runs: withRun(plan.runs, { dueAt: due, state: 'submitting', job: null, reason: '', isManual: true }),
      ...(plan.step === undefined ? {} : { state: 'over' }),
    });
    const answered = new AbortController();
    const failure = await Promise.race([
      this.#submitter.submitWithRetry(plan.id, due, 1),
      this.#failWithoutCoordinator(answered.signal),
    ]);
    answered.abort();
    if (failure !== null) throw new FailureError(failure);
    const steps = this.#workflows.stepsOf(plan.id, due).map((step) => this.#views.plan(step));
    if (steps.length > 0) return { job: 0, steps };
    const run = this.#runOf(plan.id, due);
    if (run === undefined || run.job === null)
      throw failureError('already-exists', run?.reason ?? msg('schedule.planRemoved'));
    return { job: run.job };
  }

  /** Makes the failed files of a watched folder count as new. */
  async retry(selector: string): Promise<{ readonly retried: number }> {
    const { id, watch } = this.find(selector).plan;
    const failed = new Set(watch?.failed.map(({ file }) => file));
    const seen = Object.entries(this.#options.store.get(id)?.seen ?? {}).filter(([file]) => !failed.has(file));
    if (watch !== undefined)
      await this.#updates.plan(id, { watch: { ...watch, failed: [] } }, { seen: Object.fromEntries(seen) });
    return { retried: failed.size };
  }

  /** Removes a plan. Jobs that it has already submitted keep running. */
  async remove(selector: string): Promise<Unrendered<Plan>> {
    const { plan } = this.find(selector);
    await this.#options.store.remove(plan.id);
    this.#poll();
    this.#options.changed();
    return plan;
  }

  /** Schedules one poll for a whole burst of job events. */
  #schedulePoll(): void {
    if (!this.#hasSteps || this.#isPollScheduled) return;
    this.#isPollScheduled = true;
    this.#options.clock.setTimer(this.#debounceMs, () => {
      this.#isPollScheduled = false;
      this.#poll();
    });
  }

  #poll(): void {
    if (this.#stopping.signal.aborted) return;
    const { store, clock } = this.#options;
    this.#cancelPoll?.();
    const now = clock.wall();
    const startedAt = clock.now();
    let waitMs = pollMs;
    this.#hasSteps = false;
    this.#feeds.follow(store.list());
    for (const plan of store.list()) {
      this.#recordAndPrune(plan, now);
      this.#lost.cancelJobs(plan.shown.id);
      const readiness = plan.shown.state === 'active' ? this.#steps.readiness(plan) : null;
      if (readiness !== null) {
        this.#hasSteps = true;
        if (readiness.type === 'waits' && readiness.isDelivering) waitMs = Math.min(waitMs, this.#debounceMs);
        else void this.#startStep(plan.shown, readiness, now);
        continue;
      }
      const next = this.#nextDueTime(plan, now);
      if (next === null || this.#busy.has(plan.shown.id)) continue;
      if (next <= now) void this.#startDueRun(plan.shown.id, next);
      else waitMs = Math.min(waitMs, next - now);
    }
    this.#debounceMs = debounceMsAfter(clock.now() - startedAt);
    if (store.list().length > 0) this.#cancelPoll = clock.setTimer(waitMs, () => this.#poll());
  }

  /** Records how runs ended before the log forgets their jobs, and removes plans that finished long ago. */
  #recordAndPrune(plan: StoredPlan, now: WallTime): void {
    const { id, state, runs } = plan.shown;
    if (state !== 'over')
      recordSources(this.#options, id, this.#steps.jobsToRecord(plan)).catch((error: unknown) =>
        this.#options.logger.warn('could not record the jobs that a plan follows', { plan: id, reason: String(error) }),
      );
    const done = this.#steps.releasable(plan);
    if (done.length > 0)
      void this.#updates.plan(id, {}, { handOn: undefined }).then(() => this.#options.taskFiles.release(done));
    const known = runs.map((run) => this.#views.run(plan, run));
    const isOver = state === 'over' || this.#steps.readiness(plan)?.type === 'missed';
    // A step that succeeded is listed only briefly, since its job can be looked up instead.
    const shownMs =
      plan.shown.step !== undefined && known[0]?.state === 'succeeded' ? succeededStepRetentionMs : finishedRetentionMs;
    const isOld = now - (runs[0]?.dueAt ?? now) > shownMs;
    // A schedule reads the state of a run from its steps, and removes them at the next.
    const isOfSchedule = this.#options.store.get(plan.startedBy?.plan ?? 0)?.workflow !== undefined;
    const isStale = !isOfSchedule && isOver && isOld && !known.some(isRunUnfinished) && !this.#steps.isNeeded(plan);
    // If deleting the file fails, the plan is loaded and pruned again at the next start.
    if (isStale) void this.#options.store.remove(id).catch(() => undefined);
    else if (known.some((run, at) => run.state !== runs[at]?.state || run.notices !== runs[at].notices))
      void this.#updates.plan(id, { runs: known });
  }

  /**
   * The plan's next due time. A stored time that is too far ahead was computed while the clock was wrong, and is
   * corrected.
   */
  #nextDueTime(plan: StoredPlan, now: WallTime): WallTime | null {
    const { id, runs } = plan.shown;
    if (plan.shown.nextAt === null) return null;
    const next = wallTime(plan.shown.nextAt);
    if (next <= now) return next;
    const sooner = timesOf(plan).after(now);
    if (sooner === null || sooner >= next || runs.some(({ dueAt }) => dueAt === sooner)) return next;
    void this.#updates.plan(id, { nextAt: sooner });
    return sooner;
  }

  async #startStep({ id, name, runs }: Unrendered<Plan>, readiness: StepReadiness, now: WallTime): Promise<void> {
    if (readiness.type === 'waits' || (readiness.type === 'missed' && runs.length > 0)) return;
    const isMissed = readiness.type === 'missed';
    const run: Unrendered<PlanRun> = {
      dueAt: now,
      state: isMissed ? 'left-out' : 'submitting',
      job: null,
      reason: isMissed ? readiness.reason : '',
    };
    const saved = this.#updates.plan(id, { state: isMissed ? 'active' : 'over', runs: [run] });
    if (isMissed)
      this.#options.report(
        msg('schedule.runSkipped', {
          plan: name === '' ? msg('schedule.plan', { id }) : name,
          reason: readiness.reason,
        }),
      );
    // The job is planned meanwhile. It is submitted only after a later write, which stores its manifest.
    await Promise.all([saved, isMissed ? null : this.#submitter.submitWithRetry(id, now, submitBackoff.triesMax)]);
    // A step that ends without a job causes no job event.
    this.#poll();
  }

  async #submitBatch(id: number, batch: Batch): Promise<boolean> {
    const shown = this.#options.store.get(id)?.shown;
    if (shown === undefined) return false;
    const dueAt = wallTime(Math.max(this.#options.clock.wall(), (shown.runs[0]?.dueAt ?? 0) + 1));
    const run: Unrendered<PlanRun> = { dueAt, state: 'submitting', job: null, reason: '' };
    // Later steps need all jobs of a step, so its runs are never trimmed.
    const earlier = shown.runs.filter(({ job }) => job !== null);
    await this.#updates.plan(
      id,
      { runs: shown.step === undefined ? withWatchRun(earlier, run) : [run, ...earlier] },
      { batch },
    );
    const failure = await this.#submitter.submitWithRetry(id, dueAt, triesOf(shown));
    if (failure !== null && shown.step !== undefined) await this.#finishFeed(id, null);
    return failure === null;
  }

  async #finishFeed(id: number, failure: Failure | null): Promise<void> {
    const runs = this.#options.store.get(id)?.shown.runs ?? [];
    const reason = sentences(failure?.message, failure?.hint);
    const refused: Unrendered<PlanRun> = { dueAt: this.#options.clock.wall(), state: 'refused', job: null, reason };
    await this.#updateAndPoll(id, { state: 'over', runs: failure === null ? runs : [refused, ...runs] });
  }

  async #startDueRun(id: number, due: WallTime): Promise<void> {
    const { store, replica, clock, report } = this.#options;
    const noticedAt = clock.wall();
    const isLate = noticedAt - due > lateMs;
    this.#busy.add(id);
    // Catch up with the log first: after a sleep, this machine may not know yet how the previous run ended.
    const caughtUp = this.#blockerOf(id) === null ? null : replica.readIndex(this.#stopping.signal);
    await Promise.all([caughtUp, this.#lost.giveUp(id)]);
    this.#busy.delete(id);
    const plan = store.get(id);
    if (plan === null || plan.shown.nextAt !== due || this.#stopping.signal.aborted) return;
    const blocker = this.#blockerOf(id) ?? (isLate && plan.shown.missed === 'skip' ? missedReason : null);
    const run: Unrendered<PlanRun> = {
      dueAt: due,
      state: blocker === null ? 'submitting' : 'left-out',
      job: null,
      reason: blocker ?? '',
    };
    const next = timesOf(plan).after(clock.wall());
    await this.#updates.plan(id, {
      nextAt: next,
      state: next === null ? 'over' : 'active',
      runs: withRun(plan.shown.runs, run),
    });
    if (blocker === null)
      void this.#submitter.submitWithRetry(id, due, submitBackoff.triesMax, clock.wall() - noticedAt);
    // Report only the first of several consecutive skipped runs.
    else if (plan.shown.runs[0]?.state !== 'left-out')
      report(msg('schedule.runSkipped', { plan: nameOf(plan.shown), reason: blocker }));
    this.#poll();
  }

  /**
   * Resolves with a failure if there is no coordinator after `runNowTimeoutMs`, since a user should not wait as long as
   * a schedule does.
   */
  async #failWithoutCoordinator(answered: AbortSignal): Promise<Failure> {
    const { clock, replica } = this.#options;
    const hasCoordinator = (): boolean => replica.status().coordinator !== null;
    while ((await pause(clock, runNowTimeoutMs, answered)) && hasCoordinator());
    return makeFailure('unknown-outcome', msg('schedule.noCoordinator'), msg('schedule.startsWithMajority'));
  }

  #blockerOf(id: number): Text | null {
    const plan = this.#options.store.get(id);
    return plan === null ? null : blockerOf(this.#views.plan(plan));
  }

  #runOf(id: number, due: WallTime): Unrendered<PlanRun> | undefined {
    return this.#options.store.get(id)?.shown.runs.find((run) => run.dueAt === due);
  }

  async #updateAndPoll(id: number, shown: Partial<Unrendered<Plan>>): Promise<Unrendered<Plan>> {
    await this.#options.store.change(id, { shown });
    this.#options.changed();
    this.#poll();
    return this.find(String(id)).plan;
  }
}
