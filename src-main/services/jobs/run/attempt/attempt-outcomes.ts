import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { makeFailure, type Failure } from '../../../../../shared/domain/failure.ts';
import { type AttemptOutcome, type JobSpec, type TaskItem } from '../../../../../shared/domain/task.ts';
import { english, phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { canAt } from '../../../../core/levels/feature-levels.ts';
import type { ProcessExit } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { missingExecutableHint, namesInstalledExecutable } from './executable-name.ts';
import { sharedMemoryLimitMessage, memoryLimitMessage } from './memory-limit-messages.ts';
import type { AttemptContext, AttemptEnd } from './attempt-context.ts';

export function outcomeOf(exit: ProcessExit, spec: JobSpec, signal: AbortSignal, level: number): AttemptOutcome {
  const { peakBytes = 0 } = exit;
  const peak = peakBytes === 0 || !canAt(level).memoryPeaks ? {} : { peakBytes };
  switch (exit.type) {
    case 'exited':
      return { type: 'exited', exitCode: spec.isSearch === true && exit.exitCode === 1 ? 0 : exit.exitCode, ...peak };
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

export const broken = (
  reason: Text,
  retryable: boolean,
): AttemptEnd & { readonly outcome: { readonly type: 'broken' } } => ({
  outcome: { type: 'broken', reason: english(reason).slice(0, 400), retryable },
  outputs: null,
});

/** The outcome when this machine lacks a required executable. It is retryable, because other machines may have it. */
export const missingRequirement = (reason: Text): AttemptEnd => ({
  outcome: { ...broken(reason, true).outcome, exitCode: 127 },
  outputs: null,
});

/**
 * The outcome for an executable that is missing or may not be executed, with a shell's exit code (127 or 126). Other
 * machines may have it.
 */
export function notStarted(
  { code, message }: Failure,
  { spec }: AttemptWork,
  item: TaskItem,
  context: AttemptContext,
): AttemptEnd {
  const exitCode = code === 'not-found' ? 127 : code === 'not-authorised' || code === 'bad-input' ? 126 : undefined;
  if (exitCode === undefined) return broken(message, true);
  const isElsewhere =
    code !== 'bad-input' && namesInstalledExecutable(spec.argv, item) && canAt(context.level()).missingExecutables;
  const { outcome } = broken(
    phrase`${message}${exitCode === 127 ? missingExecutableHint(spec.argv) : ''}`,
    isElsewhere,
  );
  return { outcome: { ...outcome, exitCode }, outputs: null };
}

/** An unreadable manifest fails on every machine; an absent submitter or a full disk does not. */
export function mayWorkElsewhere(failure: Failure): boolean {
  return failure.code !== 'bad-input' && failure.code !== 'malformed';
}

/** Locally, a program would notice that its output cannot be written. Standard error counts only if a caller receives it. */
export function lostOutputOf({ type, dropped }: ProcessExit, isFollowed: boolean): Failure | null {
  const bytes = dropped.stdout + (isFollowed ? dropped.stderr : 0);
  return type !== 'exited' || bytes === 0
    ? null
    : makeFailure('disk-full', msg('run.outputLost', { size: byteAmount(bytes) }));
}
