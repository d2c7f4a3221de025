import type { JobId, NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { ExpectedRunTime } from '../../../../core/tasks/run-times.ts';

/** How many finished tasks are needed to estimate the typical duration. */
const samplesMin = 5;
/** The lowest derived limit: a task that normally ends at once may take a while on a busy machine. */
const limitMsMin = 10_000;

interface JobWithSpec {
  readonly id: JobId;
  readonly spec: JobSpec;
}

/**
 * How long a task may run on this machine; null without a limit. A job may set a fixed limit (`timeoutMs`), a multiple
 * of its tasks' typical run time (`timeoutUsual`), or both, in which case the lower one applies.
 */
export function timeLimitOf(
  job: JobWithSpec,
  self: NodeId,
  expected: (job: JobWithSpec) => ExpectedRunTime,
): number | null {
  const { timeoutMs, timeoutUsual } = job.spec;
  if (timeoutUsual === undefined) return timeoutMs;
  const typical = expected(job);
  if (!typical.isCertain || typical.count < samplesMin) return timeoutMs;
  const limitMs = Math.max(limitMsMin, timeoutUsual * (typical.msOn(self) ?? typical.typicalMs));
  return timeoutMs === null ? limitMs : Math.min(timeoutMs, limitMs);
}
