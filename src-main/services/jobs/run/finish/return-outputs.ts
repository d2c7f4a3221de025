/**
 * Sends the results of a task to the submitter or to a later workflow step, and decides the outcome on the way.
 * `ResultUploader` sends them to the submitter's `ResultDownloader`, which only stores them. They reach the user's folder once the log has
 * the attempt's end; see `files/results/result-delivery.ts`.
 */
import { isDeferred, returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { FailureError, type Failure } from '../../../../../shared/domain/failure.ts';
import { expectsEveryChange } from '../../../../../shared/domain/file-modes.ts';
import { joined, sentences, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { isLongJob } from '../../../../core/tasks/long-jobs.ts';
import { summarizeEntries, totalFileBytes, presentEntries } from '../../../../formats/staged-entries.ts';
import { isOutsideName } from '../../../../formats/view-changes.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { isDiskFailure } from '../../../common/file-failure.ts';
import type { TaskResults } from '../../../files/task-changes/store-results.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken, mayWorkElsewhere, outcomeOf } from '../attempt/attempt-outcomes.ts';
import { Cancellation, outlastingCancellation } from '../attempt/cancellation.ts';
import { collectResults, type EndedCommand } from './collect-results.ts';
import type { FinishContext } from './finish-context.ts';
import { diskFilledUp } from './full-disk.ts';
import { ChangesRefusedError } from './view-changes.ts';

/** How long a failed attempt waits for a submitter that may not want its files. */
const partialUploadTimeoutMs = 60_000;
const reasonsShownMax = 2;

interface EndedProcess extends EndedCommand {
  /** Set if some of the process's output could not be written to the disk. */
  readonly lostOutput: Failure | null;
  readonly wasDiskFull: boolean;
}

/** Returns the attempt's end. A task that has failed or was cancelled still sends the files that it has produced so far. */
export async function returnOutputs(
  work: AttemptWork,
  ended: EndedProcess,
  context: FinishContext,
  stopped: AbortSignal,
): Promise<AttemptEnd> {
  const mustReturnAll = expectsEveryChange(ended.manifest);
  const signal = mustReturnAll ? outlastingCancellation(stopped) : stopped;
  const { keepsChangesOfFailure } = ended.folder.mode;
  if (ended.lostOutput !== null) {
    if (keepsChangesOfFailure) await returnPartialResults(work, ended, context, signal);
    // A result file can be made again elsewhere, but output that has been shown cannot be taken back.
    return { ...broken(ended.lostOutput.message, work.spec.stdoutTo !== undefined), failure: ended.lostOutput };
  }
  const { flaw } = ended.exit;
  if (flaw !== undefined) return ended.wasDiskFull ? diskFilledUp(context) : broken(flaw, false);

  const outcome = outcomeOf(ended.exit, work.spec, stopped);
  const end = { outcome, outputs: null };
  if (outcome.type !== 'exited' || outcome.exitCode !== 0) {
    // A broken attempt that another one will follow returns nothing.
    const isLast = outcome.type !== 'broken' || !outcome.retryable || stopped.reason instanceof Cancellation;
    const isWanted = mustReturnAll || outcome.type !== 'broken' || (keepsChangesOfFailure && !outcome.retryable);
    const refusal = isLast && isWanted ? await returnPartialResults(work, ended, context, signal) : null;
    return refusal !== null && outcome.type === 'exited' ? endRefused(ended, refusal) : end;
  }
  if (!returnsFiles(work.spec) && work.spec.handOn === undefined) return end;

  if (work.spec.outputs.length > 0) context.progressed('uploading');
  const results = await collectResults(work, ended, context, { hasSucceeded: true, signal }).catch(failureOf);
  if (results instanceof ChangesRefusedError) return endRefused(ended, results.failure);
  // Some programs, FFmpeg among them, exit with 0 although they could not write their file.
  if (ended.wasDiskFull && (!('entries' in results) || results.entries.length > 0)) return diskFilledUp(context);
  if (!('entries' in results)) return endWithoutResults(work, ended, context, signal, results);
  if (results.unreturnable.length > 0 && mustReturnAll) {
    await returnPartialResults(work, ended, context, signal, results);
    return broken(unreturnedMessage(results.unreturnable), false);
  }
  return { outcome, outputs: await sendResults(work, ended, context, signal, results) };
}

function failureOf(error: unknown): Failure | ChangesRefusedError {
  if (error instanceof ChangesRefusedError) return error;
  if (error instanceof FailureError && !isDiskFailure(error.failure)) return error.failure;
  throw error;
}

/** The changes of a task belong together, so none is returned. Another machine would get the same answer. */
async function endRefused({ folder }: EndedProcess, { message, hint }: Failure): Promise<AttemptEnd> {
  await folder.markReturned();
  return broken(msg('results.nothingChanged', { reason: sentences(message, hint) }), false);
}

const unreturnedMessage = (reasons: readonly Text[]): Text =>
  msg('run.changesNotReturned', { reason: joined(reasons.slice(0, reasonsShownMax), ' ') });

/** Ends a task whose command has succeeded, but whose results could not be collected. */
async function endWithoutResults(
  work: AttemptWork,
  ended: EndedProcess,
  context: FinishContext,
  signal: AbortSignal,
  failure: Failure,
): Promise<AttemptEnd> {
  const { code, message } = failure;
  // A process that succeeds without producing its outputs would do the same on any machine.
  const isTasksFault = code === 'not-found' || code === 'limit-reached' || code === 'not-authorised';
  if (isTasksFault) await returnPartialResults(work, ended, context, signal);
  return broken(message, !isTasksFault && mayWorkElsewhere(failure));
}

/** Sends the results of a task that has succeeded. */
async function sendResults(
  work: AttemptWork,
  { folder, manifest, exit, hold }: EndedProcess,
  context: FinishContext,
  signal: AbortSignal,
  results: TaskResults,
): Promise<AttemptEnd['outputs']> {
  const { handOn, outputs: patterns } = work.spec;
  await folder.resultsStored();
  context.diskSpace.produced(work, totalFileBytes(results.entries));
  if (handOn !== undefined) {
    const entries = presentEntries(results.entries).filter(({ path }) => !isOutsideName(path));
    const options = { kind: 'intermediate', workMs: 0, priority: 'result', hold, signal } as const;
    const list = await context.taskFiles.put(work, entries, options);
    if (handOn === 'only') {
      await folder.markReturned();
      return { manifest: list, ...summarizeEntries(entries) };
    }
  }

  const { entries } = results;
  const remarks = [...(exit.remarks ?? []), ...results.unreturnable, ...results.remarks];
  // The log does not say which tasks of a long job have results, so its submitter expects a list from each.
  const hasNews = entries.length + remarks.length > 0 || results.isReported === true;
  const isListExpected = patterns.length > 0 || hasNews || isLongJob(work);
  if (isListExpected && patterns.length === 0) context.progressed('uploading');
  const outputs = { entries, remarks, isAwaited: expectsEveryChange(manifest) };
  const summary = isListExpected ? await context.uploader.deliver(work, outputs, hold, signal) : null;
  await folder.markReturned();
  return summary;
}

/** Uploads whatever a task that has not succeeded has left. Ignores errors, and returns the reason if its changes are refused. */
async function returnPartialResults(
  work: AttemptWork,
  ended: EndedProcess,
  context: FinishContext,
  signal: AbortSignal,
  collected?: TaskResults,
): Promise<Failure | null> {
  if (!returnsFiles(work.spec)) return null;
  const { folder, manifest, hold } = ended;
  const isAwaited = expectsEveryChange(manifest);
  try {
    if (work.spec.outputs.length > 0) context.progressed('uploading');
    const { entries, remarks, unreturnable, isReported } =
      collected ?? (await collectResults(work, ended, context, { hasSucceeded: false, signal }));
    await folder.resultsStored();
    if (!isAwaited && isDeferred(work.spec, summarizeEntries(entries))) return null;
    const hasTimeout = !isAwaited && !folder.mode.keepsChangesOfFailure;
    const uploadSignal = hasTimeout ? AbortSignal.any([signal, AbortSignal.timeout(partialUploadTimeoutMs)]) : signal;
    const outputs = { entries, remarks: collected ? remarks : [...unreturnable, ...remarks], isAwaited };
    if (entries.length > 0 || isReported === true) await context.uploader.deliver(work, outputs, hold, uploadSignal);
    await folder.markReturned();
  } catch (error) {
    if (error instanceof ChangesRefusedError) return error.failure;
    context.logger.info('could not return the files of a failed task', { job: work.key.job, reason: String(error) });
  }
  return null;
}
