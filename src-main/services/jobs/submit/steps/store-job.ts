import { resolve } from 'node:path';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { JobSources } from '../../../../formats/job-inputs.ts';
import { describeOwnPrograms } from '../../variables/own-programs.ts';
import type { InputReader } from '../store/input-reader.ts';
import type { InputStorage } from '../store/input-storage.ts';
import { storeSubmission } from '../store/store-submission.ts';
import type { PreparedJob } from './prepare-job.ts';
import type { SplitJob } from './split-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/** A job whose manifest is in the store. Its large inputs may have yet to be copied or cut. */
export interface StoredJob extends PreparedJob, Pick<SplitJob, 'open' | 'remarks'>, Disposable {
  readonly manifest: ContentHash;
  readonly reading: Parameters<InputReader['copyAll']>[1];
  /** The inputs that were still being written when they were read. */
  readonly unstableFiles: ReadonlySet<string>;
  /**
   * Whether the job starts before the caller gets its number. If the node dies in between, it cancels the job at its
   * next start.
   */
  readonly isUnannounced: boolean;
}

/**
 * The step after splitting: writes the job's manifest and records to disk, with the inputs that must be copied before
 * it starts. Throws a FailureError.
 */
export async function storeJob(
  peer: SubmitDependencies,
  { original, reusable, signal, hold, readProgress, destination, onJobNumber, onStored }: SubmitRequest,
  { plan, storage, outlook, open, remarks }: SplitJob,
): Promise<StoredJob> {
  using cleanup = new DisposableStack();
  const unstableFiles = new Set<string>();
  const { progress } = cleanup.use(readProgress.follow(original.ticket, plan.inputBytes));
  const reading = {
    signal,
    progress,
    onUnstableFile: (path: string): void => {
      unstableFiles.add(path);
    },
  };

  const copy = copyPolicyOf(storage, original.mayReadInPlace === true);
  const isCut = open.length > 0;
  const startsWhileReading = isCut || storage.taskFiles === 'copy-meanwhile';
  const isUnannounced = startsWhileReading && onJobNumber === undefined && onStored === undefined;
  const manifest = await storeSubmission(peer, plan, reusable, {
    ...reading,
    hold,
    storage,
    surroundings: {
      ...peer.jobVariables.forManifest(plan.spec, reusable.surroundings),
      ownPrograms: await describeOwnPrograms(reusable.surroundings?.ownPrograms),
    },
    patterns: reusable.each.type === 'files' ? reusable.each.globs.map((glob) => resolve(reusable.cwd, glob)) : [],
    destination,
    onUncopied: (hash, sources) => peer.submissions.writeSources(hash, { ...sources, copy, isUnannounced, isCut }),
  });
  if (isCut) cleanup.use(peer.inputReader.duringCut(manifest));
  await peer.hooks.add(manifest, { ...reusable, cwd: resolve(reusable.cwd, plan.job.folder.workdir) });
  const jobCleanup = cleanup.move();
  return {
    plan,
    storage,
    outlook,
    open,
    remarks,
    manifest,
    reading,
    unstableFiles,
    isUnannounced,
    [Symbol.dispose]: () => jobCleanup.dispose(),
  };
}

function copyPolicyOf(storage: InputStorage, mayReadInPlace: boolean): JobSources['copy'] {
  if (storage.taskFiles === 'in-place') return 'never';
  return mayReadInPlace ? 'if-room' : 'always';
}
