import { wallTime, type JobId, type WallTime } from '../../../shared/domain/ids.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { Feeds } from './feeds.ts';
import type { LostRuns } from './lost-runs.ts';
import { timesOf } from './plan-times.ts';
import { recordAndPrune, type PruningOptions } from './prune-plans.ts';
import type { RunStarter } from './run-starter.ts';

/**
 * The longest interval between clock checks. Timers alone are unreliable, because the clock may stop or be set while
 * the machine sleeps.
 */
const pollMs = 20_000;
/** The delay between a job event and checking the workflow steps. It grows with the cost of a check, which reads all plans. */
const debounceMsAfter = (checkMs: number): number => Math.min(100, Math.max(10, 4 * checkMs));

interface PlanSchedulerOptions extends PruningOptions {
  readonly signal: AbortSignal;
  readonly starter: RunStarter;
  readonly lost: LostRuns;
  readonly feeds: Feeds;
}

/** Watches the clock and the jobs, and tells `RunStarter` when a schedule or a workflow step is due. */
export class PlanScheduler {
  readonly #options: PlanSchedulerOptions;
  #cancelPoll: (() => void) | null = null;
  #unsubscribe: (() => void) | null = null;
  /** Whether any workflow step is waiting; steps are triggered by job events rather than by time. */
  #hasSteps = false;
  #isPollScheduled = false;
  #debounceMs = debounceMsAfter(0);

  constructor(options: PlanSchedulerOptions) {
    this.#options = options;
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onJobEvent(() => this.#schedulePoll());
    this.poll();
  }

  stop(): void {
    this.#options.feeds.follow([]);
    this.#unsubscribe?.();
    this.#cancelPoll?.();
  }

  /** Starts the steps that have waited for a job, which has ended and has its results in their folder. */
  onDelivered(job: JobId): void {
    const { store, clock } = this.#options;
    const isStep = ({ shown }: StoredPlan): boolean => shown.step !== undefined && shown.runs[0]?.job === job;
    // The other listeners of the job's last event come first.
    if (this.#hasSteps && store.list().some(isStep)) clock.setTimer(0, () => this.poll());
  }

  /** Starts whatever is due, and sets the timer for the next check. */
  poll(): void {
    if (this.#options.signal.aborted) return;
    const { store, clock, feeds, lost, steps, starter } = this.#options;
    this.#cancelPoll?.();
    const now = clock.wall();
    const startedAt = clock.now();
    let waitMs = pollMs;
    this.#hasSteps = false;
    feeds.follow(store.list());
    for (const plan of store.list()) {
      recordAndPrune(this.#options, plan, now);
      lost.cancelJobs(plan.shown.id);
      const readiness = plan.shown.state === 'active' ? steps.readiness(plan) : null;
      if (readiness !== null) {
        this.#hasSteps = true;
        if (readiness.type === 'waits' && readiness.isDelivering) waitMs = Math.min(waitMs, this.#debounceMs);
        else void starter.startStep(plan.shown, readiness, now);
        continue;
      }
      const next = this.#nextDueTime(plan, now);
      if (next === null || starter.isStarting(plan.shown.id)) continue;
      if (next <= now) void starter.startDueRun(plan.shown.id, next);
      else waitMs = Math.min(waitMs, next - now);
    }
    this.#debounceMs = debounceMsAfter(clock.now() - startedAt);
    if (store.list().length > 0) this.#cancelPoll = clock.setTimer(waitMs, () => this.poll());
  }

  /** Schedules one poll for a whole burst of job events. */
  #schedulePoll(): void {
    if (!this.#hasSteps || this.#isPollScheduled) return;
    this.#isPollScheduled = true;
    this.#options.clock.setTimer(this.#debounceMs, () => {
      this.#isPollScheduled = false;
      this.poll();
    });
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
    void this.#options.updates.plan(id, { nextAt: sooner });
    return sooner;
  }
}
