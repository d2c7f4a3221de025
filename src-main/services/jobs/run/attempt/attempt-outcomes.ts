/** Builds the outcome that is reported to the log, from a process's exit or from the reason why it could not run. */
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { makeFailure, type Failure } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { type AttemptOutcome, type JobSpec, type TaskItem } from '../../../../../shared/domain/task.ts';
import { codeOf } from '../../../../../shared/language/message-codes.ts';
import { english, phrase, sentences, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ProcessExit } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { missingExecutableHint, namesInstalledExecutable } from './executable-name.ts';
import { sharedMemoryLimitMessage, memoryLimitMessage } from './memory-limit-messages.ts';
import type { AttemptEnd } from './attempt-context.ts';

/** The exit codes with which a shell reports a command that it could not start. */
export const notExecutableExitCode = 126;
export const notFoundExitCode = 127;

const brokenReasonCharsMax = 400;
const shownPathCharsMax = 120;

export function outcomeOf(exit: ProcessExit, spec: JobSpec, signal: AbortSignal): AttemptOutcome {
  const { peakBytes = 0 } = exit;
  const peak = peakBytes === 0 ? {} : { peakBytes };
  switch (exit.type) {
    case 'exited': {
      if (exit.killedWriter === true && exit.exitCode === 0) return broken(msg('run.writerKilled'), false).outcome;
      const exitCode = spec.isSearch === true && exit.exitCode === 1 ? 0 : exit.exitCode;
      if (exit.leftInHome !== undefined && exitCode === 0) return leftInHomeOutcome(exit.leftInHome);
      if (exit.lostResult !== undefined && exitCode === 0) {
        const path = readableName(exit.lostResult).slice(0, shownPathCharsMax);
        const isOnWorker = exit.homeUse?.isConfined === false;
        return broken(isOnWorker ? msg('run.leftOnWorker', { path }) : msg('run.leftInTemporary', { path }), false)
          .outcome;
      }
      return { type: 'exited', exitCode, ...peak };
    }
    case 'signalled':
      return { type: 'signalled', signal: exit.signal, ...peak };
    case 'over-memory':
      return exit.isShared
        ? broken(sharedMemoryLimitMessage(exit.tookBytes), true).outcome
        : broken(memoryLimitMessage(exit.tookBytes, spec.memoryBytes), false).outcome;
    case 'timed-out':
      return { type: 'timed-out' };
    case 'killed':
      return {
        type: 'broken',
        reason: english(msg('run.attemptStopped', { reason: exit.reason ?? String(signal.reason) })),
        retryable: true,
      };
  }
}

/** The outcome of a process that has succeeded, but has written files to `~` that will never reach its user. */
export function leftInHomeOutcome(paths: readonly string[]): ReturnType<typeof broken>['outcome'] {
  // The remedy must fit in the reason.
  const path = `~/${readableName(paths[0] ?? '').slice(0, shownPathCharsMax)}`;
  return broken(msg('run.leftInHome', { path }), false).outcome;
}

/** Ends an attempt for a reason other than its command's own exit. If it is `retryable`, another attempt may succeed. */
export const broken = (
  reason: Text,
  retryable: boolean,
): AttemptEnd & { readonly outcome: { readonly type: 'broken' } } => ({
  outcome: { type: 'broken', reason: english(reason).slice(0, brokenReasonCharsMax), retryable },
  outputs: null,
});

/** Ends an attempt because of this machine's settings. The job's other tasks then stay away too. */
export const rejected = (reason: Text): AttemptEnd => ({
  outcome: { type: 'rejected', reason: english(reason) },
  outputs: null,
});

/** Ends a task whose view has failed. Another attempt helps only if the cause lay on this machine. */
export function viewFailed(failure: Failure): AttemptEnd {
  const { code, message, hint } = failure;
  if (codeOf(message) === 'fuse.asleep') return { outcome: { type: 'lost' }, outputs: null };
  const isOwnFault = ['peer-unreachable', 'cancelled', 'internal', 'disk-full', 'disk-failed'].includes(code);
  const end = broken(hint === undefined ? message : sentences(message, hint), isOwnFault);
  return code === 'disk-full' ? { ...end, failure } : end;
}

/** The outcome when this machine lacks a required executable. It is retryable, because other machines may have it. */
export const missingRequirement = (reason: Text): AttemptEnd => ({
  outcome: { ...broken(reason, true).outcome, exitCode: notFoundExitCode },
  outputs: null,
});

/**
 * The outcome for an executable that is missing or may not be executed, with a shell's exit code (127 or 126). Other
 * machines may have it.
 */
export function notStarted({ code, message }: Failure, { spec }: AttemptWork, item: TaskItem): AttemptEnd {
  if (code === 'refused-by-owner') return rejected(message);
  const exitCode = exitCodeForStartFailure(code);
  if (exitCode === undefined) return broken(message, true);
  const mayExistElsewhere = code !== 'bad-input' && namesInstalledExecutable(spec.argv, item);
  const { outcome } = broken(
    phrase`${message}${exitCode === notFoundExitCode ? missingExecutableHint(spec.argv) : ''}`,
    mayExistElsewhere,
  );
  return { outcome: { ...outcome, exitCode }, outputs: null };
}

function exitCodeForStartFailure(code: Failure['code']): number | undefined {
  if (code === 'not-found') return notFoundExitCode;
  if (code === 'not-authorised' || code === 'bad-input') return notExecutableExitCode;
  return undefined;
}

/** An unreadable manifest fails on every machine; an absent submitter or a full disk does not. */
export function mayWorkElsewhere(failure: Failure): boolean {
  return failure.code !== 'bad-input' && failure.code !== 'malformed';
}

/**
 * The failure of a process that exited although some of its output could not be written; otherwise null. Run locally,
 * it would have got a write error. Standard error counts only if a client follows the task's output.
 */
export function lostOutputOf({ type, dropped }: ProcessExit, isFollowed: boolean): Failure | null {
  const bytes = dropped.stdout + (isFollowed ? dropped.stderr : 0);
  return type !== 'exited' || bytes === 0
    ? null
    : makeFailure('disk-full', msg('run.outputLost', { size: byteAmount(bytes) }));
}
