/** Finds the intervals in which a machine had a free slot while a task that it could run was waiting. */
import { taskNames, type Attempt } from './attempts.ts';
import {
  alwaysOn,
  contains,
  isOnline,
  machineNames,
  sleepAt,
  slotsPerMachine,
  type Fault,
  type Interval,
  type Schedule,
  type ScheduledJob,
} from './schedule.ts';

const stepSeconds = 0.25;
/** A submitter that was online this long has had time to copy a job's few megabytes to the always-on machine. */
const copySeconds = 10;
/** A running attempt logs every second. */
const logGapSeconds = 1.5;

export interface IdleInterval extends Interval {
  readonly machine: string;
  /** The waiting tasks and the reachable machines at the end of the interval. */
  readonly tasks: readonly string[];
  readonly reachable: readonly string[];
}

/**
 * A task waits from its submission until an attempt finishes, except while an attempt is alive. An attempt on a sleeping
 * machine is alive, since a scheduler may wait for it; with `suspendedWaits` its task counts as waiting instead.
 */
export function idleIntervals(
  { faults, jobs }: Schedule,
  attempts: readonly Attempt[],
  endedAt: number,
  { suspendedWaits = false } = {},
): IdleInterval[] {
  const lifetimes = attempts.map((attempt) => ({ ...attempt, to: endOf(attempt, faults) }));
  const tasks = jobs.flatMap((job) => {
    const copiedAt = copyTime(job, faults);
    return taskNames(job).map((name) => {
      const ends = attempts.filter(({ task, finished }) => task === name && finished).map(({ to }) => to);
      return { name, job, copiedAt, from: job.at, to: Math.min(...ends) };
    });
  });
  const closed: IdleInterval[] = [];
  const open = new Map<string, IdleInterval>();
  for (let time = 0; time < endedAt; time += stepSeconds) {
    const isAwake = (machine: string): boolean => sleepAt(faults, machine, time) === undefined;
    const online = machineNames.filter((machine) => isOnline(faults, machine, time));
    const alive = lifetimes.filter((one) => contains(one, time) && (!suspendedWaits || isAwake(one.machine)));
    const waiting = tasks.filter((task) => contains(task, time) && !alive.some((one) => one.task === task.name));
    for (const machine of machineNames) {
      const reachable = online.includes(machine) ? online : [machine];
      const hasFreeSlot = isAwake(machine) && alive.filter((one) => one.machine === machine).length < slotsPerMachine;
      const runnable = waiting.filter(({ job, copiedAt }) => canRun(job, reachable, time >= copiedAt));
      const current = open.get(machine);
      if (hasFreeSlot && runnable.length > 0) {
        const from = current?.from ?? time;
        open.set(machine, {
          machine,
          from,
          to: time + stepSeconds,
          tasks: runnable.map(({ name }) => name),
          reachable,
        });
      } else if (current !== undefined) {
        closed.push(current);
        open.delete(machine);
      }
    }
  }
  return [...closed, ...open.values()];
}

/** The job and its inputs must be reachable. */
function canRun({ submitter }: ScheduledJob, reachable: readonly string[], isCopied: boolean): boolean {
  return reachable.includes(submitter) || (isCopied && reachable.includes(alwaysOn));
}

function copyTime({ at, submitter }: ScheduledJob, faults: readonly Fault[]): number {
  let onlineSince = at;
  for (let time = at; time < onlineSince + copySeconds; time += stepSeconds)
    if (!isOnline(faults, submitter, time)) onlineSince = time + stepSeconds;
  return onlineSince + copySeconds;
}

/** An attempt that is killed as its machine wakes logged last before the sleep, but was alive throughout. */
function endOf({ finished, machine, to }: Attempt, faults: readonly Fault[]): number {
  return finished ? to : (sleepAt(faults, machine, to + logGapSeconds)?.to ?? to);
}
