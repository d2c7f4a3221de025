import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import { FailureError, failureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { sentences, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Batch } from '../../formats/job-records.ts';
import { pause } from '../common/backoff.ts';
import type { LostRuns, LostRunsDependencies } from './lost-runs.ts';
import { lateMs, missedReason, submitBackoff, timesOf, triesOf } from './plan-times.ts';
import type { PlanUpdates } from './plan-updates.ts';
import type { PlanViews } from './plan-views.ts';
import { blockerOf, nameOf, withRun, withWatchRun } from './run-state.ts';
import type { RunSubmitter } from './run-submitter.ts';
import type { StepReadiness } from './step-readiness.ts';

/** After this long without a coordinator, `skein plan now` reports that the run has to wait. */
const runNowTimeoutMs = 30_000;

interface RunStarterOptions extends LostRunsDependencies {
  readonly signal: AbortSignal;
  readonly updates: PlanUpdates;
  readonly views: PlanViews;
  readonly submitter: RunSubmitter;
  readonly lost: LostRuns;
  /** Has the scheduler check all plans now. */
  readonly poll: () => void;
  /** Stores a change of a plan, and then polls. Throws if it cannot be stored. */
  readonly updateAndPoll: (id: number, shown: Partial<Unrendered<Plan>>) => Promise<unknown>;
}

/**
 * Adds a run to a plan, and passes it to `RunSubmitter`. A run, and the manifest that identifies its job in the log, are
 * stored before the job is submitted, so a restart at any point neither loses nor duplicates a run.
 */
export class RunStarter {
  readonly #options: RunStarterOptions;
  /** The ids of plans whose due run is being started. */
  readonly #busy = new Set<number>();

  constructor(options: RunStarterOptions) {
    this.#options = options;
  }

  /** Whether the plan's due run is being started. */
  isStarting(id: number): boolean {
    return this.#busy.has(id);
  }

  /** Starts a workflow step whose wait is over, or records that it is skipped. */
  async startStep({ id, name, runs }: Unrendered<Plan>, readiness: StepReadiness, now: WallTime): Promise<void> {
    if (readiness.type === 'waits' || (readiness.type === 'missed' && runs.length > 0)) return;
    const isMissed = readiness.type === 'missed';
    const run: Unrendered<PlanRun> = {
      dueAt: now,
      state: isMissed ? 'left-out' : 'submitting',
      job: null,
      reason: isMissed ? readiness.reason : '',
    };
    const saved = this.#options.updates.plan(id, { state: isMissed ? 'active' : 'over', runs: [run] });
    if (isMissed)
      this.#options.report(
        msg('schedule.runSkipped', {
          plan: name === '' ? msg('schedule.plan', { id }) : name,
          reason: readiness.reason,
        }),
      );
    // The job is planned meanwhile. It is submitted only after a later write, which stores its manifest.
    await Promise.all([
      saved,
      isMissed ? null : this.#options.submitter.submitWithRetry(id, now, submitBackoff.triesMax),
    ]);
    // A step that ends without a job causes no job event.
    this.#options.poll();
  }

  /** Starts a run for the new elements of a feed. Resolves with false if its job was refused. */
  async startBatch(id: number, batch: Batch): Promise<boolean> {
    const shown = this.#options.store.get(id)?.shown;
    if (shown === undefined) return false;
    const dueAt = wallTime(Math.max(this.#options.clock.wall(), (shown.runs[0]?.dueAt ?? 0) + 1));
    const run: Unrendered<PlanRun> = { dueAt, state: 'submitting', job: null, reason: '' };
    // Later steps need all jobs of a step, so its runs are never trimmed.
    const earlier = shown.runs.filter(({ job }) => job !== null);
    await this.#options.updates.plan(
      id,
      { runs: shown.step === undefined ? withWatchRun(earlier, run) : [run, ...earlier] },
      { batch },
    );
    const failure = await this.#options.submitter.submitWithRetry(id, dueAt, triesOf(shown));
    if (failure !== null && shown.step !== undefined) await this.finishFeed(id, null);
    return failure === null;
  }

  /** Ends a step with `each-result`, which then starts no further runs. */
  async finishFeed(id: number, failure: Failure | null): Promise<void> {
    const runs = this.#options.store.get(id)?.shown.runs ?? [];
    const reason = sentences(failure?.message, failure?.hint);
    const refused: Unrendered<PlanRun> = { dueAt: this.#options.clock.wall(), state: 'refused', job: null, reason };
    await this.#options.updateAndPoll(id, { state: 'over', runs: failure === null ? runs : [refused, ...runs] });
  }

  /** Starts the run of a schedule, or records why it is skipped. */
  async startDueRun(id: number, due: WallTime): Promise<void> {
    const { store, replica, clock, report } = this.#options;
    const noticedAt = clock.wall();
    const isLate = noticedAt - due > lateMs;
    this.#busy.add(id);
    // Catch up with the log first: after a sleep, this machine may not know yet how the previous run ended.
    const caughtUp = this.#blockerOf(id) === null ? null : replica.readIndex(this.#options.signal);
    await Promise.all([caughtUp, this.#options.lost.giveUp(id)]);
    this.#busy.delete(id);
    const plan = store.get(id);
    if (plan === null || plan.shown.nextAt !== due || this.#options.signal.aborted) return;
    const blocker = this.#blockerOf(id) ?? (isLate && plan.shown.missed === 'skip' ? missedReason : null);
    const run: Unrendered<PlanRun> = {
      dueAt: due,
      state: blocker === null ? 'submitting' : 'left-out',
      job: null,
      reason: blocker ?? '',
    };
    const next = timesOf(plan).after(clock.wall());
    await this.#options.updates.plan(id, {
      nextAt: next,
      state: next === null ? 'over' : 'active',
      runs: withRun(plan.shown.runs, run),
    });
    if (blocker === null)
      void this.#options.submitter.submitWithRetry(id, due, submitBackoff.triesMax, clock.wall() - noticedAt);
    // Report only the first of several consecutive skipped runs.
    else if (plan.shown.runs[0]?.state !== 'left-out')
      report(msg('schedule.runSkipped', { plan: nameOf(plan.shown), reason: blocker }));
    this.#options.poll();
  }

  /** Starts a run because the user has asked for it, and waits for its job. Returns the run's due time. */
  async startManualRun(plan: Unrendered<Plan>): Promise<WallTime> {
    const blocker = blockerOf(plan);
    if (blocker !== null || this.#busy.has(plan.id))
      throw failureError(
        'precondition-failed',
        blocker ?? msg('schedule.beingSubmitted'),
        msg('schedule.showPlan', { id: plan.id }),
      );
    const due = this.#options.clock.wall();
    await this.#options.updates.plan(plan.id, {
      runs: withRun(plan.runs, { dueAt: due, state: 'submitting', job: null, reason: '', isManual: true }),
      ...(plan.step === undefined ? {} : { state: 'over' }),
    });
    const answered = new AbortController();
    const failure = await Promise.race([
      this.#options.submitter.submitWithRetry(plan.id, due, 1),
      this.#failWithoutCoordinator(answered.signal),
    ]);
    answered.abort();
    if (failure !== null) throw new FailureError(failure);
    return due;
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
    return plan === null ? null : blockerOf(this.#options.views.plan(plan));
  }
}
