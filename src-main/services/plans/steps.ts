import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import type { ReusedTasks, Workflow } from '../../../shared/contract/workflow.ts';
import { returnsFiles } from '../../../shared/domain/created-files.ts';
import { jobId, type JobId, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import type { Awaited } from '../../../shared/domain/plan.ts';
import { shellWords } from '../../../shared/domain/shell-words.ts';
import { afterLevel } from '../../../shared/domain/task.ts';
import { resilientJobsLevel } from '../../core/levels/feature-levels.ts';
import { firstLocalJob } from '../../core/machine/limits.ts';
import { readSelector } from '../common/names.ts';
import { ownJobs } from '../jobs/submit/result-index.ts';
import type { Replica } from '../log/replica.ts';
import { isSameAsStored } from './duplicates.ts';
import type { KeptPlan, KeptPlans } from './kept-plans.ts';
import { followed, jobNameOf, linksOf, type NewStep } from './new-steps.ts';
import { isOpen, stateInLog } from './run-state.ts';
import { turnOf, type Standing, type Turn } from './turns.ts';

export interface StepsOptions {
  readonly self: NodeId;
  readonly kept: KeptPlans;
  readonly replica: Replica;
  /** Whether results of an ended job are still on their way into their folder. */
  readonly isDelivering: (job: JobId) => boolean;
}

export interface NewSteps {
  /** What they belong to. */
  readonly name: string;
  readonly steps: readonly NewStep[];
  /** Makes them also while the same are still going. */
  readonly overlap: boolean;
}

/** Plans that follow others: when it is their turn, and what they are then. */
export class Steps {
  readonly #options: StepsOptions;
  /** The latest submission that made no job because it was up to date, and which job was the last then. */
  #upToDate: { readonly lastJob: JobId | undefined; readonly reused: ReusedTasks } | undefined;

  constructor(options: StepsOptions) {
    this.#options = options;
  }

  /** Until there is another job, `--gather last` means these results. */
  noteUpToDate(reused: ReusedTasks): void {
    this.#upToDate = { lastJob: this.#lastJob(), reused };
  }

  /**
   * While the same steps are still going these are the answer, so that whoever asks twice does not have them twice. What is left of
   * an earlier time since something failed gives way.
   */
  async add(
    { name, steps: asked, overlap }: NewSteps,
    since: WallTime,
  ): Promise<{ plans: readonly KeptPlan[]; going: boolean }> {
    const { kept, replica, self } = this.#options;
    const steps = asked.map((step) => this.#withUpToDate(step));
    const links = linksOf(steps, (selector) => {
      const { job: id } = readSelector(replica.state(), self, selector);
      const job = replica.state().tasks.job(id);
      return { id, hasResults: job !== null && returnsFiles(job.spec), taskCount: job?.taskCount ?? 0 };
    });
    const made = steps.map((step, place) => {
      const parts = [name, step.name].filter((part) => part !== '');
      const own = jobNameOf(name, step);
      const submission = own === '' ? step.submission : { ...step.submission, name: own };
      return {
        name: parts.length === 0 ? own : parts.join('/'),
        text: followed(asked[place] ?? step).join(', '),
        submission,
      };
    });
    const namesakes = kept.list().filter(({ shown }) => made.some((step) => step.name === shown.name));
    for (const [first = 0, group] of Map.groupBy(namesakes, ({ shown }) => shown.step?.group)) {
      // “last” may be another job by now.
      const wanted = made.map((step, place) => ({ ...step, after: links[place]?.map((link) => placed(link, first)) }));
      const isSame = isSameAsStored(group.map(definitionOf), wanted);
      if (isSame && !overlap && group.some((plan) => this.#isToCome(plan))) return { plans: group, going: true };
    }
    for (const plan of namesakes)
      if (plan.shown.name !== '' && this.turn(plan)?.type === 'missed') await kept.remove(plan.shown.id);
    const plans = await kept.addAll((first) =>
      made.map(({ name: shownName, text, submission }, place) => ({
        shown: {
          ...{ name: shownName, command: shellWords(submission.argv), folder: submission.cwd },
          when: { type: 'after', text },
          step: { group: first, after: (links[place] ?? []).map((link) => placed(link, first)), waits: '' },
          ...{ state: 'active', nextAt: null, missed: 'run', overlap: false, runs: [] },
        },
        ...{ submission, since, manifest: null },
      })),
    );
    return { plans, going: false };
  }

  /** Null for a plan that follows nothing, or has had its turn. */
  turn({ shown }: KeptPlan): Turn | null {
    const isDone = shown.runs.some(({ state }) => state !== 'left-out');
    return shown.step === undefined || isDone ? null : turnOf(shown.step.after, (awaited) => this.#standingOf(awaited));
  }

  /** Whether others of the same steps are still to come or going. */
  isNeeded({ shown: { id, step } }: KeptPlan): boolean {
    const others = this.#options.kept
      .list()
      .filter(({ shown }) => shown.step?.group === step?.group && shown.id !== id);
    return step !== undefined && others.some((plan) => this.turn(plan) !== null || plan.shown.runs.some(isOpen));
  }

  /** Its job, with the numbers of those that it follows: by them all machines see what belongs together. */
  submission({ shown, submission }: KeptPlan): CheckedSubmission {
    const { gather = [], assign } = submission;
    const links = shown.step?.after ?? [];
    const jobs = links.map((awaited) => ({ ...awaited, ...this.#standingOf(awaited) }));
    // What it gathers comes first in what it follows.
    const gatheredCount = new Set(gather).size;
    const gathered = jobs.slice(0, gatheredCount).flatMap(({ job }) => (job === null ? [] : String(job)));
    const group = this.#options.kept.list().filter((plan) => plan.shown.step?.group === shown.step?.group);
    const workflow = {
      jobNames: group.flatMap((plan) => plan.submission.name ?? []),
      upstream: [...(submission.workflow?.upstream ?? []), ...this.#upstream(links, gatheredCount, new Set())],
    };
    const { tasks, levels } = this.#options.replica.state();
    const known = jobs.filter(({ job }) => {
      const found = job === null ? null : tasks.job(jobId(job));
      return found !== null && (found.id < firstLocalJob || levels.level >= resilientJobsLevel);
    });
    const after = known.map(({ job, end }) => `${job ?? ''}:${end}`);
    return {
      ...submission,
      workflow,
      ...(gather.length === 0 ? {} : { gather: gathered }),
      ...(after.length === 0 || assign === 'balanced' || levels.level < afterLevel ? {} : { after }),
    };
  }

  /** The jobs whose results a step may read. One that runs because a job failed needs none of them. */
  sourcesOf({ shown }: KeptPlan): readonly JobId[] {
    return (shown.step?.after ?? []).flatMap((link) => {
      const { job } = this.#standingOf(link);
      return job === null || link.end === 'failed' ? [] : jobId(job);
    });
  }

  #withUpToDate(step: NewStep): NewStep {
    const { gather = [] } = step.submission;
    const latest = this.#upToDate;
    if (latest === undefined || latest.lastJob !== this.#lastJob() || !gather.includes('last')) return step;
    const workflow = { jobNames: [], upstream: [{ reused: latest.reused, isGathered: true }] };
    return { ...step, submission: { ...step.submission, gather: gather.filter((text) => text !== 'last'), workflow } };
  }

  #lastJob(): JobId | undefined {
    return ownJobs(this.#options)[0]?.id;
  }

  /** A job knows what it follows. A step that has no job is followed through to the steps before it. */
  #upstream(links: readonly Awaited[], gatheredCount: number, visited: Set<number>): Workflow['upstream'] {
    return links.flatMap((link, at): Workflow['upstream'] => {
      const isGathered = at < gatheredCount;
      const { job } = this.#standingOf(link);
      if (job !== null) return [{ job, isGathered }];
      const plan = this.#options.kept.get(link.plan ?? 0);
      if (plan === null || (visited.has(plan.shown.id) && !isGathered)) return [];
      visited.add(plan.shown.id);
      return [...this.#upstream(plan.shown.step?.after ?? [], 0, visited), { reused: plan.reused ?? [], isGathered }];
    });
  }

  #isToCome(plan: KeptPlan): boolean {
    const { runs } = plan.shown;
    const isGoing = runs.some((run) => isOpen({ ...run, state: stateInLog(this.#options.replica, run) ?? run.state }));
    const turn = this.turn(plan);
    return isGoing || (turn !== null && turn.type !== 'missed');
  }

  #standingOf({ plan: id, job, end }: Awaited): Standing {
    if (id === undefined) return this.#jobStanding(job ?? 0, `job ${job ?? ''}`, end);
    const shown = this.#options.kept.get(id)?.shown;
    const run = shown?.runs[0];
    const name = shown?.name ?? `Plan ${id}`;
    if (shown === undefined) return { state: 'failed', name, job: null };
    if (run === undefined || run.state === 'submitting') return { state: 'open', name, job: null };
    if (run.job !== null) return this.#jobStanding(run.job, `${name} (job ${run.job})`, end, run.state === 'succeeded');
    return { state: run.state === 'succeeded' ? 'succeeded' : 'failed', name, job: null };
  }

  /** A job that the log has forgotten has ended as it was noted, or as it should. */
  #jobStanding(job: number, name: string, end: Awaited['end'], succeeded = true): Standing {
    const { replica, isDelivering } = this.#options;
    const state =
      stateInLog(replica, { dueAt: 0, state: 'going', job, reason: '' }) ?? (succeeded ? 'succeeded' : 'failed');
    if (state === 'going') return { state: 'open', name, job };
    const readsResults = state === 'succeeded' || end === 'ended';
    if (readsResults && isDelivering(jobId(job))) return { state: 'open', name, job, isDelivering: true };
    return { state: state === 'succeeded' ? state : 'failed', name, job };
  }
}

const definitionOf = ({ shown, submission }: KeptPlan): unknown => ({
  name: shown.name,
  text: shown.when.text,
  after: shown.step?.after,
  submission,
});

/** With the number of the plan in place of its place. */
const placed = ({ plan, ...link }: Awaited, first: number): Awaited =>
  plan === undefined ? link : { ...link, plan: first + plan };
