import { parseStopAfter } from '../../../shared/domain/stop-after.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import type { TaskCounts } from './job.ts';

/**
 * Returns the kind of `stopAfter` condition that the job has met, or null. With `success` the job has succeeded,
 * whatever else failed or was stopped.
 */
export function metStopCondition(
  { stopAfter }: JobSpec,
  counts: TaskCounts,
  taskCount: number,
): 'failure' | 'success' | null {
  const parsed = stopAfter === undefined ? null : parseStopAfter(stopAfter);
  if (parsed?.ok !== true) return null;
  const { outcome, count, isShare } = parsed.value;
  const reached = outcome === 'success' ? counts.succeeded : counts.failed + counts['timed-out'];
  const wanted = isShare ? (count * taskCount) / 100 : count;
  return reached > 0 && reached >= wanted ? outcome : null;
}
