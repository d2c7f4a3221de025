/** What a plan tells the user that a job submitted by hand would have printed. */
import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import { toFailure } from '../../../shared/domain/failure.ts';
import { jobId } from '../../../shared/domain/ids.ts';
import { isSameText, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ResultsPeer } from '../jobs/submit/record/recorded-results.ts';
import { selectInputs, skippedFilesRemarks } from '../jobs/submit/select/input-files.ts';

/** Adds the remarks on a run's results. Returns the same run if there is nothing new, as when its job has left the log. */
export function withNotices({ delivery }: ResultsPeer, run: Unrendered<PlanRun>): Unrendered<PlanRun> {
  const notices = (run.job === null ? null : delivery.stateOf(jobId(run.job)))?.remarks ?? [];
  return notices.every((notice, at) => isSameText(notice, run.notices?.[at])) ? run : { ...run, notices };
}

/** Names the files that a watch leaves out. Its jobs cannot, because they get a list of files instead of the pattern. */
export async function skippedByWatch(
  { store }: Pick<ResultsPeer, 'store'>,
  { when }: Unrendered<Plan>,
  { listSkipped, cwd, exclude, gitignore }: CheckedSubmission,
): Promise<readonly Text[]> {
  if (when.type !== 'watch' || listSkipped !== true) return [];
  const options = { statReader: store.statReader, cwd, exclude, gitignore, mayMiss: true };
  try {
    const { entries } = await selectInputs([when.text], 'each', options);
    return await skippedFilesRemarks(
      [when.text],
      entries.filter((entry) => entry.type === 'file'),
      options,
    );
  } catch (error) {
    return [msg('submit.skippedUnknown', { reason: toFailure(error).message })];
  }
}
