/** A job gets its files as they are when it is submitted, which must not be before the jobs that it follows have changed them. */
import { resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { failureError, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import { parseAfterOption } from '../../../../../shared/domain/job-dependencies.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { findUpstreamSteps } from '../record/upstream-steps.ts';
import { infersInputs } from '../resolve/file-rules.ts';
import { findRepository } from '../select/project-files.ts';

/** Throws `results-pending`. The steps of a workflow are submitted only when they are due, and so need no check. */
export async function requireResultsArrived(
  peer: ResultLookupDependencies,
  submission: CheckedSubmission,
): Promise<void> {
  if (submission.workflow !== undefined || !infersInputs(submission)) return;
  // A job that runs because another has failed needs none of its results.
  const after = submission.after?.filter((text) => unwrapResult(parseAfterOption(text)).end !== 'failed') ?? [];
  if (after.length === 0) return;
  const sources = await sourcesOf(submission);
  for (const step of await findUpstreamSteps(peer, { ...submission, after, gather: [] })) {
    const job = step.job === undefined ? null : peer.replica.state().tasks.job(jobId(step.job));
    if (job?.submitter !== peer.self || !returnsFiles(job.spec)) continue;
    if (job.endedAt !== null && !peer.delivery.isDelivering(job.id)) continue;
    const record = await peer.submissions.read(job.manifest);
    const results = record && (await realFolder(record.folder));
    if (results !== null && !sources.some((source) => overlap(source, results))) continue;
    const values = { job: job.id };
    throw failureError(
      'results-pending',
      msg('submit.upstreamUnfinished', values),
      msg('submit.submitWhenArrived', values),
    );
  }
}

/** The places from which a job can get files. Whether it sends its whole repository may not be decided yet. */
async function sourcesOf({ cwd, inputs, each, list }: CheckedSubmission): Promise<readonly string[]> {
  const patterns = [...inputs, ...(each.type === 'files' ? each.globs : []), ...(list ? [list.path] : [])];
  const places = [await findRepository(resolve(cwd)), ...patterns.map((pattern) => resolve(cwd, pattern))];
  return Promise.all(places.map(realFolder));
}

const overlap = (one: string, other: string): boolean =>
  one === other || pathWithin(one, other) !== null || pathWithin(other, one) !== null;
