import { byteAmount } from '../../../../shared/domain/byte-sizes.ts';
import { isSameText, joined, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { RunningWork } from '../cost-model.ts';
import type { Job } from '../job.ts';
import { resourcesPerTask } from '../task-resources.ts';
import { isUnstarted } from '../timeline.ts';
import { capacityFor, type Worker } from '../worker-choosers.ts';
import { neededBytesOf } from './peak-history.ts';

const machinesNamed = 3;

/** How many of the job's tasks the machine's memory allows at a time; null if something else allows no more than that. */
function tasksAllowed(job: Job, worker: Worker): number | null {
  const { memory } = worker;
  if (memory === undefined) return null;
  const capacity = capacityFor(worker, job.submitter);
  const task = resourcesPerTask(job.spec);
  const others = (['slots', 'cores', 'gpus'] as const).flatMap((name) =>
    task[name] === 0 ? [] : Math.floor(capacity[name] / task[name]),
  );
  const sharedBytes = worker.node === job.submitter ? Infinity : (worker.limits?.memoryBytes ?? Infinity);
  const allowed = memory.isPlaceFor(job)
    ? Math.max(1, Math.floor(Math.min(memory.budgetBytes, sharedBytes) / memory.peakOf(job)))
    : 0;
  return allowed < Math.min(...others, job.taskCount, job.spec.atOnce ?? Infinity) ? allowed : null;
}

/** Such as "4 at a time on anna"; null if memory does not limit the job on any of these machines. */
export function describeMemoryLimits(job: Job, workers: readonly Worker[]): Text | null {
  const limits = workers
    .flatMap((worker) => {
      const count = tasksAllowed(job, worker);
      const fits = worker.memory === undefined || worker.memory.peakOf(job) <= worker.memory.budgetBytes;
      return count === null ? [] : { count, fits, machine: worker.name };
    })
    .sort((one, other) => other.count - one.count)
    .map(({ count, fits, machine }) =>
      count > 0 && fits
        ? msg('placement.atATimeOn', { count, machine })
        : msg(count === 0 ? 'placement.noneOn' : 'placement.mayNotFitOn', { machine }),
    );
  if (limits.length === 0 || job.spec.lock !== null) return null;
  return joined([...limits.slice(0, machinesNamed), ...(limits.length > machinesNamed ? ['…'] : [])], ', ');
}

/** Gives the figures for a machine that has no memory for another task of the job; null if it has. */
export function describeMemoryShortage(job: Job, { memory }: Worker, neededBytes = 0): Text | null {
  if (memory === undefined) return null;
  const needed = Math.max(neededBytes, memory.peakOf(job));
  const free = memory.budgetBytes - memory.takenBytes();
  if (needed === 0 || (memory.isPlaceFor(job, neededBytes) && Math.min(needed, memory.budgetBytes) <= free))
    return null;
  const figures = { needed: byteAmount(needed), free: byteAmount(Math.max(0, free - 1)) };
  return msg(isSameText(figures.needed, figures.free) ? 'placement.memoryJustShort' : 'placement.memoryShort', figures);
}

/** If none of the job's tasks runs because the one that is assigned waits for its machine's memory, says so. */
export function describeMemoryWait({ workers, tasks }: Pick<RunningWork, 'workers' | 'tasks'>, job: Job): Text | null {
  if (job.counts.running > 0) return null;
  for (const { node, name, memory } of workers) {
    const attempt = tasks.runningOn(node).find((each) => each.key.job === job.id && isUnstarted(each));
    const task = attempt && tasks.task(job.id, attempt.key.index);
    if (!task || memory === undefined) continue;
    const needed = Math.max(neededBytesOf(task), memory.peakOf(job));
    const free = Math.max(0, memory.budgetBytes - 1);
    if (needed > memory.budgetBytes)
      return msg('placement.waitsForMemoryOn', {
        needed: byteAmount(needed),
        free: byteAmount(free),
        machine: name,
      });
  }
  return null;
}
