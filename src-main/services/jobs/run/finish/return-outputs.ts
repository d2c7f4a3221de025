/**
 * Collects the files that a task's process has produced, and delivers them to the submitter or to a later workflow
 * step.
 */
import { isDeferred, returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { FailureError, ok, type Failure } from '../../../../../shared/domain/failure.ts';
import type { StagedEntry, TaskItem, JobManifest } from '../../../../../shared/domain/task.ts';
import { isLongJob } from '../../../../core/tasks/long-jobs.ts';
import { summarizeEntries, totalFileBytes, presentEntries } from '../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { isDiskFailure } from '../../../common/file-failure.ts';
import { elementsOf, expandPattern } from '../../../common/placeholders.ts';
import { storeCreatedFiles, storeOutputs } from '../../../files/task-folders/attempt-folder.ts';
import { withWrittenAbove } from '../../../files/task-folders/written-above.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken, mayWorkElsewhere, outcomeOf } from '../attempt/attempt-outcomes.ts';
import type { VerifiedExit } from '../execute/verified-run.ts';
import type { TaskWorkspace } from '../prepare/task-workspace.ts';
import type { FinishContext } from './finish-context.ts';
import { diskFilledUp } from './full-disk.ts';

/** How long a failed attempt waits for the submitter to take its partial outputs. */
const partialUploadTimeoutMs = 60_000;

interface EndedProcess {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  readonly inputs: readonly StagedEntry[];
  readonly exit: VerifiedExit;
  /** Set if some of the process's output could not be written to the disk. */
  readonly lostOutput: Failure | null;
  readonly wasDiskFull: boolean;
  readonly hold: BlobPin;
  readonly startedAt: number;
  readonly workspace: TaskWorkspace | undefined;
}

/** Returns the attempt's end. A task that has failed still delivers the files that it has produced so far. */
export async function returnOutputs(
  work: AttemptWork,
  ended: EndedProcess,
  context: FinishContext,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  if (ended.lostOutput !== null) {
    if (work.spec.workdir !== undefined) await returnPartialOutputs(work, ended, context, signal);
    // A result file can be made again elsewhere, but output that has been shown cannot be taken back.
    return { ...broken(ended.lostOutput.message, work.spec.stdoutTo !== undefined), failure: ended.lostOutput };
  }
  const { flaw, remarks: verifierRemarks = [] } = ended.exit;
  if (flaw !== undefined) return ended.wasDiskFull ? diskFilledUp(context) : broken(flaw, false);

  const outcome = outcomeOf(ended.exit, work.spec, signal);
  const hasSucceeded = outcome.type === 'exited' && outcome.exitCode === 0;
  const { handOn } = work.spec;
  if (outcome.type === 'broken') {
    // A broken attempt returns nothing, except for the edits in a project if no other attempt will follow.
    const isFinalAttemptInProject = work.spec.workdir !== undefined && !outcome.retryable;
    if (!isFinalAttemptInProject) return { outcome, outputs: null };
  }
  const feedsLaterStep = handOn !== undefined && hasSucceeded;
  if (!returnsFiles(work.spec) && !feedsLaterStep) return { outcome, outputs: null };

  const hasOutputPatterns = work.spec.outputs.length > 0;
  if (hasOutputPatterns) context.progressed('uploading');
  if (!hasSucceeded) {
    await returnPartialOutputs(work, ended, context, signal);
    return { outcome, outputs: null };
  }

  const outputs = await collectOutputs(work, ended, context, { hasSucceeded: true });
  // Some programs, FFmpeg among them, exit with 0 although they could not write their file.
  if (ended.wasDiskFull && (!outputs.ok || outputs.value.entries.length > 0)) return diskFilledUp(context);
  if (!outputs.ok) {
    const { code, message } = outputs.failure;
    if (isDiskFailure(outputs.failure)) throw new FailureError(outputs.failure);
    // A process that succeeds without producing its outputs would do the same on any machine.
    const isTasksFault = code === 'not-found' || code === 'limit-reached' || code === 'not-authorised';
    if (isTasksFault && handOn !== 'only') await returnPartialOutputs(work, ended, context, signal);
    return broken(message, !isTasksFault && mayWorkElsewhere(outputs.failure));
  }

  context.diskSpace.produced(work, totalFileBytes(outputs.value.entries));
  if (handOn !== undefined) {
    const entries = presentEntries(outputs.value.entries);
    const list = await context.taskFiles.put(work, entries, {
      kind: 'intermediate',
      workMs: 0,
      priority: 'result',
      hold: ended.hold,
      signal,
    });
    if (handOn === 'only') return { outcome, outputs: { manifest: list, ...summarizeEntries(entries) } };
  }
  if (!hasOutputPatterns) {
    // The log does not say which tasks of a long job have results, so its submitter expects a list from each.
    const { entries, remarks } = outputs.value;
    if (entries.length + remarks.length === 0 && !isLongJob(work)) {
      await ended.workspace?.markReturned();
      return { outcome, outputs: null };
    }
    context.progressed('uploading');
  }

  const withRemarks = { ...outputs.value, remarks: [...verifierRemarks, ...outputs.value.remarks] };
  const summary = await context.uploader.deliver(work, withRemarks, ended.hold, signal);
  await ended.workspace?.markReturned();
  return { outcome, outputs: summary };
}

/**
 * Uploads whatever outputs a failed process left, best effort and with a timeout. Errors here do not change the
 * outcome.
 */
async function returnPartialOutputs(
  work: AttemptWork,
  ended: EndedProcess,
  context: FinishContext,
  signal: AbortSignal,
): Promise<void> {
  try {
    const outputs = await collectOutputs(work, ended, context, { hasSucceeded: false });
    // Edits in a project get no timeout, because they may be hours of someone's work.
    const uploadSignal =
      work.spec.workdir !== undefined ? signal : AbortSignal.any([signal, AbortSignal.timeout(partialUploadTimeoutMs)]);
    if (!outputs.ok || isDeferred(work.spec, summarizeEntries(outputs.value.entries))) return;
    if (outputs.value.entries.length > 0) await context.uploader.deliver(work, outputs.value, ended.hold, uploadSignal);
    await ended.workspace?.markReturned();
  } catch (error) {
    context.logger.info('could not return the files of a failed task', { job: work.key.job, reason: String(error) });
  }
}

/**
 * Stores the task's results, and notes any files that it wrote outside its folder.
 */
async function collectOutputs(
  work: AttemptWork,
  ended: EndedProcess,
  context: FinishContext,
  { hasSucceeded }: { readonly hasSucceeded: boolean },
): ReturnType<typeof storeOutputs> {
  const outputs = await storeResults(work, ended, context, hasSucceeded);
  if (!outputs.ok) return outputs;
  const { workspace, startedAt } = ended;
  const location = { folder: workspace?.folder ?? context.folder.work, isProject: workspace?.runsInPlace === true };
  const stored = await withWrittenAbove(outputs.value, {
    ...location,
    startedAt,
    statReader: context.store.statReader,
  });
  if (work.taskCount > 1) await workspace?.releaseEarly();
  return ok(stored);
}

/** Stores the changes in a project, all files that the task has created, or those that match its output patterns. */
function storeResults(
  { spec }: AttemptWork,
  { manifest, item, inputs, exit, hold, startedAt, workspace }: EndedProcess,
  { folder, store, isConfined }: FinishContext,
  hasSucceeded: boolean,
): ReturnType<typeof storeOutputs> {
  if (exit.hasNoResult === true) return Promise.resolve(ok({ entries: [], remarks: [] }));
  const reports = { apply: manifest.returnsEdits === true, unreported: workspace?.editedInputs ?? [] };
  // The files of a failed task go to a folder of their own, so what it deleted does not matter.
  const options = { store, hold, inputs, startedAt, ...(hasSucceeded && { reports }) };
  const patterns = elementsOf(item).flatMap((element) =>
    spec.outputs.map((pattern) => expandPattern(pattern, element)),
  );
  if (workspace !== undefined && spec.workdir !== undefined)
    return workspace.storeChanges(patterns, hold, { isList: manifest.isProjectList === true, hasSucceeded });
  if (spec.createdFiles === true) return storeCreatedFiles(folder, options);
  return storeOutputs(folder, patterns, { ...options, needsEveryPattern: hasSucceeded, isConfined });
}
