import type { PlanRun } from '../../../shared/contract/plans.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import { jobId, type JobId } from '../../../shared/domain/ids.ts';
import { english, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Job } from '../../core/tasks/job.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import { pause } from '../common/backoff.ts';
import { rejectResults } from '../files/results/reject-results.ts';
import { noTimeoutMs } from '../replica/replica.ts';
import type { PlanUpdates } from './plan-updates.ts';
import { isGivenUp, nameOf } from './run-state.ts';
import type { RunSubmitting } from './submit-run.ts';
import type { WorkflowRuns } from './workflow-runs.ts';

type Run = Unrendered<PlanRun>;

/** A run whose open jobs all wait for unreachable machines. */
interface StrandedRun {
  readonly run: Run;
  readonly jobs: readonly Job[];
  readonly machines: readonly string[];
}

/** How long a machine gets to answer once the next run is due. After a sleep or a start, none is connected yet. */
const graceMs = 30_000;
/** How long the next run waits for a lost one to wind up, such as its steps that follow a failure. */
const windUpMs = 15_000;
const pollMs = 1_000;

export interface LostRunsDependencies extends RunSubmitting {
  /** The names of the unreachable machines without which a job cannot go on. */
  readonly awaitedMachines: (job: Job) => readonly string[];
  /** Records an event in the activity feed. */
  readonly report: (text: Text) => void;
}

interface LostRunsOptions extends LostRunsDependencies {
  readonly signal: AbortSignal;
  readonly workflows: WorkflowRuns;
  readonly updates: PlanUpdates;
}

/**
 * Gives up the runs of a schedule whose machines are unreachable when the next run is due. Their jobs are cancelled, so
 * that a machine which returns stops them, and their results do not count.
 */
export class LostRuns {
  readonly #options: LostRunsOptions;
  readonly #cancelling = new Set<JobId>();

  constructor(options: LostRunsOptions) {
    this.#options = options;
  }

  /** Whether a run of the plan waits only for unreachable machines. */
  hasStranded(id: number): boolean {
    return this.#stranded(id).length > 0;
  }

  /** Records as lost the runs that are still stranded after a grace period. */
  async giveUp(id: number): Promise<void> {
    const { store, signal, updates, report, workflows } = this.#options;
    await this.#waitWhile(() => this.hasStranded(id), graceMs);
    const plan = store.get(id);
    if (plan === null || signal.aborted) return;
    const stranded = this.#stranded(id);
    for (const { run, jobs, machines } of stranded) {
      const reason = msg('schedule.machineStayedAway', { names: formatNameList(machines) });
      if (run.state !== 'lost') report(msg('schedule.runWasLost', { plan: nameOf(plan.shown), reason }));
      const earlier = run.lostJobs?.filter((lost) => !jobs.some((job) => job.id === lost.job)) ?? [];
      const lostJobs = [...earlier, ...jobs.map(({ id: job, retriedAt }) => ({ job, retriedAt }))];
      await updates.run(id, run.dueAt, { state: 'lost', reason, lostJobs });
    }
    this.cancelJobs(id);
    const isWindingUp = ({ run }: StrandedRun): boolean =>
      this.#openJobs(plan, run).length > 0 || workflows.hasUnfinishedSteps(id, run.dueAt);
    await this.#waitWhile(() => stranded.some(isWindingUp), windUpMs);
  }

  /** Cancels what is left of lost runs. A restart or a missing majority may have prevented that when they were lost. */
  cancelJobs(id: number): void {
    const plan = this.#options.store.get(id);
    if (plan === null) return;
    for (const run of plan.shown.runs) {
      if (run.lostJobs === undefined) continue;
      for (const job of this.#openJobs(plan, run)) if (isGivenUp(run, job)) void this.#cancel(job, run.reason);
    }
  }

  async #cancel({ id: job, endedAt }: Job, cause: Text): Promise<void> {
    const { replica, peer, logger, signal } = this.#options;
    if (this.#cancelling.has(job)) return;
    this.#cancelling.add(job);
    const options = { signal, timeoutMs: noTimeoutMs };
    try {
      const command = { type: 'tasks-cancelled', job, indices: null, by: 'Skein', reason: english(cause) } as const;
      if (endedAt === null) unwrapResult(await replica.propose(command, options));
      const undelivered = [...peer().delivery.awaited(job)].filter(({ state }) => state === 'succeeded');
      if (undelivered.length > 0) await rejectResults(replica, job, undelivered, cause, options);
    } catch (error) {
      logger.warn('could not cancel the job of a lost run yet', { job, reason: String(error) });
    } finally {
      this.#cancelling.delete(job);
    }
  }

  #stranded(id: number): StrandedRun[] {
    const plan = this.#options.store.get(id);
    if (plan === null) return [];
    return plan.shown.runs.flatMap((run) => {
      if (run.state !== 'going' && run.state !== 'lost') return [];
      // A lost workflow may have started further steps, which can be stranded in turn.
      const jobs = this.#openJobs(plan, run).filter((job) => !isGivenUp(run, job));
      const awaited = jobs.map(this.#options.awaitedMachines);
      const isStranded = awaited.length > 0 && awaited.every((machines) => machines.length > 0);
      return isStranded ? { run, jobs, machines: [...new Set(awaited.flat())] } : [];
    });
  }

  /** The run's jobs that have not ended, or whose results have not arrived. */
  #openJobs({ shown, workflow }: StoredPlan, { dueAt, job }: Run): Job[] {
    const { replica, workflows, isDelivering } = this.#options;
    const own = job === null ? [] : [jobId(job)];
    return (workflow === undefined ? own : workflows.jobsOf(shown.id, dueAt))
      .flatMap((id) => replica.state().tasks.job(id) ?? [])
      .filter(({ id, endedAt }) => endedAt === null || isDelivering(id));
  }

  /** Counts polls instead of reading the clock, so that time spent asleep does not count. */
  async #waitWhile(condition: () => boolean, limitMs: number): Promise<void> {
    const { clock, signal } = this.#options;
    for (let waitedMs = 0; waitedMs < limitMs && condition(); waitedMs += pollMs)
      if (!(await pause(clock, pollMs, signal))) return;
  }
}
