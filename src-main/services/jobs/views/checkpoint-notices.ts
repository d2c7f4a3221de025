import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { formatApproximateDuration } from '../../../../shared/domain/approximate-duration.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { mayReadJob, type Job } from '../../../core/tasks/job.ts';
import type { TaskFiles } from '../../files/copies/task-files.ts';

/** Each task takes a request to every machine. */
const tasksMax = 10;

/** Says for the first unfinished tasks of a job with `--state` how much work a move would lose. */
export async function checkpointNotices(
  { held, self }: { readonly held: Pick<TaskFiles, 'findCheckpoints'>; readonly self: NodeId },
  job: Job,
  tasks: Unrendered<JobDetail>['tasks'],
  now: number,
): Promise<Text[]> {
  if (job.spec.state === undefined || !mayReadJob(job, self)) return [];
  const begun = tasks.filter(({ state, attempts }) => state !== 'succeeded' && attempts.length > 0).slice(0, tasksMax);
  return Promise.all(
    begun.map(async ({ index }) => {
      const [latest] = await held.findCheckpoints({ job: job.id, index });
      const task = `${job.id}.${index}`;
      if (latest === undefined) return msg('status.noCheckpoint', { task });
      return msg('status.checkpointAge', {
        task,
        age: formatApproximateDuration(Math.max(1_000, now - latest.madeAt)),
      });
    }),
  );
}
