import type { JobId } from '../../../shared/domain/ids.ts';
import { findFailedDependency, describeFailedDependency } from '../tasks/job-dependencies.ts';
import { endAttemptLocks, endedEvents, type ApplyContext } from './apply-result.ts';
import type { Command } from './command.ts';
import type { StateEvent } from './events.ts';
import { taskRulesOf } from './rules-in-force.ts';

/** Runs after each entry: cancels, transitively, the jobs whose prerequisite job ended in a way other than required. */
export function cancelDependentJobs(
  context: ApplyContext,
  command: Command,
  events: readonly StateEvent[],
): readonly StateEvent[] {
  if (!mayEndJobs(context, command, events)) return [];
  const { tasks } = context.state;
  const cancelled: StateEvent[] = [];
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (const { id, spec, blocked } of [...tasks.waitingJobs()]) {
      const missed = spec.after === undefined ? null : findFailedDependency(tasks, spec);
      if (missed === null) continue;
      // The success is not final until its results are delivered, which only the submitter sees.
      if (blocked === true && missed.state === 'succeeded' && taskRulesOf(context.state).rejectsResults) continue;
      const stopped = tasks.cancel(id, null, describeFailedDependency(missed), context.at);
      if (!stopped.ok) continue;
      isChanged = true;
      const { ended } = stopped.value;
      cancelled.push(...endedEvents(ended), ...endAttemptLocks(context, ended, 'others'));
    }
  }
  return cancelled;
}

/** A cheap pre-check, because most entries end no job and scanning all waiting jobs is slow. */
function mayEndJobs({ state }: ApplyContext, command: Command, events: readonly StateEvent[]): boolean {
  const hasEnded = (id: JobId): boolean => state.tasks.job(id)?.endedAt !== null;
  if (command.type === 'job-submitted') return command.spec.after !== undefined;
  if (command.type === 'tasks-cancelled' || command.type === 'results-rejected') return hasEnded(command.job);
  return events.some((event) => event.type === 'attempt-ended' && hasEnded(event.key.job));
}
