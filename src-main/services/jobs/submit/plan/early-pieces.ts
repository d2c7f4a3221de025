/** Starts the pieces of large files while those are still being scanned. See docs/protocols/files.md. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { hasSameStat } from '../../../../../shared/domain/file-stamp.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { withPieces, type SplitDependencies, type SplitOptions } from './split-files.ts';
import { filesOfItem, type SubmissionPlan } from './submission-plan.ts';

/** Less is cut as a whole in the time that it takes to cut the first pieces singly, unless its disk turns out to be slow. */
const smallInput = { bytes: 128 * 1_024 ** 2, patienceMs: 8_000 };

/** Disposing of it stops the scan. */
export interface SplitPlan extends AsyncDisposable {
  readonly plan: SubmissionPlan;
  /** Set if `plan` is a prediction. Resolves to the scan's plan, or to null if that has other pieces. Throws a FailureError. */
  readonly confirm?: (() => Promise<SubmissionPlan | null>) | undefined;
}

/** Returns the plan that is known first: that of the scan, or a prediction of it. Throws a FailureError. */
export async function withEarlyPieces(
  peer: SplitDependencies,
  whole: SubmissionPlan,
  { mayPredict, ...options }: SplitOptions & { readonly mayPredict: boolean },
): Promise<SplitPlan> {
  const [stop, decided] = [new AbortController(), new AbortController()];
  const scan = withPieces(peer, whole, { ...options, signal: AbortSignal.any([options.signal, stop.signal]) });
  const files = whole.items.flatMap(filesOfItem);
  const isUnchanged = async (mayGrow: boolean): Promise<boolean> => {
    const stats = await peer.store.statReader.stat(files.map(({ absolute }) => absolute));
    return files.every((file, at) => {
      const now = stats[at];
      return !!now && (hasSameStat(file, now) || (mayGrow && now.inode === file.inode && now.bytes > file.bytes));
    });
  };
  const predict = async (signal: AbortSignal): Promise<SubmissionPlan | null> => {
    if (!mayPredict || files.length !== whole.items.length) return null;
    if (whole.inputBytes < smallInput.bytes) await sleep(smallInput.patienceMs, undefined, { signal });
    const plan = await withPieces(peer, whole, { ...options, signal, isPrediction: true });
    // A file that is used whole could be delivered before the job turns out to be wrong.
    return plan.splits?.length === files.length && (await isUnchanged(false)) ? plan : null;
  };
  const predicted = await Promise.race([scan.then(() => null), predict(decided.signal).catch(() => null)]).finally(() =>
    decided.abort(),
  );
  const confirm = async (): Promise<SubmissionPlan | null> => {
    const scanned = await scan;
    // Lines that are added to a log belong to its last piece, which has waited.
    const mayGrow = !options.isInPlace && predicted?.items.every(({ file }) => file?.piece?.type === 'range') === true;
    return isDeepStrictEqual(scanned.splits, predicted?.splits) && (await isUnchanged(mayGrow)) ? scanned : null;
  };
  return {
    plan: predicted ?? (await scan),
    confirm: predicted === null ? undefined : confirm,
    async [Symbol.asyncDispose]() {
      stop.abort();
      await succeeds(scan);
    },
  };
}
