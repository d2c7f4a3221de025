import { codeOf } from '../../../../shared/language/message-codes.ts';
import type { Text } from '../../../../shared/language/message.ts';
import type { TaskTable } from '../../../core/tasks/task-table.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { TaskProgress } from '../output/task-progress.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';

/** The most tasks sampled, evenly across the job. */
const samplesMax = 64;
/** The fewest ended tasks needed for an estimate. */
const samplesMin = 3;
/** Progress below this percentage is too early to extrapolate from. */
const percentMin = 2;
const cacheMs = 1_000;
/** A task that runs longer than is typical is assumed to need this share of its elapsed time again. */
const lateShare = 0.25;

interface CachedEta {
  readonly at: number;
  readonly endsAt: number | null;
}

export interface EtaEstimatorOptions {
  readonly tasks: () => Pick<TaskTable, 'task' | 'runningOn'>;
  readonly progress: Pick<TaskProgress, 'progressOf'>;
  readonly clock: Clock;
}

/** Estimates when jobs will end, from the run times of ended tasks, the progress of running ones, and the slots in use. */
export class EtaEstimator {
  readonly #options: EtaEstimatorOptions;
  readonly #cache = new WeakMap<Job, CachedEta>();

  constructor(options: EtaEstimatorOptions) {
    this.#options = options;
  }

  /** The estimated end by this machine's wall clock; null if there is no estimate. */
  endOf(job: Job): number | null {
    const { clock } = this.#options;
    const cached = this.#cache.get(job);
    if (cached !== undefined && clock.now() - cached.at < cacheMs) return cached.endsAt;
    const leftMs = job.endedAt === null ? this.#leftMs(job, clock.wall()) : null;
    const endsAt = leftMs === null ? null : clock.wall() + leftMs;
    this.#cache.set(job, { at: clock.now(), endsAt });
    return endsAt;
  }

  /** The time left as text, such as “about 4 min left”; empty if there is no estimate. */
  format(job: Job): Text {
    const endsAt = this.endOf(job);
    return endsAt === null ? '' : formatJobTimeLeft(endsAt - this.#options.clock.wall());
  }

  #leftMs(job: Job, now: number): number | null {
    const { tasks, progress } = this.#options;
    const typicalMs = this.#typicalMs(job);
    // The time that each running task still needs.
    const runningLeftMs: number[] = [];
    let { waiting } = job.counts;
    for (const node of job.where)
      for (const { key } of tasks().runningOn(node)) {
        const attempt = key.job === job.id ? tasks().task(job.id, key.index)?.attempts.at(-1) : undefined;
        if (attempt === undefined || attempt.node !== node) continue;
        // A prefetched task has no slot of its own yet.
        if (attempt.startedAt === null && isPrefetched(attempt)) {
          waiting += 1;
          continue;
        }
        const ranMs = Math.max(0, now - (attempt.startedAt ?? now));
        const { percent } = progress.progressOf(job.id, key.index) ?? { percent: 0 };
        if (percent >= percentMin) runningLeftMs.push((ranMs * (100 - percent)) / percent);
        else if (typicalMs === null) return null;
        else runningLeftMs.push(Math.max(typicalMs - (now - slotTakenAt(attempt)), lateShare * ranMs));
      }

    // There is no estimate without a running task, or for waiting tasks whose duration is unknown.
    if (runningLeftMs.length === 0 || (waiting > 0 && typicalMs === null)) return null;
    const workMs = runningLeftMs.reduce((sum, ms) => sum + ms, waiting * (typicalMs ?? 0));
    return Math.max(workMs / runningLeftMs.length, ...runningLeftMs);
  }

  /** How long a task of this job typically occupies a slot, including file transfers. */
  #typicalMs({ id, taskCount, counts }: Job): number | null {
    const started = taskCount - counts.waiting;
    const step = Math.max(1, started / samplesMax);
    let sum = 0;
    let ended = 0;
    for (let at = 0; at < started; at += step) {
      const task = this.#options.tasks().task(id, Math.floor(at));
      const attempt = task?.state === 'succeeded' ? task.attempts.at(-1) : undefined;
      if (attempt === undefined || attempt.endedAt === null) continue;
      sum += attempt.endedAt - slotTakenAt(attempt);
      ended += 1;
    }
    const hasEnoughSamples = ended > 0 && ended >= Math.min(samplesMin, taskCount - 1);
    return hasEnoughSamples ? sum / ended : null;
  }
}

const isPrefetched = ({ reason }: Attempt): boolean => codeOf(reason) === 'placement.prefetched';
const slotTakenAt = (attempt: Attempt): number =>
  (isPrefetched(attempt) ? attempt.startedAt : null) ?? attempt.assignedAt;

const secondMs = 1_000;
const minuteMs = 60_000;
const hourMs = 3_600_000;

/** Formats a remaining time, rounded to match the precision of an estimate: “about 4 min left”. */
export function formatJobTimeLeft(leftMs: number): Text {
  if (leftMs < 10 * secondMs) return msg('status.fewSecondsLeft');
  if (leftMs < minuteMs) return msg('status.secondsLeft', { seconds: 10 * Math.ceil(leftMs / (10 * secondMs)) });
  const minutes = Math.ceil(leftMs / minuteMs);
  if (leftMs < hourMs)
    return msg('status.minutesLeft', { minutes: minutes < 10 ? minutes : 5 * Math.ceil(minutes / 5) });
  const halfHours = Math.ceil(leftMs / (hourMs / 2));
  const hours = halfHours / 2;
  return msg('status.hoursLeft', { hours: hours < 10 ? hours : Math.ceil(hours) });
}
