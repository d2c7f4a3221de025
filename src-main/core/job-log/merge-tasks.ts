import type { WallTime } from '../../../shared/domain/ids.ts';
import { finalTaskStates, type Attempt } from '../../../shared/domain/task.ts';
import { attemptsKeptMax } from '../machine/limits.ts';
import { electAttempt, patchAttempt, stageOf, supersededState, trimAttempts } from '../tasks/attempts.ts';
import { isOpen, liveTaskStates, type MutableTask, type Task } from '../tasks/job.ts';
import { avoidedMachinesMax } from '../tasks/retry.ts';

export interface MergeContext {
  readonly at: WallTime;
  /** Whether this machine submitted the jobs. An outcome that it has recorded is never replaced. */
  readonly isOwner: boolean;
  readonly isResilient: boolean;
}

export const cloneTask = (task: Task): MutableTask => ({
  ...task,
  attempts: [...task.attempts],
  avoided: [...task.avoided],
});

/** Merges two versions of a task. One of them decides whether and how it has ended; the attempts of both are kept. */
export function mergeTasks(here: Task, there: Task, { at, isOwner, isResilient }: MergeContext): Task {
  if (!isResilient) return replacesInLegacyLog(there, here) ? there : here;
  const [winner, loser] = replaces(there, here, isOwner) ? [there, here] : [here, there];
  // Nearly always one side has nothing to add.
  if (loser.attempts.every((attempt) => isSettledAlike(attempt, versionIn(winner, attempt)))) return winner;
  const task = cloneTask(winner);
  task.attemptCount = Math.max(here.attemptCount, there.attemptCount);
  task.attempts = [
    ...loser.attempts.filter((attempt) => versionIn(winner, attempt) === undefined),
    ...winner.attempts.map((attempt) => furthest(attempt, versionIn(loser, attempt))),
  ].map((attempt) => renumbered(attempt, here, task));
  if (isFinal(task)) {
    for (const attempt of task.attempts)
      if (isOpen(attempt) || (attempt.state === 'succeeded' && versionIn(winner, attempt) === undefined))
        patchAttempt(task, attempt, { state: supersededState(attempt), endedAt: attempt.endedAt ?? at });
  } else {
    if (here.round === there.round) addFailures(task, loser);
    task.state = electAttempt(task);
  }
  trimAttempts(task);
  return task;
}

const isFinal = ({ state }: Task): boolean => finalTaskStates.has(state);

const versionIn = ({ attempts }: Task, attempt: Attempt | undefined): Attempt | undefined =>
  attempts.find(({ token, node }) => token === attempt?.token && node === attempt.node);

const isSettledAlike = (attempt: Attempt, twin: Attempt | undefined): boolean =>
  twin !== undefined && !isOpen(twin) && twin.number === attempt.number && twin.silentSince === attempt.silentSince;

function replaces(there: Task, here: Task, isOwner: boolean): boolean {
  const roundsAhead = (there.round ?? 0) - (here.round ?? 0);
  if (roundsAhead > 0) return !isUnseenSuccess(here, there);
  if (isOwner && isFinal(here)) return false;
  if (roundsAhead < 0) return isUnseenSuccess(there, here);
  return weightOf(there, here) > weightOf(here, there);
}

/** Whoever retried a task without knowing of its success did not ask for a second result. */
const isUnseenSuccess = (task: Task, retried: Task): boolean =>
  task.state === 'succeeded' &&
  versionIn(retried, task.attempts.at(-1))?.state !== 'succeeded' &&
  (retried.attempts.length < attemptsKeptMax || retried.attemptCount <= task.attemptCount);

function weightOf(task: Task, other: Task): number {
  if (task.state === 'succeeded') return 4;
  if (task.state === 'cancelled') return 3;
  if (!isFinal(task)) return 1;
  // A failure in one partition does not end an attempt that the other has started.
  return other.attempts.some((attempt) => isOpen(attempt) && versionIn(task, attempt) === undefined) ? 0 : 2;
}

function furthest(attempt: Attempt, twin: Attempt | undefined): Attempt {
  if (twin === undefined) return attempt;
  const further = isOpen(attempt) && (!isOpen(twin) || stageOf(twin) > stageOf(attempt)) ? twin : attempt;
  return {
    ...further,
    startedAt: attempt.startedAt ?? twin.startedAt,
    silentSince: attempt.silentSince ?? twin.silentSince,
  };
}

/** Both sides may have used the same number. This side's numbers stay, because results are stored under them. */
function renumbered(attempt: Attempt, here: Task, merged: MutableTask): Attempt {
  const number =
    versionIn(here, attempt)?.number ?? (attempt.number > here.attemptCount ? attempt.number : ++merged.attemptCount);
  const original = attempt.assignedAs ?? attempt.number;
  return { ...attempt, number, assignedAs: original === number ? undefined : original };
}

function addFailures(task: MutableTask, other: Task): void {
  for (const count of ['failures', 'broken', 'lost'] as const) task[count] = Math.max(task[count], other[count]);
  task.avoided = [...new Set([...task.avoided, ...other.avoided])].slice(-avoidedMachinesMax);
  task.reason ||= other.reason;
}

/** Below feature level 33 a task has at most one open attempt and no rounds, so one version replaces the other entirely. */
function replacesInLegacyLog(there: Task, here: Task): boolean {
  const continues = (earlier: Task, later: Task): boolean => {
    const seen = versionIn(later, earlier.attempts.at(-1));
    return seen !== undefined && (!isFinal(earlier) || seen.state === earlier.attempts.at(-1)?.state);
  };
  const stage = (task: Task): number => (isFinal(task) ? 3 : liveTaskStates.has(task.state) ? 1 : 0);
  const progress = (task: Task): number => stage(task) || (task.attempts.at(-1)?.outcome ? 2 : 0);
  if (there.attempts.at(-1)?.token === here.attempts.at(-1)?.token) return progress(there) > progress(here);
  if (continues(here, there)) return true;
  if (continues(there, here)) return false;
  return stage(there) > stage(here) || (stage(here) === 0 && there.attemptCount > here.attemptCount);
}
