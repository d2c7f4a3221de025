/** A plan may run when the jobs that it depends on have long left the log, so it keeps what it needs to know of them. */
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { jobId } from '../../../shared/domain/ids.ts';
import { parseAfterOption } from '../../../shared/domain/job-dependencies.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MutableJob } from '../../core/tasks/mutable-job.ts';
import type { TaskTableView } from '../../core/tasks/task-table.ts';
import type { SourceJob, StoredPlan } from '../../formats/job-records.ts';
import { selectWholeJob } from '../jobs/submit/record/upstream-steps.ts';
import type { Replica } from '../replica/replica.ts';
import type { PlanStore } from './plan-store.ts';

/** Marks a job number of a swarm that the machine has left. */
export const formerJobPrefix = 'former-job-';

/** The jobs that a schedule names by number. */
export const namedJobs = ({ gather = [], after = [] }: CheckedSubmission): readonly number[] =>
  [...gather, ...after].flatMap((text) => /^\d+(?=$|:)/.exec(text)?.map(Number) ?? []);

/** `last` means the job that is the latest now, not the one that will be when the plan runs. */
export function withLastResolved(
  peer: Parameters<typeof selectWholeJob>[0],
  submission: CheckedSubmission,
): CheckedSubmission {
  const resolve = (text: string): string => text.replace(/^last(?=$|:)/, (last) => String(selectWholeJob(peer, last)));
  const { gather, after } = submission;
  return { ...submission, ...(gather && { gather: gather.map(resolve) }), ...(after && { after: after.map(resolve) }) };
}

export interface SourceRecording {
  readonly store: PlanStore;
  readonly replica: Replica;
  /** How to find a job's results once it has left the log. */
  readonly tasksOf: (job: MutableJob) => Promise<SourceJob['tasks']>;
}

/** Records in a plan those of the jobs that have ended. Throws on disk errors. */
export async function recordSources(
  { replica, store, tasksOf }: SourceRecording,
  plan: number,
  jobs: readonly number[],
): Promise<void> {
  const sources = () => store.get(plan)?.sources ?? [];
  for (const job of jobs.flatMap((id) => replica.state().tasks.record(jobId(id)) ?? [])) {
    const hasSucceeded = job.state === 'succeeded';
    const isKnown = sources().some((each) => each.job === job.id && each.hasSucceeded === hasSucceeded);
    if (job.endedAt === null || isKnown) continue;
    const source = { job: job.id, hasSucceeded, tasks: await tasksOf(job) };
    await store.change(plan, { sources: [...sources().filter((each) => each.job !== job.id), source] });
  }
}

/** The record of a job that has left the log. */
export const droppedSource = (plan: StoredPlan, tasks: TaskTableView, job: number): SourceJob | undefined =>
  tasks.job(jobId(job)) === null ? plan.sources?.find((source) => source.job === job) : undefined;

/** A schedule's submission, with the records of dropped jobs in place of their numbers. */
export function withDroppedSources(plan: StoredPlan, tasks: TaskTableView): CheckedSubmission {
  const { submission } = plan.batch ?? plan;
  const { gather = [], after = [] } = submission;
  const former = [...gather, ...after].find((text) => text.startsWith(formerJobPrefix));
  if (former !== undefined)
    throw usageError(
      msg('schedule.jobOfFormerSwarm', { job: former.slice(formerJobPrefix.length) }),
      msg('schedule.submitNewPlan'),
    );
  const links = [...gather, ...after].map((text, at) => {
    const parsed = parseAfterOption(text);
    const { selector, end } = parsed.ok ? parsed.value : { selector: '', end: 'succeeded' };
    const source = droppedSource(plan, tasks, Number(selector));
    const isMet = end === 'ended' || (end === 'succeeded') === source?.hasSucceeded;
    return { text, job: Number(selector), reused: isMet ? source?.tasks : undefined, isGathered: at < gather.length };
  });
  if (links.every(({ reused }) => reused === undefined) || links.some(({ job }) => !(job > 0))) return submission;
  const upstream = links.map(({ job, reused, isGathered }) => (reused ? { reused, isGathered } : { job, isGathered }));
  return {
    ...submission,
    after: links.flatMap(({ text, reused, isGathered }) => (reused || isGathered ? [] : text)),
    workflow: { jobNames: [], upstream },
  };
}
