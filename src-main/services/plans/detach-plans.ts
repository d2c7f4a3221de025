import type { StoredPlan } from '../../formats/job-records.ts';
import type { Logger } from '../../ports/logger.ts';
import { PlanStore } from './plan-store.ts';
import { formerJobPrefix } from './source-jobs.ts';

interface DetachOptions {
  /** Whether the next swarm may have other people's machines, which get no files until the user agrees. */
  readonly pause: boolean;
  /** The jobs whose results will never arrive. Null if only the plans' own records can tell. */
  readonly unfinished: readonly number[] | null;
  readonly logger: Logger;
}

/**
 * Makes the schedules and watched folders in `folder` independent of the swarm that the machine has left. Workflows end,
 * since their steps wait for its jobs. Can be repeated after a crash.
 */
export async function detachPlans(folder: string, { pause, unfinished, logger }: DetachOptions): Promise<void> {
  const store = await PlanStore.open(folder, logger);
  for (const plan of store.list()) {
    const { id, when, state, runs } = plan.shown;
    if (when.type === 'after' || state === 'over') {
      await store.remove(id);
      continue;
    }
    const lost = unfinished ?? runs.flatMap((run) => (run.state === 'going' ? (run.job ?? []) : []));
    const detached = withoutJobs(plan, lost);
    const paused = pause ? ({ state: 'paused', nextAt: null } as const) : {};
    await store.change(id, { ...detached, shown: { ...detached.shown, ...paused } });
  }
}

/** The next swarm has its own job numbers. Watched files that have no result yet count as new. */
function withoutJobs(plan: StoredPlan, unfinished: readonly number[]): StoredPlan {
  const { shown, submission, seen } = plan;
  // A run that names such a job is refused, rather than taking the results of an unrelated one.
  const unresolvable = (jobs: string[] | undefined) =>
    jobs?.map((job) => job.replace(/^\d+(?=$|[.:])/, `${formerJobPrefix}$&`));
  const failed = new Set(shown.watch?.failed.map(({ file }) => file));
  const done = Object.entries(seen ?? {}).filter(
    ([file, { job = 0 }]) => !failed.has(file) && !unfinished.includes(job),
  );
  return {
    ...plan,
    shown: { ...shown, runs: [], watch: shown.watch && { ...shown.watch, failed: [] } },
    submission: { ...submission, after: unresolvable(submission.after), gather: unresolvable(submission.gather) },
    manifest: null,
    batch: undefined,
    sources: undefined,
    isDetached: true,
    seen: seen && Object.fromEntries(done.map(([file, { job: _, ...entry }]) => [file, entry])),
  };
}
