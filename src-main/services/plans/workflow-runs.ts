import type { PlanRun } from '../../../shared/contract/plans.ts';
import { jobId, type JobId } from '../../../shared/domain/ids.ts';
import { distinctTexts, sentences, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { TaskFiles } from '../files/copies/task-files.ts';
import { rereadTasks } from '../job-files/reread-tasks.ts';
import type { Replica } from '../replica/replica.ts';
import type { PlanStore } from './plan-store.ts';
import { isRunUnfinished, runStateInLog, withLoss } from './run-state.ts';
import type { WorkflowSteps } from './workflow-steps.ts';

type Run = Unrendered<PlanRun>;

interface WorkflowRunsOptions {
  readonly store: PlanStore;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly isDelivering: (job: JobId) => boolean;
  readonly taskFiles: Pick<TaskFiles, 'release'>;
}

/** The runs of scheduled workflows. Each is an ordinary workflow, whose steps name the run. */
export class WorkflowRuns {
  readonly #options: WorkflowRunsOptions;
  readonly #steps: WorkflowSteps;

  constructor(options: WorkflowRunsOptions, steps: WorkflowSteps) {
    this.#options = options;
    this.#steps = steps;
  }

  stepsOf(plan: number, dueAt: number): readonly StoredPlan[] {
    return this.#options.store.list().filter(({ startedBy }) => startedBy?.plan === plan && startedBy.dueAt === dueAt);
  }

  jobsOf(plan: number, dueAt: number): JobId[] {
    return this.stepsOf(plan, dueAt).flatMap(jobsOf);
  }

  hasUnfinishedSteps(plan: number, dueAt: number): boolean {
    return this.stepsOf(plan, dueAt).some((step) => this.#isUnfinished(step));
  }

  /** Adds a run's steps, unless that happened before a restart, and returns warnings. Throws a FailureError. */
  async start(plan: StoredPlan, dueAt: number): Promise<Text[]> {
    const { workflow, shown, isDetached } = plan;
    if (workflow === undefined || this.stepsOf(shown.id, dueAt).length > 0) return [];
    const steps = await Promise.all(
      workflow.steps.map(async (step) => ({ ...step, ...(await rereadTasks(step.submission)) })),
    );
    await this.#removeEndedSteps(shown.id);
    const startedBy = { plan: shown.id, dueAt };
    await this.#steps.add({ name: workflow.name, steps, overlap: true }, this.#options.clock.wall(), {
      startedBy,
      isDetached,
    });
    return [...distinctTexts(steps.flatMap(({ warnings }) => warnings))];
  }

  /** A run as its steps have it now. */
  current(plan: StoredPlan, run: Run): Run {
    const { tasks } = this.#options.replica.state();
    const jobs = this.jobsOf(plan.shown.id, run.dueAt).flatMap((id) => tasks.job(id) ?? []);
    return withLoss(this.#byItsSteps(plan, run), run.reason, jobs);
  }

  #byItsSteps({ shown, workflow }: StoredPlan, run: Run): Run {
    if (run.state === 'submitting') return run;
    const steps = this.stepsOf(shown.id, run.dueAt);
    const runs = steps.flatMap(({ shown: step }) =>
      step.runs.map((each) => ({
        ...each,
        name: step.name,
        state: runStateInLog(this.#options.replica, each) ?? each.state,
      })),
    );
    const job =
      runs.toSorted((one, other) => other.dueAt - one.dueAt).find((each) => each.job !== null)?.job ?? run.job;
    const reason = run.state === 'failed' ? '' : run.reason;
    if (steps.some((step) => this.#isUnfinished(step))) return { ...run, job, reason, state: 'going' };
    // Steps are removed by the user, or when the next run starts.
    if (steps.length !== workflow?.steps.length) return run.state === 'going' ? { ...run, state: 'cancelled' } : run;
    const failed = runs.find(({ state }) => state === 'failed' || state === 'refused');
    if (failed !== undefined)
      return {
        ...run,
        state: 'failed',
        job: failed.job,
        reason: sentences(msg('schedule.stepFailed', { name: failed.name }), failed.reason),
      };
    return { ...run, job, reason, state: runs.some(({ state }) => state === 'cancelled') ? 'cancelled' : 'succeeded' };
  }

  #isUnfinished(step: StoredPlan): boolean {
    return this.#steps.isPending(step) || jobsOf(step).some(this.#options.isDelivering);
  }

  /** They would pile up, and make the steps' names ambiguous. */
  async #removeEndedSteps(id: number): Promise<void> {
    const { store, taskFiles } = this.#options;
    const plan = store.get(id);
    const runs = plan?.shown.runs.map((run) => this.current(plan, run)) ?? [];
    await store.change(id, { shown: { runs } });
    // The steps that follow the failure of a lost run may still have work to do.
    const unfinished = runs.filter((run) => isRunUnfinished(run) || this.hasUnfinishedSteps(id, run.dueAt));
    const going = new Set(unfinished.map(({ dueAt }) => dueAt));
    const ended = store.list().filter(({ startedBy }) => startedBy?.plan === id && !going.has(startedBy.dueAt));
    // All at once: a step that waits for a failure would take a removed one for that.
    await Promise.all(ended.map(({ shown }) => store.remove(shown.id)));
    const handed = ended.filter(({ handOn }) => handOn !== undefined).flatMap(jobsOf);
    if (handed.length > 0) void taskFiles.release(handed);
  }
}

const jobsOf = ({ shown }: StoredPlan): JobId[] => shown.runs.flatMap(({ job }) => (job === null ? [] : jobId(job)));
