import type { NodeId } from '../../../../shared/domain/ids.ts';
import { workersIn, type KnownState } from '../../../core/state-machine/state.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { forTask } from '../../../core/tasks/job.ts';
import { isFreeFor, whyNot } from '../../../core/tasks/placement.ts';
import { plus, shareOf } from '../../../core/tasks/share.ts';

/** Answers, task by task, whether one of `others` could begin it at once. Each yes uses that room up. */
export function roomElsewhere(state: KnownState, others: readonly NodeId[]): (key: AttemptKey) => boolean {
  const { tasks } = state;
  const seats = workersIn(state)
    .filter(({ node }) => others.includes(node))
    .map((worker) => ({ worker, taken: tasks.takenOn(worker.node) }));
  return (key) => {
    const job = tasks.job(key.job);
    if (job === null) return false;
    const task = forTask(job, key.index);
    const seat = seats.find(({ worker, taken }) => isFreeFor(job, worker, taken) && whyNot(task, worker) === null);
    if (seat !== undefined) seat.taken = plus(seat.taken, shareOf(job.spec));
    return seat !== undefined;
  };
}
