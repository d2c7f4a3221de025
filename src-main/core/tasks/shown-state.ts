import type { TaskState } from '../../../shared/domain/task.ts';
import { english } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { isPoolWorker } from './fairness/shares.ts';
import type { Job } from './job.ts';
import type { TaskTable } from './task-table.ts';

/** The reason with which the Python package cancels a worker for which it has no calls. */
const notNeeded = msg('placement.poolWorkerNotNeeded');

/** A job's state as users see it. A Python pool that has only withdrawn its spare workers has succeeded. */
export function shownStateOf(tasks: Pick<TaskTable, 'record'>, { id, spec, state, counts }: Job): TaskState {
  if (state !== 'cancelled' || !isPoolWorker(spec)) return state;
  const spare = [...(tasks.record(id)?.touched.values() ?? [])].filter(({ reason }) =>
    reason.endsWith(english(notNeeded)),
  );
  return spare.length === counts.cancelled ? 'succeeded' : state;
}
