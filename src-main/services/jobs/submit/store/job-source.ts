import { basename, dirname } from 'node:path';
import type { JobSource } from '../../../../../shared/contract/job-views.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { JobUploads } from '../../../files/inputs/job-uploads.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

/** What a job with a task for each file, or for each piece of one, works on. */
export function jobSourceOf(
  { items, splits = [] }: SubmissionPlan,
  { cwd, name, recipe }: CheckedSubmission,
  uploads: JobUploads,
): JobSource | undefined {
  const [first] = items;
  if (!first?.file || first.more !== undefined) return undefined;
  // The folder of an upload has a random name.
  const isUploadRoot = uploads.contains(cwd) && !uploads.contains(dirname(cwd));
  return {
    folder: isUploadRoot ? '' : readableName(basename(cwd)),
    firstFile: readableName(basename(first.file.path)),
    fileCount: splits.reduce((files, { count }) => files - (count - 1), items.length),
    recipe: name === recipe?.name || name === recipe?.title ? recipe?.title : undefined,
  };
}
