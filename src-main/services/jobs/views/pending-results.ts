/** Tells whether the results of this machine's jobs are still on their way to their folder, or are stuck. */
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { PendingResults } from '../../../../shared/domain/task-activity.ts';
import { activityRowsMax, type OwedResults } from '../../../formats/owed-results.ts';
import type { AbsenceDependencies } from './unreachable-reason.ts';

type Sources = Pick<AbsenceDependencies, 'delivery' | 'jobs'>;

/** Whether something keeps the results of this machine's job from their folder. */
export function isDeliveryStuck({ delivery, jobs }: Sources, id: JobId): boolean {
  const [awaited] = delivery.awaited(id);
  const worker = awaited?.attempts.at(-1)?.node;
  return delivery.reasonOf(id) !== null || (worker !== undefined && !jobs.view.isConnected(worker));
}

/** Null if no results of this machine's job are due. */
export function pendingResultsOf(peer: Sources, id: JobId): PendingResults | null {
  const { pending = 0, error = '' } = peer.delivery.stateOf(id) ?? {};
  if (pending === 0) return null;
  return error !== '' || isDeliveryStuck(peer, id) ? 'undelivered' : 'delivering';
}

/** The jobs with pending results, in the form in which this machine reports them to other members. */
export const jobsWithPendingResults = (peer: Sources): OwedResults =>
  peer.delivery.pendingTasks(activityRowsMax).flatMap(([id, tasks]) => {
    const results = pendingResultsOf(peer, id);
    return results === null ? [] : [[id, results, tasks] as const];
  });
