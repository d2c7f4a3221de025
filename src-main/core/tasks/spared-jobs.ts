import { returnsFiles } from '../../../shared/domain/created-files.ts';
import { sparedJobsMax } from '../machine/limits.ts';
import type { TaskCommand } from './commands.ts';
import type { MutableJob } from './mutable-job.ts';

/** Packed tasks that count as one touched task. */
const packedPerTouched = 16;

export const retainedTasksOf = ({ touched, packed }: MutableJob): number =>
  touched.size + packed.count / packedPerTouched;

const hasResults = ({ spec, touched, packed }: MutableJob): boolean =>
  returnsFiles(spec) && (packed.count > 0 || [...touched.values()].some(({ outputs }) => outputs !== null));

/**
 * The finished jobs that a submission evicts last, because their results may be undelivered. Only a job's submitter knows that, so
 * other machines' jobs are spared if they have any results, newest first. They get only a part of the log, or new jobs would leave it
 * as soon as they end.
 */
export function sparedJobs(
  jobs: readonly MutableJob[],
  { submitter, undelivered }: Extract<TaskCommand, { type: 'job-submitted' }>,
  tasksMax: number,
): ReadonlySet<MutableJob> {
  const named = new Set(undelivered);
  const finished = jobs.filter(({ endedAt, deleted }) => endedAt !== null && deleted !== true);
  const own = finished.filter((job) => job.submitter === submitter && named.has(job.id));
  const foreign = finished.filter((job) => job.submitter !== submitter && hasResults(job)).reverse();
  const spared = new Set<MutableJob>();
  let tasks = 0;
  for (const job of [...own, ...foreign]) {
    if (spared.size >= sparedJobsMax || tasks + retainedTasksOf(job) > tasksMax) continue;
    spared.add(job);
    tasks += retainedTasksOf(job);
  }
  return spared;
}
