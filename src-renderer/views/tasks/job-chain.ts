import type { Plan } from '../../../shared/contract/plans.ts';
import type { Job } from '../../../shared/contract/job-views.ts';
import { decodeJobDependency } from '../../../shared/domain/job-dependencies.ts';

/** An entry in a chain of dependent jobs: a job, or a workflow step that has no job yet. */
export interface JobChainLink {
  /** A job's id (`81`) or a plan's (`plan 12`). */
  readonly key: string;
  readonly name: string;
  /** A job that is too new for the list has no status yet. */
  readonly job: (Pick<Job, 'id'> & Partial<Pick<Job, 'status'>>) | null;
  /** Why the step has no job yet. */
  readonly waits: string;
  /** The length of the longest chain of dependencies before this entry. */
  readonly depth: number;
  /** The keys of the entries that this one depends on. */
  readonly before: readonly string[];
}

type GraphNode = Omit<JobChainLink, 'depth'>;

/** Stops collecting a chain beyond this size. */
const linksMax = 100;

/**
 * All jobs and steps connected to a job by dependencies, each listed below what it depends on. Only the job itself if
 * there are none. The list of `jobs` may be a second behind `job` and `plans`.
 */
export function buildJobChain(job: Job, jobs: readonly Job[], plans: readonly Plan[]): readonly JobChainLink[] {
  const newestListed = jobs.reduce((newest, { id }) => Math.max(newest, id), 0);
  const planned = plans.flatMap((plan) => planNodes(plan, plans, newestListed));
  // There may be thousands of jobs that change ten times a second, but few have dependencies, so filter first.
  const follows = ({ after = [] }: Job): boolean => after.length > 0;
  const followed = new Set([...jobs.filter(follows).map(jobNode), ...planned].flatMap(({ before }) => before));
  const isAlone = !follows(job) && !followed.has(String(job.id));
  const linked = isAlone ? [] : jobs.filter((each) => follows(each) || followed.has(String(each.id)));
  const known = new Map([...linked.map(jobNode), ...planned, jobNode(job)].map((one) => [one.key, one]));
  const after = new Map<string, string[]>();
  for (const { key, before } of known.values())
    for (const other of before) after.set(other, [...(after.get(other) ?? []), key]);
  const own = new Set([String(job.id)]);
  for (const key of own) {
    if (own.size > linksMax) break;
    for (const other of [...(known.get(key)?.before ?? []), ...(after.get(key) ?? [])])
      if (known.has(other)) own.add(other);
  }
  const depths = new Map<string, number>();
  const depthOf = (key: string): number => {
    const depth = depths.get(key);
    if (depth !== undefined) return depth;
    depths.set(key, 0);
    const before = (known.get(key)?.before ?? []).filter((other) => own.has(other)).map(depthOf);
    depths.set(key, Math.max(-1, ...before) + 1);
    return depths.get(key) ?? 0;
  };
  const shown: JobChainLink[] = [];
  const show = (key: string): void => {
    const one = known.get(key);
    if (one === undefined || shown.some((link) => link.key === key)) return;
    shown.push({ ...one, depth: depthOf(key) });
    // Each entry is listed below its deepest dependency.
    for (const next of after.get(key) ?? []) if (own.has(next) && depthOf(next) === depthOf(key) + 1) show(next);
  };
  for (const key of [...own].filter((each) => depthOf(each) === 0)) show(key);
  return shown;
}

/** The entries of a chain that come directly before and after a job. */
export function neighboursOf(
  job: Job,
  chain: readonly JobChainLink[],
): Record<'earlier' | 'later', readonly JobChainLink[]> {
  const own = String(job.id);
  const awaited = chain.find(({ key }) => key === own)?.before ?? [];
  return {
    earlier: chain.filter(({ key }) => awaited.includes(key)),
    later: chain.filter(({ before }) => before.includes(own)),
  };
}

const jobNode = (job: Job): GraphNode => ({
  key: String(job.id),
  name: job.name === '' ? job.command : job.name,
  job,
  waits: '',
  before: (job.after ?? []).flatMap((text) => decodeJobDependency(text)?.job ?? []).map(String),
});

/** A step yields nothing once its job has been listed, because the job represents it. */
function planNodes(plan: Plan, plans: readonly Plan[], newestListed: number): readonly GraphNode[] {
  const { id, name, command, step } = plan;
  const started = plan.runs.flatMap((run) => run.job ?? []);
  if (step === undefined || started.some((job) => job <= newestListed)) return [];
  const keyOf = (other: number): string => {
    const run = plans.find((each) => each.id === other)?.runs.find((each) => each.job !== null);
    return run === undefined ? `plan ${other}` : String(run.job);
  };
  const before = step.after.map(({ plan: other, job }) => (other === undefined ? String(job) : keyOf(other)));
  const waits = step.waits === '' ? (plan.runs[0]?.reason ?? '') : step.waits;
  const node = { name: name === '' ? command : name, waits, before };
  if (started.length === 0) return [{ ...node, key: `plan ${id}`, job: null }];
  return started.map((job) => ({ ...node, key: String(job), job: { id: job } }));
}
