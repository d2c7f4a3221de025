import type { TaskTable } from '../../../core/tasks/task-table.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { TaskProgress } from '../output/task-progress.ts';

/** Ended tasks that are looked at, evenly over the job. */
const looksMax = 64;
/** From fewer nothing follows. */
const endedLeast = 3;
/** A program that has only begun says little of its end. */
const percentLeast = 2;
const knownMs = 1_000;
/** One that runs longer than the others will go on for a part of the time it took so far. */
const lateShare = 0.25;

interface Known {
  readonly at: number;
  readonly endsAt: number | null;
}

export interface TimesLeftOptions {
  readonly tasks: () => Pick<TaskTable, 'task' | 'runningOn'>;
  readonly progress: Pick<TaskProgress, 'of'>;
  readonly clock: Clock;
}

/** When jobs will end, by the run times of their ended tasks, what running ones say, and the slots they have. */
export class TimesLeft {
  readonly #options: TimesLeftOptions;
  readonly #known = new WeakMap<Job, Known>();

  constructor(options: TimesLeftOptions) {
    this.#options = options;
  }

  /** As a time of this machine; null where nobody can say. */
  endOf(job: Job): number | null {
    const { clock } = this.#options;
    const known = this.#known.get(job);
    if (known !== undefined && clock.now() - known.at < knownMs) return known.endsAt;
    const leftMs = job.endedAt === null ? this.#leftMs(job, clock.wall()) : null;
    const endsAt = leftMs === null ? null : clock.wall() + leftMs;
    this.#known.set(job, { at: clock.now(), endsAt });
    return endsAt;
  }

  /** As people say it, such as “about 4 min left”; empty where nobody can say. */
  wordsOf(job: Job): string {
    const endsAt = this.endOf(job);
    return endsAt === null ? '' : leftText(endsAt - this.#options.clock.wall());
  }

  #leftMs(job: Job, now: number): number | null {
    const { tasks, progress } = this.#options;
    const usualMs = this.#usualMs(job);
    const left: number[] = [];
    for (const node of job.where)
      for (const { key } of tasks().runningOn(node)) {
        const attempt = key.job === job.id ? tasks().task(job.id, key.index)?.attempts.at(-1) : undefined;
        if (attempt === undefined) continue;
        const ranMs = Math.max(0, now - (attempt.startedAt ?? now));
        const { percent } = progress.of(job.id, key.index) ?? { percent: 0 };
        if (percent >= percentLeast) left.push((ranMs * (100 - percent)) / percent);
        else if (usualMs === null) return null;
        else left.push(Math.max(usualMs - (now - attempt.assignedAt), lateShare * ranMs));
      }
    const { waiting } = job.counts;
    // Whether the others get a slot soon is not known.
    if (left.length === 0 || (waiting > 0 && usualMs === null)) return null;
    const work = left.reduce((sum, ms) => sum + ms, waiting * (usualMs ?? 0));
    return Math.max(work / left.length, ...left);
  }

  /** How long a task of this job takes a slot, with its files. */
  #usualMs({ id, taskCount, counts }: Job): number | null {
    const begun = taskCount - counts.waiting;
    const step = Math.max(1, begun / looksMax);
    let [sum, ended] = [0, 0];
    for (let at = 0; at < begun; at += step) {
      const task = this.#options.tasks().task(id, Math.floor(at));
      const attempt = task?.state === 'succeeded' ? task.attempts.at(-1) : undefined;
      if (attempt === undefined || attempt.endedAt === null) continue;
      sum += attempt.endedAt - attempt.assignedAt;
      ended += 1;
    }
    return ended < Math.min(endedLeast, taskCount - 1) || ended === 0 ? null : sum / ended;
  }
}

const [secondMs, minuteMs, hourMs] = [1_000, 60_000, 3_600_000];

/** “about 4 min left”: as exact as such a thing can be. */
export function leftText(leftMs: number): string {
  if (leftMs < 10 * secondMs) return 'a few seconds left';
  if (leftMs < minuteMs) return `about ${10 * Math.ceil(leftMs / (10 * secondMs))} s left`;
  const minutes = Math.ceil(leftMs / minuteMs);
  if (leftMs < hourMs) return `about ${minutes < 10 ? minutes : 5 * Math.ceil(minutes / 5)} min left`;
  const halves = Math.ceil(leftMs / (hourMs / 2));
  return halves < 20 ? `about ${halves / 2} h left` : `about ${Math.ceil(halves / 2)} h left`;
}
