import type { Plan } from '../../../shared/contract/plans.ts';
import type { Answer } from '../../../shared/contract/questions.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { usageError, failureError } from '../../../shared/domain/failure.ts';
import { wallTime, type JobId } from '../../../shared/domain/ids.ts';
import { shortPlanNumber } from '../../../shared/domain/plan-number.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { RememberedAnswers } from '../files/projects/remembered-answers.ts';
import type { AllUpToDateError } from '../jobs/submit/reuse/skip-up-to-date.ts';
import { isSameSchedule } from './duplicate-schedules.ts';
import { Feeds, hasFeed } from './feeds.ts';
import { FolderFeed } from './folder-feed.ts';
import { LostRuns, type LostRunsDependencies } from './lost-runs.ts';
import { storePlanAnswers } from './plan-answers.ts';
import { editOf, planSchedule } from './plan-schedule.ts';
import { PlanScheduler } from './plan-scheduler.ts';
import { keptDaysWarnings, timesOf, triesOf, type NewPlan } from './plan-times.ts';
import { PlanUpdates } from './plan-updates.ts';
import { PlanViews } from './plan-views.ts';
import type { KnownMachines } from './removed-machines.ts';
import { resultFeed } from './result-feed.ts';
import { recordDestinations, restoreFolder } from './results-disk.ts';
import { RunStarter } from './run-starter.ts';
import { planIsOver, problemOf } from './run-state.ts';
import { RunSubmitter } from './run-submitter.ts';
import { WorkflowRuns } from './workflow-runs.ts';
import { WorkflowSteps, type NewWorkflow } from './workflow-steps.ts';

interface PlansOptions extends LostRunsDependencies {
  readonly membership: KnownMachines;
  readonly changed: () => void;
}

/**
 * This machine's schedules, watches and workflow steps, as users list, add, change and remove them. `PlanScheduler`
 * decides when they run.
 */
export class Plans {
  readonly #options: PlansOptions;
  readonly #stopping = new AbortController();
  readonly #steps: WorkflowSteps;
  readonly #workflows: WorkflowRuns;
  readonly #updates: PlanUpdates;
  readonly #views: PlanViews;
  readonly #submitter: RunSubmitter;
  readonly #lost: LostRuns;
  readonly #feeds: Feeds;
  readonly #starter: RunStarter;
  readonly #scheduler: PlanScheduler;

  constructor(options: PlansOptions) {
    this.#options = options;
    this.#steps = new WorkflowSteps(options);
    this.#workflows = new WorkflowRuns(options, this.#steps);
    this.#updates = new PlanUpdates(options);
    this.#views = new PlanViews(options, this.#steps, this.#workflows);
    const { signal } = this.#stopping;
    const parts = { ...options, signal, steps: this.#steps, workflows: this.#workflows, updates: this.#updates };
    this.#submitter = new RunSubmitter({ ...parts, onStepsAdded: () => this.#scheduler.poll() });
    this.#lost = new LostRuns(parts);
    this.#starter = new RunStarter({
      ...parts,
      views: this.#views,
      submitter: this.#submitter,
      lost: this.#lost,
      poll: () => this.#scheduler.poll(),
      updateAndPoll: (id, shown) => this.#updateAndPoll(id, shown),
    });
    this.#feeds = new Feeds({
      ...options,
      open: (plan, wake) =>
        plan.shown.step === undefined
          ? new FolderFeed({ ...options, update: (...change) => this.#updates.plan(...change) }, plan, wake)
          : resultFeed({ ...parts, finish: (...end) => this.#starter.finishFeed(...end) }),
      submit: (id, batch) => this.#starter.startBatch(id, batch),
    });
    this.#scheduler = new PlanScheduler({
      ...parts,
      views: this.#views,
      starter: this.#starter,
      lost: this.#lost,
      feeds: this.#feeds,
    });
  }

  start(): void {
    for (const { shown } of this.#options.store.list()) {
      const run = shown.runs.find(({ state }) => state === 'submitting');
      if (run !== undefined) void this.#submitter.submitWithRetry(shown.id, wallTime(run.dueAt), triesOf(shown));
    }
    void recordDestinations(this.#options.store);
    this.#scheduler.start();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#scheduler.stop();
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
    this.#scheduler.poll();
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
    this.#scheduler.poll();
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
    this.#scheduler.poll();
    return { plans: plans.map((plan) => this.#views.plan(this.#options.store.get(plan.shown.id) ?? plan)), going };
  }

  /** Records that a submission created no job because earlier jobs already produced all its results. */
  recordUpToDate({ reused }: AllUpToDateError): void {
    this.#steps.recordUpToDate(reused);
  }

  /** Starts the steps that have waited for a job, which has ended and has its results in their folder. */
  onDelivered(job: JobId): void {
    this.#scheduler.onDelivered(job);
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
    const due = await this.#starter.startManualRun(plan);
    const steps = this.#workflows.stepsOf(plan.id, due).map((step) => this.#views.plan(step));
    if (steps.length > 0) return { job: 0, steps };
    const run = this.#options.store.get(plan.id)?.shown.runs.find(({ dueAt }) => dueAt === due);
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
    this.#scheduler.poll();
    this.#options.changed();
    return plan;
  }

  async #updateAndPoll(id: number, shown: Partial<Unrendered<Plan>>): Promise<Unrendered<Plan>> {
    await this.#options.store.change(id, { shown });
    this.#options.changed();
    this.#scheduler.poll();
    return this.find(String(id)).plan;
  }
}
