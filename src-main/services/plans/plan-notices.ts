/** What a plan tells the user that a job submitted by hand would have printed. */
import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { toFailure } from '../../../shared/domain/failure.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import { jobId } from '../../../shared/domain/ids.ts';
import { isSameText, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { gitRulesFor } from '../files/inputs/git-rules.ts';
import { literalFolderHint } from '../files/inputs/input-patterns.ts';
import type { ResultLookupDependencies } from '../jobs/submit/record/recorded-results.ts';
import { findSuperseded } from '../jobs/submit/record/result-index.ts';
import { selectInputs, skippedFilesRemarks } from '../jobs/submit/select/input-files.ts';
import type { WatchPeer } from './folder-feed.ts';

/** Adds the remarks on a run's results. Returns the same run if there is nothing new, as when its job has left the log. */
export function withNotices({ delivery }: ResultLookupDependencies, run: Unrendered<PlanRun>): Unrendered<PlanRun> {
  const notices = (run.job === null ? null : delivery.stateOf(jobId(run.job)))?.remarks ?? [];
  return notices.every((notice, at) => isSameText(notice, run.notices?.[at])) ? run : { ...run, notices };
}

/** Names the files that a watch leaves out. Its jobs cannot, because they get a list of files instead of the pattern. */
export async function skippedByWatch(
  peer: Pick<WatchPeer, 'store' | 'ledger' | 'runTool'>,
  { when }: Unrendered<Plan>,
  submission: CheckedSubmission,
): Promise<readonly Text[]> {
  if (when.type !== 'watch') return [];
  const { listSkipped, cwd, exclude } = submission;
  try {
    const gitignore = await gitRulesFor(peer.runTool, submission);
    const options = { statReader: peer.store.statReader, cwd, exclude, gitignore, allowsNoMatch: true };
    const files = (await selectInputs([when.text], 'each', options)).entries.filter((entry) => entry.type === 'file');
    const superseded = [...(await findSuperseded(peer, files))].map(({ path }) => path);
    return [
      ...(await literalFolderHint(when.text, cwd)),
      ...(superseded.length === 0 ? [] : [msg('submit.earlierResultsSkipped', { names: formatNameList(superseded) })]),
      ...(listSkipped === true ? await skippedFilesRemarks([when.text], files, options) : []),
    ];
  } catch (error) {
    return [msg('submit.skippedUnknown', { reason: toFailure(error).message })];
  }
}
