import type { JobId } from '../../../../shared/domain/ids.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import type { Tasks } from '../../../core/tasks/task-table.ts';

interface Found {
  readonly job: JobId;
  readonly task: number;
  readonly attempt: Attempt;
}

export interface LatestAttempts {
  /** All that went on since then is there: what was asked for, or later where that is more than `most`. */
  readonly since: number;
  readonly found: readonly Found[];
}

const endOf = ({ attempt }: Found): number => attempt.endedAt ?? Infinity;

/**
 * The attempts of all jobs that went on after a moment, about `most` of them: those that ended last, and all that still run.
 * Tasks that ended before are not looked at where their job, or their part of a long one, tells so.
 */
export function latestAttempts(tasks: Pick<Tasks, 'jobs' | 'begunTasks'>, since: number, most: number): LatestAttempts {
  const latest = { since, found: [] as Found[] };
  let room = 1.25 * most;
  const portions = tasks
    .jobs()
    .filter(({ endedAt }) => (endedAt ?? Infinity) >= since)
    .flatMap(({ id }) => tasks.begunTasks(id).map((portion) => ({ job: id, ...portion })))
    .sort((left, right) => (left.endedAt < right.endedAt ? 1 : -1));
  for (const portion of portions) {
    if (portion.endedAt < latest.since) break;
    for (const { index, attempts } of portion.tasks())
      for (const attempt of attempts)
        if ((attempt.endedAt ?? Infinity) >= latest.since)
          latest.found.push({ job: portion.job, task: index, attempt });
    if (latest.found.length > room) {
      keepLatest(latest, most);
      room = latest.found.length + most / 4;
    }
  }
  if (latest.found.length > most) keepLatest(latest, most);
  return latest;
}

function keepLatest(latest: { since: number; found: Found[] }, most: number): void {
  const ends = Float64Array.from(latest.found, endOf).sort();
  latest.since = ends.at(-most) ?? latest.since;
  latest.found = latest.found.filter((each) => endOf(each) >= latest.since);
}
