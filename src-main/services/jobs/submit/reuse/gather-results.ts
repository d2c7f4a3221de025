/**
 * Implements `--gather`: finds the result files of earlier jobs or workflow steps, which become inputs of the new job.
 */
import { basename, posix } from 'node:path';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { isUnmodifiedResult, type TaskResult } from '../../../files/ledger/runs.ts';
import { sortedNaturally } from '../../../files/paths/natural-order.ts';
import { appendRuleFor } from '../../../files/results/placing/appended-results.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { requireFetched, type UpstreamStep } from '../record/upstream-steps.ts';

/**
 * The results of the gathered steps, under the names that their tasks gave them: step by step, and in natural order within each.
 * Throws `precondition-failed` unless all of them are there.
 */
export async function gatheredFiles(
  peer: ResultLookupDependencies,
  upstream: readonly UpstreamStep[],
): Promise<readonly SelectedFile[]> {
  const steps: (readonly SelectedFile[])[] = [];
  for (const step of upstream) if (step.isGathered) steps.push(await filesOfStep(peer, step));
  const files = [...new Map(steps.flat().map((file) => [file.absolute, file])).values()];
  if (files.length > tasksPerJobMax)
    throw failureError(
      'precondition-failed',
      msg('submit.tooManyToGather', { max: tasksPerJobMax }),
      msg('submit.gatherInParts'),
    );
  // Results with the same name are distinguished by the names that they have in their folder.
  const byName = Map.groupBy(files, ({ path }) => path);
  return files.map((file) =>
    byName.get(file.path)?.length === 1
      ? file
      : { ...file, path: posix.join(posix.dirname(file.path), basename(file.absolute)) },
  );
}

async function filesOfStep(peer: ResultLookupDependencies, step: UpstreamStep): Promise<readonly SelectedFile[]> {
  if (step.job !== undefined) requireSucceeded(peer, step.job);
  const { files, producers, forgotten } = await step.results();
  const id = step.job ?? producers[0]?.run.job ?? '';
  if (forgotten[0] !== undefined) throwResultsForgotten(forgotten[0]);
  for (const { isPending, run } of producers) if (isPending) throwResultsPending(peer, run.job);
  if (files.length === 0)
    throw failureError('precondition-failed', msg('submit.noFilesReturned', { id }), msg('submit.nameOutputs'));
  const byName = Map.groupBy(
    files.map(({ result, file }) => file ?? throwResultGone(result)),
    ({ path }) => path,
  );
  return sortedNaturally(byName.keys()).flatMap((name) => byName.get(name) ?? []);
}

function requireSucceeded(peer: ResultLookupDependencies, id: number): void {
  const job = peer.replica.state().tasks.job(jobId(id));
  if (job === null || job.submitter !== peer.self)
    throw failureError('precondition-failed', msg('submit.resultsElsewhere', { id }), msg('submit.gatherOnSubmitter'));
  if (job.endedAt === null || (peer.delivery.stateOf(job.id)?.pending ?? 0) > 0) throwResultsPending(peer, id);
  if (job.state !== 'succeeded')
    throw failureError(
      'precondition-failed',
      msg('submit.jobNotSucceeded', { id, state: job.state }),
      msg('submit.retryFailed', { id }),
    );
}

function throwResultsPending(peer: ResultLookupDependencies, id: number): never {
  requireFetched(peer, id);
  throw failureError('precondition-failed', msg('submit.resultsPending', { id }), msg('submit.waitForResults', { id }));
}

export function throwResultsForgotten(job: number): never {
  throw failureError('precondition-failed', msg('submit.resultsForgotten', { job }), msg('submit.submitStepsAgain'));
}

export function throwResultGone({ entry, run }: TaskResult): never {
  throw failureError(
    'precondition-failed',
    msg('submit.resultGone', { path: readableName(entry.path), id: run.job }),
    msg('submit.runAgain', { id: run.job }),
  );
}

/** The files for `{results}`: without the logs that the steps have appended to, unless there are no others. */
export async function withoutSharedLogs(
  peer: ResultLookupDependencies,
  upstream: readonly UpstreamStep[],
  files: readonly SelectedFile[],
): Promise<readonly SelectedFile[]> {
  const logs = new Set<string>();
  const hasLogs = files.some(({ path }) => path.endsWith('.log'));
  for (const step of hasLogs ? upstream : []) {
    for (const { result, file } of (await step.results()).files) {
      if (file === null || !file.path.endsWith('.log')) continue;
      const record = await submissionRecordOf(peer, result);
      // Without the job's record, a log that has changed since its delivery is assumed to have been appended to.
      const isAppended = record
        ? appendRuleFor(record.appended, file.path) !== null ||
          record.appendOffsets.of(result.task, result.entry.path) !== undefined
        : !isUnmodifiedResult(result, file);
      if (isAppended) logs.add(file.absolute);
    }
  }
  const others = files.filter(({ absolute }) => !logs.has(absolute));
  return others.length > 0 ? others : files;
}

/** Null once the result's job has left the log. */
export async function submissionRecordOf(
  peer: ResultLookupDependencies,
  { run }: TaskResult,
): ReturnType<ResultLookupDependencies['submissions']['read']> {
  const job = peer.replica.state().tasks.job(jobId(run.job));
  return job && peer.submissions.read(job.manifest);
}
