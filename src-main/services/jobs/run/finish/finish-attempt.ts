/** The last phase of an attempt: turns the exit of its process, or an error in any phase, into its outcome. */
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { formatPackageNames } from '../../../../../shared/domain/environment.ts';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { reasonCharsMax } from '../../../../core/machine/limits.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { InstallError } from '../../../environments/environments.ts';
import { UnreadableInputError } from '../../../files/inputs/source-files.ts';
import { isInLeftoverSample, recordLeftoverFiles } from '../../../files/task-folders/leftover-files.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken, lostOutputOf, mayWorkElsewhere, missingRequirement } from '../attempt/attempt-outcomes.ts';
import type { VerifiedExit } from '../execute/verified-run.ts';
import type { TaskFolder } from '../prepare/folder/task-folder.ts';
import type { PreparedTask } from '../prepare/prepare-task.ts';
import { SetupError } from '../prepare/run-setup.ts';
import { GpusFilledError } from '../resources/gpu-allocator.ts';
import { NoDiskSpaceError } from '../resources/task-disk-space.ts';
import type { FinishContext } from './finish-context.ts';
import { diskFilledUp, ranOutOfSpace } from './full-disk.ts';
import { returnOutputs } from './return-outputs.ts';

interface EndedTask extends PreparedTask {
  readonly exit: VerifiedExit | AttemptEnd;
  readonly hold: BlobPin;
  /** When the command started, by the wall clock. */
  readonly startedAt: number;
  readonly startedAtMonotonic: number;
}

/** Decides the outcome of a task whose command has ended, and uploads its files. */
export async function finishAttempt(
  work: AttemptWork,
  task: EndedTask,
  context: FinishContext,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  const { manifest, folder, exit, startedAtMonotonic } = task;
  if ('outcome' in exit) {
    if (await context.disk.wasFullSince(startedAtMonotonic)) await context.disk.reportNoSpace();
    return exit;
  }

  const wasDiskFull = !folder.mode.keepsChangesOfFailure && (await ranOutOfSpace(exit, startedAtMonotonic, context));

  const hasSucceeded = exit.type === 'exited' && exit.exitCode === 0;

  // If a job returns no files, its first tasks record the files that they wrote, so that the user can be told.
  const discardsFiles = !returnsFiles(work.spec) && work.spec.handOn === undefined && !folder.mode.runsInWorkspace;
  const recordsLeftovers = hasSucceeded && discardsFiles && isInLeftoverSample(work.key.index, context.succeeded());
  const hasLeftovers = recordsLeftovers && (await noteDiscardedFiles(folder, context));

  const lostOutput = lostOutputOf(exit, manifest.isFollowed === true);
  const hasFailed = exit.type === 'signalled' || (exit.type === 'exited' && exit.exitCode !== 0) || lostOutput !== null;
  // A followed task does not run again, because the user has already seen its output.
  if (wasDiskFull && hasFailed && manifest.isFollowed !== true) return diskFilledUp(context);
  const outside = await context.outsideResults.check(work, { ...task, exit }, signal);
  const remarks = [...(exit.remarks ?? []), ...(outside.remarks ?? [])];
  const ended = { ...task, exit: { ...exit, ...outside, remarks }, lostOutput, wasDiskFull };
  const end = await returnOutputs(work, ended, context, signal);
  if (end.outcome.type === 'exited' && end.outcome.exitCode !== 0)
    await context.uploader.remarkOnFailure(work, exit.failureRemarks ?? []);
  // Other jobs get these with their results.
  else if (hasSucceeded && !returnsFiles(work.spec)) await context.uploader.remarkOnFailure(work, exit.remarks ?? []);
  const hasPrintedNothing = exit.isSilent === true && exit.dropped.stdout + exit.dropped.stderr === 0;
  return { ...end, isQuiet: hasPrintedNothing && !hasLeftovers && work.spec.setup === undefined };
}

/** Returns whether the task has written or deleted any files. An error only costs the user a hint. */
async function noteDiscardedFiles(folder: TaskFolder, context: FinishContext): Promise<boolean> {
  try {
    const changes = await folder.diff({ patterns: [], ifUnmatched: 'ignore', followsLinksOutside: false });
    return await recordLeftoverFiles(context.folder, changes);
  } catch (error) {
    context.logger.debug('could not record the files that a task created', { reason: String(error) });
    return false;
  }
}

/** The outcome of an attempt in which any phase has thrown. Rethrows an unexpected error. */
export async function endAfterError(
  work: AttemptWork,
  error: unknown,
  startedAtMonotonic: number,
  context: FinishContext,
): Promise<AttemptEnd> {
  if (error instanceof UnreadableInputError) return unreadableInput(work, error);
  if (error instanceof GpusFilledError) return { outcome: { type: 'returned', reason: error.message }, outputs: null };
  if (error instanceof NoDiskSpaceError) {
    await context.disk.reportNoSpace();
    return broken(error.failure.message, true);
  }
  if (
    (error instanceof InstallError || error instanceof SetupError) &&
    (await context.disk.wasFullSince(startedAtMonotonic))
  )
    return diskFilledUp(context);
  if (error instanceof InstallError) {
    const names = formatPackageNames(work.spec.environment?.packages ?? []);
    return missingRequirement(msg('packages.installFailed', { names, reason: error.failure.message }));
  }
  if (error instanceof SetupError) {
    await context.uploader.remarkOnFailure(work, error.failureRemarks);
    return error.end;
  }
  if (error instanceof FailureError)
    return { ...broken(error.failure.message, mayWorkElsewhere(error.failure)), failure: error.failure };
  throw error;
}

/** The submitter could not read an input. The task is queued again if that is temporary, and fails otherwise. */
function unreadableInput({ key }: AttemptWork, { isTemporary, failure }: UnreadableInputError): AttemptEnd {
  if (!isTemporary) return broken(msg('run.inputUnreadable', { reason: failure.message, job: key.job }), false);
  return { outcome: { type: 'returned', reason: english(failure.message).slice(0, reasonCharsMax) }, outputs: null };
}

/**
 * Ends a task for which no piece of its file was left, as a success. It still sends an empty list of results, because
 * the submitter joins the pieces only once it has a list from each task.
 */
export async function endSurplusTask(
  work: AttemptWork,
  hold: BlobPin,
  context: FinishContext,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  context.progressed('uploading');
  const outputs = await context.uploader.deliver(work, { entries: [], remarks: [] }, hold, signal);
  return { outcome: { type: 'exited', exitCode: 0 }, outputs, isQuiet: true };
}
