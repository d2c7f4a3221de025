import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Attempt, TaskState } from '../../../shared/domain/task.ts';
import { attemptsKeptMax } from '../machine/limits.ts';
import { isOpen, type MutableTask, type Task } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import { avoidedMachinesMax, type AttemptVerdict } from './retry-policy.ts';
import type { TaskRules } from './task-rules.ts';

/** Updates the task's failure counts and the machines to avoid or exclude after an attempt has ended. */
export function applyVerdict(job: MutableJob, task: MutableTask, node: NodeId, verdict: AttemptVerdict): void {
  if (verdict.usesRetry) task.failures += 1;
  if (verdict.isBroken) task.broken += 1;
  if (verdict.excludeMachine === 'refuses') job.rejectedBy.set(node, verdict.reason);
  if (verdict.excludeMachine === 'lacks-program') job.lacking.add(node);
  if (!verdict.avoidMachine) return;
  task.avoided = [...task.avoided.filter((known) => known !== node), node].slice(-avoidedMachinesMax);
}

export function addAttempt(task: MutableTask, attempt: Attempt): void {
  task.attempts.push(attempt);
  task.attemptCount = attempt.number;
  trimAttempts(task);
}

/** Keeps the first attempt, the latest ones, and all that may still report. */
export function trimAttempts({ attempts }: MutableTask): void {
  while (attempts.length > attemptsKeptMax) {
    const oldest = attempts.findIndex((attempt, at) => at > 0 && at < attempts.length - 1 && !isOpen(attempt));
    if (oldest < 0) return;
    attempts.splice(oldest, 1);
  }
}

export function patchAttempt({ attempts }: MutableTask, attempt: Attempt, patch: Partial<Attempt>): Attempt {
  return (attempts[attempts.indexOf(attempt)] = { ...attempt, ...patch });
}

/** Moves an attempt to the end of the list, which is where the attempt that determines the task's state is kept. */
export function makeDeciding({ attempts }: MutableTask, attempt: Attempt): void {
  if (attempts.at(-1) !== attempt) attempts.push(...attempts.splice(attempts.indexOf(attempt), 1));
}

const stages: readonly TaskState[] = ['assigned', 'fetching', 'running', 'uploading'];

/** Returns an attempt's progress as a stage index; -1 if it has ended or is unreachable. */
export const stageOf = ({ state }: Pick<Attempt, 'state'>): number => stages.indexOf(state);

/** Makes the most advanced reachable attempt of an unfinished task the deciding one, and returns the state that follows. */
export function electAttempt(task: MutableTask): TaskState {
  let best: Attempt | undefined;
  for (const attempt of task.attempts) if (stageOf(attempt) >= (best === undefined ? 0 : stageOf(best))) best = attempt;
  if (best === undefined) return 'waiting';
  makeDeciding(task, best);
  task.reason = '';
  return best.state;
}

/** The final state of an attempt whose task was finished by another one. */
export const supersededState = ({ state }: Attempt): TaskState => (state === 'unknown' ? 'lost' : 'cancelled');

/** Records that a finished task is reopened. */
export const nextRound = (
  { round = 0 }: Pick<Task, 'round'>,
  { recordsOrder }: Pick<TaskRules, 'recordsOrder'>,
): Pick<Task, 'round'> => (recordsOrder ? { round: round + 1 } : {});
