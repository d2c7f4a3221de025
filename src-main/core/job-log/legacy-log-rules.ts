/** Job logs as Skein 0.2 writes them, in which an attempt ends with its session. */
import type { SwarmState } from '../state-machine/state.ts';
import { liveTaskStates, type Task } from '../tasks/job.ts';
import { TaskTable } from '../tasks/task-table.ts';
import { logRules, type LogRules } from './log-rules.ts';
import { cloneJob, mergeJobs } from './merge-jobs.ts';
import { findSameAttempt, isFinal } from './merge-tasks.ts';

/** How long a session outlives its stream. Sessions still state it, because Skein 0.2 may be the writer. */
export const leaseMs = 20_000;

const legacyLogRules: LogRules = {
  isIncremental: false,
  takeoverDelayMs: (ahead) => leaseMs + ahead * 5_000,
  graceMs: (_contact, isOwner) => (isOwner ? 0 : leaseMs),
  needsDeputy: ({ endedAt }) => endedAt === null,
  isReachable: (session, current) => session === current,
  merge({ sessions, levels }, own, other, context) {
    for (const session of other.sessions.list()) {
      const program = other.levels.versionOf(session.node);
      if (sessions.open(session).ok && program !== null) levels.record(session.node, session.name, program, () => true);
    }
    const ours = own.toSnapshot();
    const theirs = other.tasks.toSnapshot();
    const known = ours.jobs.map((job) => {
      const twin = other.tasks.record(job.id);
      if (twin?.manifest !== job.manifest) return cloneJob(job);
      return mergeJobs(job, twin, context, (local, remote) => (replaces(remote, local) ? remote : local));
    });
    const added = context.isOwner ? [] : theirs.jobs.filter(({ id }) => id >= ours.nextJob);
    return TaskTable.restore({ ...ours, nextJob: Math.max(ours.nextJob, theirs.nextJob), jobs: [...known, ...added] });
  },
};

export const logRulesOf = ({ levels }: Pick<SwarmState, 'levels'>): LogRules =>
  levels.can.resilientJobs ? logRules : legacyLogRules;

/** A task has at most one open attempt and no rounds, so one version replaces the other entirely. */
function replaces(remote: Task, local: Task): boolean {
  const continues = (earlier: Task, later: Task): boolean => {
    const seen = findSameAttempt(later, earlier.attempts.at(-1));
    return seen !== undefined && (!isFinal(earlier) || seen.state === earlier.attempts.at(-1)?.state);
  };
  const stage = (task: Task): number => (isFinal(task) ? 3 : liveTaskStates.has(task.state) ? 1 : 0);
  const progress = (task: Task): number => stage(task) || (task.attempts.at(-1)?.outcome ? 2 : 0);
  if (remote.attempts.at(-1)?.token === local.attempts.at(-1)?.token) return progress(remote) > progress(local);
  if (continues(local, remote)) return true;
  if (continues(remote, local)) return false;
  return stage(remote) > stage(local) || (stage(local) === 0 && remote.attemptCount > local.attemptCount);
}
