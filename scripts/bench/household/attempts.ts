import type { Interval, ScheduledJob } from './schedule.ts';

/** One execution of `task.sh`, from its first log record to its last. */
export interface Attempt extends Interval {
  readonly id: string;
  readonly task: string;
  readonly machine: string;
  readonly workedSeconds: number;
  readonly finished: boolean;
}

export const taskNames = (job: ScheduledJob): string[] => job.taskSeconds.map((_, index) => `${job.name}.${index}`);

/** Parses the log that `task.sh` writes. `names` maps peer IDs to machine names. */
export function parseAttempts(log: string, startedAtMs: number, names: ReadonlyMap<string, string>): Attempt[] {
  const attempts = new Map<string, Attempt>();
  for (const line of log.split('\n').filter((line) => line !== '')) {
    const [event, id = '', task = '', peer = '', ms] = line.split(' ');
    const time = (Number(ms) - startedAtMs) / 1_000;
    const before = attempts.get(id);
    attempts.set(id, {
      id,
      task,
      machine: names.get(peer) ?? peer,
      from: before?.from ?? time,
      to: time,
      workedSeconds: (before?.workedSeconds ?? 0) + (event === 'tick' ? 1 : 0),
      finished: event === 'end',
    });
  }
  return [...attempts.values()];
}
