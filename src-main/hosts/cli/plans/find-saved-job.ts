import type { SavedJob } from '../../../../shared/contract/job-files.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { findClosestWord } from '../../../../shared/domain/did-you-mean.ts';
import type { CliContext } from '../cli-context.ts';

/** Returns the saved job with this name. Throws `not-found`, suggesting the closest name. */
export async function findSavedJob(context: CliContext, name: string): Promise<SavedJob> {
  const { client } = await context.node();
  const { jobs } = await client.jobFiles.saved();
  const found = jobs.find((job) => job.name === name);
  if (found !== undefined) return found;
  const suggestion = findClosestWord(
    jobs.map((job) => job.name),
    name,
  );
  const hint = suggestion === null ? 'See: skein saved' : `Did you mean “${suggestion}”?`;
  throw failureError('not-found', `No job is saved as ${name}.`, hint);
}
