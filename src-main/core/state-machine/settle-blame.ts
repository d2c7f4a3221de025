import type { WallTime } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { nextRound } from '../tasks/attempts.ts';
import { assessBlame, type BlameChanges } from '../tasks/blame.ts';
import { setStanding } from '../tasks/faulty-workers.ts';
import { moveTask } from '../tasks/job-record.ts';
import { describeAttempt } from '../tasks/live-attempts.ts';
import type { MutableJob } from '../tasks/mutable-job.ts';
import type { EndedAttempt } from '../tasks/task-table.ts';
import { endedEvents, type ApplyContext, type ApplyResult } from './apply-result.ts';
import type { Command } from './command.ts';
import { taskRulesOf } from './rules-in-force.ts';
import { workersIn, type SwarmStateView } from './state.ts';

/** The commands that bring results, or change which machines can take tasks. */
const relevantCommands = new Set<Command['type']>([
  'attempts-finished',
  'tasks-cancelled',
  'job-unblocked',
  'session-opened',
  'session-closed',
  'session-expired',
  'capacity-changed',
]);

/** What `settleBlame` would change in a job at this time; null if nothing. */
export const pendingBlame = (state: SwarmStateView, job: MutableJob, at: WallTime): BlameChanges | null =>
  taskRulesOf(state).holdsSuspectWorkers
    ? assessBlame(job, { tasks: state.tasks, workers: () => workersIn(state), at })
    : null;

/**
 * Runs after each entry: holds, excludes and releases workers, and decides about the tasks that failed on them. When a
 * failure becomes final later, the end of its attempt is announced again, because that event is how others learn of it.
 */
export function settleBlame(context: ApplyContext, command: Command, applied: ApplyResult): ApplyResult {
  if (!relevantCommands.has(command.type)) return applied;
  const failed = context.state.tasks.unfinishedJobs().flatMap((job) => [...settleJob(context, job)]);
  if (failed.length === 0) return applied;
  const announced = new Set(
    applied.events.flatMap((event) => (event.type === 'attempt-ended' ? `${event.key.job}.${event.key.index}` : [])),
  );
  const late = failed.filter(({ attempt: { key } }) => !announced.has(`${key.job}.${key.index}`));
  return { ...applied, events: [...applied.events, ...endedEvents(late)] };
}

function* settleJob({ state, at }: ApplyContext, job: MutableJob): Generator<EndedAttempt, undefined> {
  const { standings = [], fates = [] } = pendingBlame(state, job, at) ?? {};
  for (const [node, standing] of standings) setStanding(job, node, standing, at);
  // Tasks are reopened first, so that the job does not end in between.
  for (const [task, fate] of fates) {
    if (fate === 'failed') continue;
    if (task.state !== 'waiting') Object.assign(task, nextRound(task, taskRulesOf(state)));
    if (fate !== 'requeued') task.doubt = fate;
    else
      Object.assign(task, {
        doubt: undefined,
        failures: 0,
        broken: 0,
        reason: msgToStore('stored.failedOnFaultyWorker'),
      });
    moveTask(job, task, 'waiting', at);
  }
  for (const [task, fate] of fates) {
    const attempt = task.attempts.at(-1);
    if (fate !== 'failed' || attempt === undefined) continue;
    moveTask(job, task, attempt.state, at);
    yield { attempt: describeAttempt(job, task, attempt), state: attempt.state };
  }
}
