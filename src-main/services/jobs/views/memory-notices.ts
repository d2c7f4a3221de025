import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { neededBytesOf } from '../../../core/tasks/memory/peak-history.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';

/** Says how many of a job's tasks were stopped and requeued because memory ran short. */
export function memoryNotices(job: MutableJob | undefined): Text[] {
  if (job === undefined || job.extraAttempts + job.waiting.size === 0) return [];
  let count = 0;
  for (const task of job.touched.values()) if (neededBytesOf(task) > 0) count += 1;
  return count === 0 ? [] : [msg('status.requeuedForMemory', { count })];
}
