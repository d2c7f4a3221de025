import type { JobId } from '../../../shared/domain/ids.ts';
import { missedEnd, missedReason } from '../tasks/following.ts';
import { endAttemptLocks, endedEvents } from './applied.ts';
import type { ApplyContext } from './applied.ts';
import type { Command } from './command.ts';
import type { StateEvent } from './events.ts';

/** After an entry: cancels the jobs that were to follow one which has ended in another way, and those that were to follow them. */
export function cancelFollowers(
  context: ApplyContext,
  command: Command,
  events: readonly StateEvent[],
): readonly StateEvent[] {
  if (!mayEndJobs(context, command, events)) return [];
  const { tasks } = context.state;
  const cancelled: StateEvent[] = [];
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (const { id, spec } of [...tasks.waitingJobs()]) {
      const missed = spec.after === undefined ? null : missedEnd(tasks, spec);
      if (missed === null) continue;
      const stopped = tasks.cancel(id, null, missedReason(missed), context.at);
      if (!stopped.ok) continue;
      isChanged = true;
      const { ended } = stopped.value;
      cancelled.push(...endedEvents(ended), ...endAttemptLocks(context, ended, 'others'));
    }
  }
  return cancelled;
}

/** Most entries end no job, and looking at all that wait takes time. */
function mayEndJobs({ state }: ApplyContext, command: Command, events: readonly StateEvent[]): boolean {
  const hasEnded = (id: JobId): boolean => state.tasks.job(id)?.endedAt !== null;
  if (command.type === 'job-submitted') return command.spec.after !== undefined;
  if (command.type === 'tasks-cancelled') return hasEnded(command.job);
  return events.some((event) => event.type === 'attempt-ended' && hasEnded(event.key.job));
}
