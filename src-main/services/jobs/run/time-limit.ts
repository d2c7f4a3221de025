import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import type { Expected } from '../../../core/tasks/run-times.ts';

/** So many tasks say what is usual. */
const tasksMin = 5;
/** What ends at once as a rule may take a while when a machine is busy. */
const limitMsMin = 10_000;

interface Timed {
  readonly id: JobId;
  readonly spec: JobSpec;
}

/** How long a task may run on this machine; null without a limit. */
export function timeLimitOf(job: Timed, self: NodeId, expected: (job: Timed) => Expected): number | null {
  const { timeoutMs, timeoutUsual } = job.spec;
  const usual = timeoutUsual === undefined ? null : expected(job);
  if (timeoutUsual === undefined || usual === null || !usual.isCertain || usual.count < tasksMin) return timeoutMs;
  const limitMs = Math.max(limitMsMin, timeoutUsual * (usual.msOn(self) ?? usual.usualMs));
  return timeoutMs === null ? limitMs : Math.min(timeoutMs, limitMs);
}
