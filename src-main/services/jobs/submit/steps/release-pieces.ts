/**
 * A large file may still be being cut when its job starts. The job then has one task for each predicted piece, and this
 * hands the real pieces to those tasks. A task that gets no piece is called surplus.
 */
import { assert } from '../../../../../shared/assert.ts';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../../shared/domain/ids.ts';
import { finalTaskStates, type StagedFile } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerCommandMax } from '../../../../core/machine/limits.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import { stagedFile } from '../../../../formats/staged-entries.ts';
import type { ContentStore, StagingOptions } from '../../../../ports/content-store.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { OpenCut } from '../plan/split-files.ts';
import type { StartedJob } from './propose-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/**
 * Publishes each piece of a file as soon as it is complete. The last task waits for the end of the cut, so that nothing
 * is joined before then, and so that it can take the whole file if the cut fails. Throws a FailureError.
 */
export async function releasePieces(
  peer: SubmitDependencies,
  { hold, signal }: SubmitRequest,
  job: StartedJob,
  { cut, file, split }: OpenCut,
): Promise<void> {
  const lastTask = split.count - 1;
  const publish = (task: number, piece: StagedFile | undefined): Promise<void> =>
    peer.inputReader.publish(job.manifest, split.first + task, piece);
  const published = new Map<number, Promise<void>>();
  let lastPiece: StagedFile | undefined;
  cut.onClosed((task, piece) => {
    if (task === lastTask) lastPiece = stagedFile(file, piece);
    else published.set(task, publish(task, stagedFile(file, piece)));
    // Avoids an unhandled rejection. `Promise.all` below throws the failure.
    published.get(task)?.catch(() => undefined);
  });

  const checkJobStarted = (): void => {
    if (hasStarted(peer.replica.state().tasks.job(job.id))) cut.storeLaterPieces();
  };
  checkJobStarted();
  const unsubscribe = peer.replica.onJobEvent(checkJobStarted);
  const { pieces, ...details } = await cut.result.finally(unsubscribe);
  await Promise.all(published.values());

  const isWhole = pieces.length === 0;
  if (isWhole) lastPiece = await storeWhole(peer.store, file, { hold, signal });
  await peer.submissions.recordCut(job.manifest, { ...split, ...details, isWhole, isBeingCut: false });
  const surplus = [...Array(lastTask).keys()].filter((task) => isWhole || !published.has(task));
  await Promise.all(surplus.map((task) => publish(task, undefined)));
  if (isWhole) {
    const discardedTasks = [...published.keys()].map((task) => split.first + task);
    await withdrawPieces(peer, job.id, discardedTasks);
  }
  await publish(lastTask, lastPiece);
}

const hasStarted = (job: Job | null): boolean =>
  job !== null && (['running', 'uploading', ...finalTaskStates] as const).some((state) => job.counts[state] > 0);

/**
 * Stores the whole file for the last task. Its stat is read again, because a change of the file may be why the cut
 * failed.
 */
async function storeWhole(store: ContentStore, file: SelectedFile, options: StagingOptions): Promise<StagedFile> {
  const [stat] = await store.statReader.stat([file.absolute]);
  const current = { ...file, ...stat, type: file.type };
  const [stored] = unwrapResult(await store.stage([current], options));
  assert(stored !== undefined, 'a staged file has a blob');
  return { ...stagedFile(current, stored), isWhole: true };
}

/** Restarts the tasks that work on a discarded piece or have failed on one, which makes them surplus. */
async function withdrawPieces({ replica }: SubmitDependencies, job: JobId, tasks: readonly number[]): Promise<void> {
  const startedTasks = tasks.filter((index) => {
    const task = replica.state().tasks.task(job, index);
    // A task with a `doubt` is waiting, but has already failed once.
    return task?.doubt !== undefined || !['waiting', 'succeeded', 'cancelled'].includes(task?.state ?? '');
  });
  if (replica.state().tasks.job(job)?.endedAt !== null) return;
  const reason = english(msg('split.pieceDiscarded'));
  for (const indices of Map.groupBy(startedTasks, (_, position) =>
    Math.floor(position / tasksPerCommandMax),
  ).values()) {
    unwrapResult(await replica.propose({ type: 'tasks-cancelled', job, indices, by: 'Skein', reason }));
    unwrapResult(await replica.propose({ type: 'tasks-retried', job, indices, by: 'Skein' }));
  }
}
