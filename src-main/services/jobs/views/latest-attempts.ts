import type { JobId } from '../../../../shared/domain/ids.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import type { TaskTableView } from '../../../core/tasks/task-table.ts';
import { isDeleted } from '../../../core/tasks/job.ts';

interface AttemptRef {
  readonly job: JobId;
  readonly task: number;
  readonly attempt: Attempt;
}

export interface LatestAttempts {
  /** The time from which the result is complete: the requested time, or later if there were more than `most` attempts. */
  readonly since: number;
  readonly found: readonly AttemptRef[];
}

const endOf = ({ attempt }: AttemptRef): number => attempt.endedAt ?? Infinity;

/**
 * About `most` of the attempts of all jobs that were active after `since`: those that ended last, and all that still
 * run. Jobs, and parts of long jobs, that ended earlier are skipped without reading their tasks.
 */
export function latestAttempts(
  tasks: Pick<TaskTableView, 'jobs' | 'begunTasks'>,
  since: number,
  most: number,
): LatestAttempts {
  const latest = { since, found: [] as AttemptRef[] };
  // Trimming sorts the attempts, so it is done only after this many more have been found.
  const slack = most / 4;
  let trimAt = most + slack;
  const chunks = tasks
    .jobs()
    .filter((job) => !isDeleted(job))
    .filter(({ endedAt }) => (endedAt ?? Infinity) >= since)
    .flatMap(({ id }) => tasks.begunTasks(id).map((chunk) => ({ job: id, ...chunk })))
    .sort((left, right) => (left.endedAt < right.endedAt ? 1 : -1));
  for (const chunk of chunks) {
    if (chunk.endedAt < latest.since) break;
    for (const { index, attempts } of chunk.tasks())
      for (const attempt of attempts)
        if ((attempt.endedAt ?? Infinity) >= latest.since) latest.found.push({ job: chunk.job, task: index, attempt });
    if (latest.found.length > trimAt) {
      keepLatest(latest, most);
      trimAt = latest.found.length + slack;
    }
  }
  if (latest.found.length > most) keepLatest(latest, most);
  return latest;
}

function keepLatest(latest: { since: number; found: AttemptRef[] }, most: number): void {
  const ends = Float64Array.from(latest.found, endOf).sort();
  latest.since = ends.at(-most) ?? latest.since;
  latest.found = latest.found.filter((found) => endOf(found) >= latest.since);
}
