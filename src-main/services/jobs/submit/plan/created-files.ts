import { join } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { FailureError, usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { downloadsFolder } from '../../../files/paths/downloads-folder.ts';
import { checkResultsFolder } from '../../../files/results/placing/results-folder-errors.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/**
 * The planning step for `createdFiles`: a job without `--output` patterns returns the files that its tasks create.
 * Throws a FailureError.
 */
export async function withCreatedFiles(
  plan: SubmissionPlan,
  { createdFiles, noOutput, outputs, outputFolder }: CheckedSubmission,
): Promise<SubmissionPlan> {
  if (noOutput === true && outputs.length > 0) throw usageError(msg('submit.outputConflict'), msg('submit.omitOne'));
  if (createdFiles !== true || noOutput === true || outputs.length > 0) return plan;
  const folderFailure = await checkResultsFolder(plan.folder);
  if (folderFailure !== null && outputFolder !== undefined) throw new FailureError(folderFailure);
  // Most commands create no file, so a read-only current folder is no reason to refuse one.
  const folder = folderFailure === null ? plan.folder : join(await downloadsFolder(), 'Skein');
  return { ...plan, folder, spec: { ...plan.spec, createdFiles: true } };
}
