/** Finds the jobs and workflow steps that a submission depends on through `--gather`, `--after` or its workflow. */
import { lineageSchema, type CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import type { ReusedTasks, Workflow } from '../../../../../shared/contract/workflow.ts';
import { decodeJobDependency, parseAfterOption } from '../../../../../shared/domain/job-dependencies.ts';
import { unwrapResult, failureError, usageError } from '../../../../../shared/domain/failure.ts';
import { jobId, type JobId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import type { MutableJob } from '../../../../core/tasks/mutable-job.ts';
import { parseJobSelector } from '../../../common/name-resolution.ts';
import { splitFileOf } from '../../../files/pieces/file-format.ts';
import { RecordedResults, type ResultLookupDependencies } from './recorded-results.ts';
import { readStepResults, type StepResults } from './step-results.ts';

type Link = Workflow['upstream'][number];

/** A step or job that a submission depends on, directly or transitively. */
export interface UpstreamStep {
  /** Absent for a step that had nothing new to do. */
  readonly job: number | undefined;
  readonly isGathered: boolean;
  /** The step's results, read on the first call and then cached. */
  results(): Promise<StepResults>;
}

/** The steps that a submission depends on, in dependency order. Throws for a selector that names no job. */
export async function findUpstreamSteps(
  peer: ResultLookupDependencies,
  { workflow, gather = [], after = [] }: CheckedSubmission,
): Promise<readonly UpstreamStep[]> {
  const direct = workflow?.upstream ?? [
    ...gather.map((selector) => ({ job: selectWholeJob(peer, selector), isGathered: true })),
    ...after.map((text) => {
      const { selector, end } = unwrapResult(parseAfterOption(text));
      const job = selectWholeJob(peer, selector);
      if (end !== 'failed') requireFetched(peer, job);
      return { job, isGathered: false };
    }),
  ];

  const steps: UpstreamStep[] = [];
  const visited = new Map<number, UpstreamStep>();
  const visit = async (link: Link): Promise<UpstreamStep> => {
    const visitedStep = link.job === undefined ? undefined : visited.get(link.job);
    if (visitedStep !== undefined) return visitedStep;
    const job = link.job === undefined ? null : peer.replica.state().tasks.job(jobId(link.job));
    const lineage = job?.submitter === peer.self ? await lineageOf(peer, job) : { links: [], reused: [] };
    const tasks = link.job === undefined ? (link.reused ?? []) : [...lineage.reused, { job: link.job }];
    let results: Promise<StepResults> | undefined;
    const readOnce = (): Promise<StepResults> => {
      results ??= readStepResults(peer, tasks);
      return results;
    };
    const step = { job: link.job, isGathered: false, results: readOnce };
    if (link.job !== undefined) visited.set(link.job, step);
    for (const earlier of lineage.links) await visit(earlier);
    steps.push(step);
    return step;
  };
  const gathered = new Set<UpstreamStep>();
  for (const link of direct) {
    const step = await visit(link);
    if (link.isGathered) gathered.add(step);
  }
  // Gathered steps come last and in the order in which they were named, which is that of `{results}`.
  return [
    ...steps.filter((step) => !gathered.has(step)),
    ...[...gathered].map((step) => ({ ...step, isGathered: true })),
  ];
}

/** Throws `precondition-failed` while large results of a job are kept on their workers. */
export function requireFetched({ delivery }: ResultLookupDependencies, id: number): void {
  if (delivery.stateOf(jobId(id))?.deferred === undefined) return;
  const message = msg('submit.resultsOnWorkers', { id });
  throw failureError('precondition-failed', message, msg('submit.fetchFirst', { id }));
}

/** Throws `bad-input` for a selector that names a task. */
export function selectWholeJob(
  { replica, self }: Pick<ResultLookupDependencies, 'replica' | 'self'>,
  selector: string,
): JobId {
  const { job, index } = parseJobSelector(replica.state(), self, selector, { orDeleted: true });
  if (index === null) return job;
  throw usageError(msg('submit.selectorIsTask', { selector }), msg('submit.followWholeJobs'));
}

/** How to find a job's results in the ledger, with those that it reused. The first piece stands for a split file. */
export async function ledgerTasksOf(peer: ResultLookupDependencies, job: MutableJob): Promise<ReusedTasks> {
  const recorded = job.submitter === peer.self ? await RecordedResults.of(peer, job) : null;
  if (recorded === null) return [{ job: job.id }];
  const { id, command, folder } = recorded.run;
  const { splits } = recorded.record;
  const tasks =
    splits &&
    [...Array(job.taskCount).keys()].filter((index) => (splitFileOf(splits, index)?.first ?? index) === index);
  return [...(await lineageOf(peer, job)).reused, { job: job.id, run: id, tasks }].map((set, index) =>
    index === 0 ? { ...set, work: { command, folder } } : set,
  );
}

/** The jobs that a job itself depended on, and the earlier tasks that it reused. */
async function lineageOf(
  peer: ResultLookupDependencies,
  job: Job,
): Promise<{ links: readonly Link[]; reused: ReusedTasks }> {
  const { data } = lineageSchema.safeParse(await peer.submissions.readRequest(job.manifest));
  const followed = [
    ...(data?.gather ?? []).map(Number).filter(Number.isInteger),
    ...(job.spec.after ?? []).flatMap((text) => decodeJobDependency(text)?.job ?? []),
  ];
  return {
    links: data?.workflow?.upstream ?? followed.map((id) => ({ job: id, isGathered: false })),
    reused: data?.reused ?? [],
  };
}
