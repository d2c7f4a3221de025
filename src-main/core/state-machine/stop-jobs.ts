import type { JobId } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import type { Job } from '../tasks/job.ts';
import { exceedsFailureLimit, longJobFailuresMax } from '../tasks/long-jobs.ts';
import { metStopCondition } from '../tasks/stop-condition.ts';
import { endAttemptLocks, endedEvents, type ApplyContext } from './apply-result.ts';
import type { Command } from './command.ts';
import type { StateEvent } from './events.ts';

/** Runs after each entry: cancels the remaining tasks of jobs whose stop condition the entry's ended attempts have met. */
export function stopJobs(
  context: ApplyContext,
  command: Command,
  events: readonly StateEvent[],
): readonly StateEvent[] {
  const { tasks } = context.state;
  const touched = new Set<JobId>(command.type === 'results-rejected' ? [command.job] : []);
  for (const event of events) if (event.type === 'attempt-ended') touched.add(event.key.job);
  return [...touched].flatMap((id) => {
    const job = tasks.job(id);
    const why = job === null || job.endedAt !== null ? null : findStopReason(job);
    if (why === null) return [];
    const stopped = tasks.cancel(id, null, why, context.at);
    if (!stopped.ok) return [];
    const { ended } = stopped.value;
    return [...endedEvents(ended), ...endAttemptLocks(context, ended, 'others')];
  });
}

function findStopReason(job: Job): string | null {
  if (exceedsFailureLimit(job)) return msgToStore('stored.tooManyRepeatedAttempts', { max: longJobFailuresMax });
  const isStopped = metStopCondition(job.spec, job.counts, job.taskCount) !== null;
  return isStopped ? msgToStore('stored.stopConditionMet', { stopAfter: job.spec.stopAfter ?? '' }) : null;
}
