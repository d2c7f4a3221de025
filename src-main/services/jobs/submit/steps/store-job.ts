import { resolve } from 'node:path';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { JobSources } from '../../../../formats/job-inputs.ts';
import type { InputReader } from '../store/input-reader.ts';
import { storeSubmission } from '../store/store-submission.ts';
import type { PreparedJob } from './prepare-job.ts';
import type { SplitJob } from './split-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/** A job whose manifest is in the store. Its large inputs may have yet to be copied or cut. */
export interface StoredJob extends PreparedJob, Pick<SplitJob, 'open' | 'remarks'>, Disposable {
  readonly manifest: ContentHash;
  readonly reading: Parameters<InputReader['copyAll']>[1];
  /** The inputs that were still being written when they were read. */
  readonly unfinished: ReadonlySet<string>;
  /** Whether a restart cancels it, because it starts before the caller gets its number. */
  readonly isUnannounced: boolean;
}

export async function storeJob(
  peer: SubmitDependencies,
  { asked, stored, signal, hold, readings, destination, numbered, recorded }: SubmitRequest,
  { plan, storage, outlook, open, remarks }: SplitJob,
): Promise<StoredJob> {
  using untilReturned = new DisposableStack();
  const unfinished = new Set<string>();
  const { progress } = untilReturned.use(readings.follow(asked.ticket, plan.inputBytes));
  const reading = { signal, progress, onUnstableFile: (path: string) => void unfinished.add(path) };
  const isInPlace = storage.own === 'in-place';
  const copy: JobSources['copy'] = isInPlace ? 'never' : asked.mayReadInPlace === true ? 'if-room' : 'always';
  const isCut = open.length > 0;
  const isUnannounced = (isCut || storage.own === 'copy-meanwhile') && numbered === undefined && recorded === undefined;
  const manifest = await storeSubmission(peer, plan, stored, {
    ...reading,
    hold,
    storage,
    patterns: stored.each.type === 'files' ? stored.each.globs.map((glob) => resolve(stored.cwd, glob)) : [],
    destination,
    onUncopied: (hash, sources) => peer.submissions.writeSources(hash, { ...sources, copy, isUnannounced, isCut }),
  });
  if (isCut) untilReturned.use(peer.inputReader.duringCut(manifest));
  await peer.hooks.add(manifest, stored);
  const held = untilReturned.move();
  return {
    plan,
    storage,
    outlook,
    open,
    remarks,
    manifest,
    reading,
    unfinished,
    isUnannounced,
    [Symbol.dispose]: () => held.dispose(),
  };
}
