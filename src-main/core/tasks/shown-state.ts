import type { TaskState } from '../../../shared/domain/task.ts';
import { codeOf } from '../../../shared/language/message-codes.ts';
import { isPoolWorker } from './fairness/shares.ts';
import type { Job } from './job.ts';
import type { TaskTable } from './task-table.ts';

/** A job's state as users see it. A Python pool that has only withdrawn its spare workers has succeeded. */
export function shownStateOf(tasks: Pick<TaskTable, 'record'>, { id, spec, state, counts }: Job): TaskState {
  if (state !== 'cancelled' || !isPoolWorker(spec)) return state;
  const spare = [...(tasks.record(id)?.touched.values() ?? [])].filter(
    ({ reason }) => codeOf(reason) === 'placement.poolWorkerNotNeeded',
  );
  return spare.length === counts.cancelled ? 'succeeded' : state;
}
