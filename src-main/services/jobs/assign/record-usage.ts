import type { StateEvent } from '../../../core/state-machine/events.ts';
import { chargeOn } from '../../../core/tasks/fairness/shares.ts';
import { contestedMsFor, type UsageHistory } from '../../../core/tasks/fairness/usage-history.ts';
import { findAttemptByKey } from '../../../core/tasks/job.ts';
import { schedulableJobs, type PlacementView } from '../../../core/tasks/placement.ts';

/** Adds the events of one log entry to the usage history, from which placement derives each submitter's fair share. */
export function recordUsage(
  history: UsageHistory,
  events: readonly StateEvent[],
  viewOf: () => PlacementView,
  now: number,
): void {
  if (!events.some(({ type }) => type === 'job-submitted' || type === 'attempt-ended')) return;
  const view = viewOf();
  const { tasks, workers } = view;
  const waiting = schedulableJobs(view);
  for (const event of events) {
    if (event.type === 'job-submitted') {
      history.retainJobs((id) => tasks.job(id)?.endedAt === null);
      history.requeue(event.job, now);
    }
    if (event.type !== 'attempt-ended') continue;

    const { key, node, state } = event;
    const job = tasks.job(key.job);
    if (job === null) continue;
    const {
      startedAt = null,
      endedAt = null,
      silentSince,
      outcome,
    } = findAttemptByKey(tasks.task(key.job, key.index), key) ?? {};
    if (outcome?.type !== 'returned') history.requeue(job.id, now);
    // A quick task ends before it is reported as running, so it is charged its expected run time.
    const quickMs = (): number => (state === 'succeeded' ? (tasks.expected(job).msOn(node) ?? 0) : 0);
    const ms = startedAt === null ? quickMs() : (silentSince ?? endedAt ?? startedAt) - startedAt;
    if (ms > 0) {
      const worker = workers.find((candidate) => candidate.node === node);
      const contestedMs = contestedMsFor(job.submitter, waiting, view.timeFor);
      history.charge(job, node, chargeOn(worker, job), { ms, contestedMs }, now);
    }
  }
}
