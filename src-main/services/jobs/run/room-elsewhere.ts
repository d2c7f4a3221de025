import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { forTask } from '../../../core/tasks/job.ts';
import { isFreeFor, whyNot } from '../../../core/tasks/placement.ts';
import type { Worker } from '../../../core/tasks/seats.ts';
import { plus, shareOf } from '../../../core/tasks/share.ts';
import type { Tasks } from '../../../core/tasks/task-table.ts';
import type { SwarmView } from '../assign/swarm-view.ts';

/** Answers, task by task, whether one of `others` could begin it at once. Each yes uses that room up. */
export function roomElsewhere(
  tasks: Pick<Tasks, 'job' | 'takenOn'>,
  others: readonly Worker[],
): (key: AttemptKey) => boolean {
  const seats = others.map((worker) => ({ worker, taken: tasks.takenOn(worker.node) }));
  return (key) => {
    const job = tasks.job(key.job);
    if (job === null) return false;
    const task = forTask(job, key.index);
    const seat = seats.find(({ worker, taken }) => isFreeFor(job, worker, taken) && whyNot(task, worker) === null);
    if (seat !== undefined) seat.taken = plus(seat.taken, shareOf(job.spec));
    return seat !== undefined;
  };
}

/** The same for tasks queued on this machine. While their job has other tasks to start, the free room goes to those. */
export function roomForQueued(view: SwarmView, self: NodeId): (key: AttemptKey) => boolean {
  const { tasks, workers, candidates } = view.placement();
  const busy = new Set([...tasks.waitingJobs()].flatMap((job) => (candidates(job).next().done === true ? [] : job.id)));
  const hasRoom = roomElsewhere(
    tasks,
    workers.filter(({ node }) => node !== self),
  );
  return (key) => {
    const job = tasks.job(key.job);
    return job !== null && !busy.has(job.id) && key.index < view.startableTasks(job) && hasRoom(key);
  };
}
