import { blobsOfEnvironment } from '../../../../shared/domain/environment.ts';
import type { JobManifest } from '../../../../shared/domain/task.ts';
import type { Claim } from '../../files/copies/copy-store.ts';
import { copiedFilesOf, filesOf, totalFileBytes } from '../../../formats/staged-entries.ts';

/** Inputs are copied in task order, this many bytes at a time, so that a partial copy is usable. */
export const batchBytes = 16 * 1_024 ** 2;

/** The inputs of consecutive tasks, which are copied and released together. The batch without tasks has the shared ones. */
export interface InputBatch {
  readonly tasks: number[];
  /** A file that several tasks use counts for the last of them. */
  bytes: number;
  /** How many of the first tasks are known to have finished. */
  finished: number;
  /** `skipped` are the tasks that had finished when the batch was copied. */
  copied?: { readonly claim: Claim; readonly skipped: readonly number[] } | undefined;
}

/** Divides a job's inputs into the batches that `InputCopies` fetches: first the shared inputs, then those of the tasks. */
export function planInputBatches({ shared, items, environment, view }: JobManifest): InputBatch[] {
  const repeats = new Map<string, number>();
  const filesByTask = items.map(({ inputs, unread = [], named }) => [
    ...filesOf(inputs).map(({ hash, at, bytes }) => ({ id: `${hash} ${at}`, bytes })),
    ...unread.map(({ path, bytes }) => {
      // A path that recurs with the same parameters is the next piece of a split file.
      const use = JSON.stringify([path, named]);
      repeats.set(use, (repeats.get(use) ?? 0) + 1);
      return { id: `${repeats.get(use)} ${path}`, bytes };
    }),
  ]);

  const lastUses = new Map(filesByTask.flatMap((files, task) => files.map(({ id }) => [id, task] as const)));
  const otherBlobs = [...blobsOfEnvironment(environment), ...copiedFilesOf({ view })];
  const otherBytes = otherBlobs.reduce((sum, { bytes }) => sum + bytes, 0);

  let batch: InputBatch = { tasks: [], bytes: totalFileBytes(shared) + otherBytes, finished: 0 };
  const batches = [batch];
  let freeBytes = 0;
  for (const [task, files] of filesByTask.entries()) {
    if (files.length === 0) continue;
    if (freeBytes <= 0) {
      batch = { tasks: [], bytes: 0, finished: 0 };
      batches.push(batch);
      freeBytes = batchBytes;
    }
    batch.tasks.push(task);
    for (const file of files) {
      freeBytes -= file.bytes;
      if (lastUses.get(file.id) === task) batch.bytes += file.bytes;
    }
  }
  return batches;
}
