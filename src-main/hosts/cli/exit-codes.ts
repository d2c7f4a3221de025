import type { Failure, FailureCode } from '../../../shared/domain/failure.ts';

/** The exit codes of the command line. They are stable: scripts rely on them. */
export const exitCodes = {
  done: 0,
  error: 1,
  usage: 2,
  notFound: 3,
  notAuthorised: 4,
  unavailable: 5,
  preconditionFailed: 6,
  refused: 7,
  timedOut: 8,
  taskFailed: 10,
  taskCancelled: 11,
  taskLost: 12,
  runBroken: 125,
  runCannotExecute: 126,
  runNotFound: 127,
  interrupted: 130,
  runUnread: 141,
} as const;

const byFailure: Readonly<Partial<Record<FailureCode, number>>> = {
  'bad-input': exitCodes.usage,
  'invitation-malformed': exitCodes.usage,
  'results-pending': exitCodes.preconditionFailed,
  'task-failed': exitCodes.taskFailed,
  'needs-answer': exitCodes.usage,
  'not-found': exitCodes.notFound,
  'not-a-member': exitCodes.notAuthorised,
  'not-authorised': exitCodes.notAuthorised,
  'invitation-expired': exitCodes.notAuthorised,
  'invitation-used': exitCodes.notAuthorised,
  'invitation-wrong-secret': exitCodes.notAuthorised,
  'invitation-foreign': exitCodes.notAuthorised,
  'invitation-denied': exitCodes.notAuthorised,
  'no-quorum': exitCodes.unavailable,
  'no-coordinator': exitCodes.unavailable,
  'peer-unreachable': exitCodes.unavailable,
  'not-running': exitCodes.unavailable,
  'precondition-failed': exitCodes.preconditionFailed,
  'refused-by-owner': exitCodes.refused,
  'timed-out': exitCodes.timedOut,
  cancelled: exitCodes.interrupted,
};

export const exitCodeOf = (failure: Failure): number => byFailure[failure.code] ?? exitCodes.error;

interface CommandFailure extends Failure {
  readonly mayHaveTakenEffect?: boolean;
}

/** Marks a failure that keeps its code, on which scripts rely, although the request may have been carried out. */
export const unsafeToRetry = (failure: Failure): CommandFailure => ({ ...failure, mayHaveTakenEffect: true });

/** Whether the failure is transient, so that retrying the same command is safe and may succeed. */
export function isRetryable(failure: CommandFailure): boolean {
  if (failure.mayHaveTakenEffect === true) return false;
  const code = exitCodeOf(failure);
  return code === exitCodes.unavailable || code === exitCodes.timedOut;
}

export const exitCodesHelp = `Exit codes

    0  done
    1  error
    2  usage: the command line or its input is wrong
    3  not found
    4  not authorised, or not a member
    5  unavailable: no quorum, no coordinator, node not running (may work later)
    6  precondition failed: the token or revision changed
    7  refused by a machine's policy
    8  timed out waiting
   10  the awaited task failed
   11  the awaited task was cancelled
   12  the awaited task was lost
  125  run only: the swarm could not run the command or return all of its output
  126  run and consumers: the program cannot be executed
  127  run and consumers: the program was not found
  130  interrupted
  141  run only: the output pipe was closed, as by “head”; the job was cancelled

Otherwise “skein run” and “skein lock NAME -- CMD” exit with the command’s exit
code. “skein lock” also exits with 5 if the lock was lost, for example because it
could not be renewed in time; the command is stopped first.
“skein submit” exits with 0 once the job is accepted. With --wait, and for
“skein wait”, codes 10 to 12 report the outcome.
`;
