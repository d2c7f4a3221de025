import type { AttemptOutcome, TaskState } from '../../../shared/domain/task.ts';
import { assertNever } from '../../../shared/assert.ts';

/** Attempts of one task that could not start or deliver before it fails for good. */
export const brokenAttemptsMax = 20;

/**
 * After this many crashes a task is suspected of bringing its machines down. It is then restarted with growing delays; below
 * feature level 33 it fails.
 */
export const lostAttemptsMax = 5;

/** Machines remembered per task as ones it failed on. */
export const avoidedMachinesMax = 16;

/** What follows from the end of an attempt. */
export interface Verdict {
  /** How the attempt itself is shown. */
  readonly attempt: TaskState;
  /** Where its task goes. */
  readonly task: TaskState;
  /** In words, for the task. */
  readonly reason: string;
  readonly usesRetry: boolean;
  readonly isBroken: boolean;
  /** Another machine first, next time. */
  readonly avoidMachine: boolean;
  /** Why the job never goes there again; null where it may. */
  readonly excludeMachine: 'refuses' | 'lacks-program' | null;
}

/** What a task has behind it, this attempt not counted. */
export interface Past {
  readonly failures: number;
  readonly broken: number;
  readonly retries: number;
  /** Whether the swarm has the feature level from which on a program that one machine lacks is looked for on others. */
  readonly looksElsewhere: boolean;
  /** No other machine may run the task. */
  readonly isBound: boolean;
  /** It must not run twice. */
  readonly isOnce: boolean;
}

const nothing = { usesRetry: false, isBroken: false, avoidMachine: false, excludeMachine: null };

export function judge(outcome: AttemptOutcome, past: Past): Verdict {
  const verdict = judgeFree(outcome, past);
  const mayHaveStarted = outcome.type === 'broken' && outcome.unstarted !== true;
  if (past.isOnce && verdict.isBroken && mayHaveStarted)
    return { ...verdict, task: 'failed', reason: mayHaveRun(reasonIn(outcome)) };
  if (!past.isBound || verdict.excludeMachine === null) return verdict;
  return { ...verdict, task: 'failed', reason: reasonIn(outcome) || verdict.reason, excludeMachine: null };
}

const reasonIn = (outcome: AttemptOutcome): string => (outcome.type === 'broken' ? outcome.reason : '');

const mayHaveRun = (why: string): string => `${why}; it may have run, and is to run once: run it again if it has not`;

function judgeFree(outcome: AttemptOutcome, past: Past): Verdict {
  switch (outcome.type) {
    case 'exited':
      return outcome.exitCode === 0
        ? { ...nothing, attempt: 'succeeded', task: 'succeeded', reason: '' }
        : failed('failed', `exit code ${outcome.exitCode}`, past);
    case 'signalled':
      return failed('failed', `ended by signal ${outcome.signal}`, past);
    case 'timed-out':
      return failed('timed-out', 'ran longer than its time limit', past);
    case 'cancelled':
      return { ...nothing, attempt: 'cancelled', task: 'cancelled', reason: 'stopped on the machine that ran it' };
    case 'rejected':
      return {
        ...nothing,
        attempt: 'rejected',
        task: 'waiting',
        reason: `refused by a machine's owner: ${outcome.reason}`,
        excludeMachine: 'refuses',
      };
    case 'returned':
      return { ...nothing, attempt: 'rejected', task: 'waiting', reason: outcome.reason };
    case 'lost':
      return { ...nothing, attempt: 'lost', ...judgeLoss(past.isOnce) };
    case 'broken':
      if (past.looksElsewhere && lacksProgram(outcome))
        return { ...nothing, attempt: 'failed', task: 'waiting', reason: '', excludeMachine: 'lacks-program' };
      return broken(outcome.reason, outcome.retryable, past);
    default:
      return assertNever(outcome);
  }
}

/** It has the exit code of a shell, yet may go elsewhere: the program is one of the machine's own, not one that came with the job. */
const lacksProgram = ({ retryable, exitCode }: Extract<AttemptOutcome, { type: 'broken' }>): boolean =>
  retryable && exitCode !== undefined;

function failed(state: 'failed' | 'timed-out', what: string, { failures, retries }: Past): Verdict {
  const again = failures < retries;
  const used = Math.min(failures, retries);
  const left = retries - used - 1;
  const reason = again
    ? `${what}; waits for another attempt, ${left} of ${retries} retries left after it`
    : retries === 0
      ? what
      : `${what}; all ${retries} retries are used up`;
  return { ...nothing, attempt: state, task: again ? 'waiting' : state, reason, usesRetry: true, avoidMachine: true };
}

function broken(reason: string, retryable: boolean, past: Past): Verdict {
  const count = past.broken + 1;
  const again = retryable && count < brokenAttemptsMax;
  const words = !retryable
    ? reason
    : again
      ? `${reason}; goes elsewhere first`
      : `${reason}; gave up after ${count} attempts that could not start or deliver`;
  return {
    ...nothing,
    attempt: 'failed',
    task: again ? 'waiting' : 'failed',
    reason: words,
    isBroken: true,
    avoidMachine: true,
  };
}

/** Where a task goes whose attempt is known to have ended with its machine. */
export const judgeLoss = (isOnce: boolean): Pick<Verdict, 'task' | 'reason'> =>
  isOnce
    ? { task: 'failed', reason: mayHaveRun('its machine was lost') }
    : { task: 'waiting', reason: 'an attempt was lost with its machine' };

/** The same below feature level 33. `lost` counts such ends, this one included. */
export function judgeLegacyLoss(attempt: number, lost: number, isOnce: boolean): Pick<Verdict, 'task' | 'reason'> {
  if (isOnce) return judgeLoss(isOnce);
  if (lost < lostAttemptsMax) {
    const count = lost <= 1 ? '' : ` (${lost} of at most ${lostAttemptsMax})`;
    return { task: 'waiting', reason: `attempt ${attempt} was lost with its machine${count}; waits for another` };
  }
  return {
    task: 'failed',
    reason: `${lost} attempts were lost with their machines: it may be what brings them down, so it is not run again by itself`,
  };
}
