import type { JobId, NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { pieceBytes } from '../machine/limits.ts';
import { failedMin, tallyOf } from './faulty-workers.ts';
import { traitsOf } from './job-kinds.ts';
import type { Job, Task } from './job.ts';
import { shortTasksPerSlot, tinyTasksPerSlot, quickTasksPerSlot, type Worker } from './worker-choosers.ts';

/**
 * Longest time of a task that is prefetched, from assignment to end, including its file transfer and its wait for a
 * slot.
 */
const shortTaskMs = 1_000;
/** Longest time of a tiny task, which would still count as short behind four times as many others. */
const tinyTaskMs = 200;
/** The threshold for a tiny task at the deeper prefetch depth, where it takes four times as long. */
const queuedTinyTaskMs = (tinyTaskMs * tinyTasksPerSlot) / quickTasksPerSlot;
/**
 * Window for counting completions. It is below `queuedTinyTaskMs`, or the wait behind one window's tasks would be
 * mistaken for a longer task.
 */
const recentWindowMs = 500;

/** Returns the prefetch depth after a task took `tookMs`. A quick task ends before its worker reports it as running. */
function perSlotAfter({ spec }: Job, tookMs: number, wasSeenRunning: boolean, perSlot: number): number {
  if (tookMs > shortTaskMs || traitsOf(spec).isService) return 1;
  // With large inputs, a deeper queue only takes more disk space and transfer buffers.
  if (wasSeenRunning || (spec.files?.ownBytes ?? 0) > pieceBytes) return shortTasksPerSlot;
  // Run-once tasks are not prefetched deeply, because all that a lost machine held would fail.
  const thresholdMs = perSlot === tinyTasksPerSlot ? queuedTinyTaskMs : tinyTaskMs;
  return tookMs > thresholdMs || !traitsOf(spec).mayRepeat ? quickTasksPerSlot : tinyTasksPerSlot;
}

/** A decaying count of the tasks that recently ended on one machine. */
interface RecentCompletions {
  readonly ends: number;
  readonly at: WallTime;
}

function addCompletion(before: RecentCompletions | undefined, at: WallTime): RecentCompletions {
  const decayed = before === undefined ? 0 : before.ends * Math.max(0, 1 - Math.abs(at - before.at) / recentWindowMs);
  return { ends: decayed + 1, at };
}

/** Decides how many tasks of each unfinished job a worker may hold per slot, from how long the job's latest task took. */
export class PrefetchDepth {
  readonly #jobs = new Map<
    JobId,
    { readonly perSlot: number; readonly onlyFails: boolean; readonly lately: Map<NodeId, RecentCompletions> }
  >();

  recordEnded(job: Job | null, task: Task | null): void {
    const attempt = task?.attempts.at(-1);
    // An attempt that could not start says nothing about how long the others take.
    if (
      job === null ||
      attempt === undefined ||
      attempt.endedAt === null ||
      attempt.outcome?.type === 'broken' ||
      attempt.state === 'rejected'
    )
      return;
    const { node, assignedAt, startedAt, endedAt } = attempt;
    // Quick failures are not speed, unless failing is what the job's tasks mostly do.
    const { done, failed, standing } = tallyOf(job, node);
    const isTypical = attempt.state === 'succeeded' || (failed >= Math.max(failedMin, done) && standing === undefined);
    if (!isTypical && job.endedAt === null && endedAt - assignedAt <= shortTaskMs) return;
    const { perSlot = 1, lately = new Map<NodeId, RecentCompletions>() } = this.#jobs.get(job.id) ?? {};
    lately.set(node, addCompletion(lately.get(node), endedAt));
    if (job.endedAt !== null) this.#jobs.delete(job.id);
    else
      this.#jobs.set(job.id, {
        perSlot: perSlotAfter(job, endedAt - assignedAt, startedAt !== null, perSlot),
        onlyFails: job.counts.succeeded === 0,
        lately,
      });
  }

  /** Returns 1 for a job without measurements. For tiny tasks, a worker may hold as many as it has recently finished. */
  perSlot(job: JobId, { node, slots }: Pick<Worker, 'node' | 'slots'>): number {
    const { perSlot = 1, onlyFails, lately } = this.#jobs.get(job) ?? {};
    // On another machine, the tasks may be long, or wait behind those of another job.
    if (onlyFails === true && lately?.has(node) !== true) return 1;
    if (perSlot < tinyTasksPerSlot) return perSlot;
    return Math.max(perSlot, Math.floor((lately?.get(node)?.ends ?? 0) / Math.max(1, slots)));
  }
}
