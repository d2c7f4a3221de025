import { basename, posix } from 'node:path';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { jobId } from '../../../../shared/domain/ids.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { SelectedFile } from '../../files/inputs/folder-walk.ts';
import { sortedNaturally } from '../../files/inputs/natural-order.ts';
import type { RecordedResult, ResultsPeer } from './recorded-results.ts';
import { requireFetched, type UpstreamStep } from './upstream-steps.ts';

/**
 * The results of the gathered steps, under the names that their tasks gave them: step by step, and in natural order within each.
 * Throws `precondition-failed` unless all of them are there.
 */
export async function gatheredFiles(
  peer: ResultsPeer,
  upstream: readonly UpstreamStep[],
): Promise<readonly SelectedFile[]> {
  const steps: (readonly SelectedFile[])[] = [];
  for (const step of upstream) if (step.isGathered) steps.push(await filesOf(peer, step));
  const files = [...new Map(steps.flat().map((file) => [file.absolute, file])).values()];
  if (files.length > tasksPerJobMax)
    refuse(`There are more than ${tasksPerJobMax} results to gather.`, 'Gather each part in a step of its own.');
  // Results with the same name are distinguished by the names that they have in their folder.
  const byName = Map.groupBy(files, ({ path }) => path);
  return files.map((file) =>
    byName.get(file.path)?.length === 1
      ? file
      : { ...file, path: posix.join(posix.dirname(file.path), basename(file.absolute)) },
  );
}

async function filesOf(peer: ResultsPeer, step: UpstreamStep): Promise<readonly SelectedFile[]> {
  if (step.job !== undefined) requireSucceeded(peer, step.job);
  const { files, jobs, pending, forgotten } = await step.results();
  const id = step.job ?? jobs[0]?.job.id ?? '';
  if (forgotten[0] !== undefined)
    refuse(`The results of job ${forgotten[0]} are no longer on record.`, 'Submit the steps again.');
  if (pending[0] !== undefined) refusePending(peer, pending[0].job.id);
  if (files.length === 0) refuse(`Job ${id} returned no files.`, 'Name its result files with --output.');
  const byName = Map.groupBy(
    files.map(({ result, file }) => file ?? refuseGone(result)),
    ({ path }) => path,
  );
  return sortedNaturally(byName.keys()).flatMap((name) => byName.get(name) ?? []);
}

function requireSucceeded(peer: ResultsPeer, id: number): void {
  const job = peer.replica.state().tasks.job(jobId(id));
  if (job === null || job.submitter !== peer.self)
    refuse(`The results of job ${id} are not on this machine.`, 'Gather them on the machine that submitted the job.');
  if (job.endedAt === null || (peer.delivery.stateOf(job.id)?.pending ?? 0) > 0) refusePending(peer, id);
  if (job.state !== 'succeeded')
    refuse(`Job ${id} has not succeeded: ${job.state}.`, `Run what failed again: skein retry ${id}`);
}

function refusePending(peer: ResultsPeer, id: number): never {
  requireFetched(peer, id);
  refuse(`The results of job ${id} have not arrived yet.`, `Wait for them: skein wait ${id}`);
}

export function refuseGone({ name, job }: RecordedResult): never {
  refuse(`${readableName(name)} of job ${job.id} is gone.`, `Run it again: skein again ${job.id}`);
}

function refuse(message: string, hint: string): never {
  throw new FailureError(fail('precondition-failed', message, hint).failure);
}
