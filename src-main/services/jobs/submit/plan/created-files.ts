import { join } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { FailureError, usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { canAt } from '../../../../core/levels/feature-levels.ts';
import { downloadsFolder } from '../../../files/paths/downloads-folder.ts';
import { checkResultsFolder } from '../../../files/results/results-folder-errors.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/** Makes a job without output patterns return the files that its tasks create, if the submission requests it. */
export async function withCreatedFiles(
  plan: SubmissionPlan,
  { createdFiles, noOutput, outputs, outputFolder }: CheckedSubmission,
  level: number,
): Promise<SubmissionPlan> {
  if (noOutput === true && outputs.length > 0) throw usageError(msg('submit.outputConflict'), msg('submit.omitOne'));
  if (createdFiles !== true || noOutput === true || outputs.length > 0) return plan;
  if (!canAt(level).createdFiles) {
    const remark = msg('submit.createdFilesNeedUpdate');
    return { ...plan, remarks: [...plan.remarks, remark] };
  }
  const unwritable = await checkResultsFolder(plan.folder);
  if (unwritable !== null && outputFolder !== undefined) throw new FailureError(unwritable);
  // Most commands create no file, so a read-only current folder is no reason to refuse one.
  const folder = unwritable === null ? plan.folder : join(await downloadsFolder(), 'Skein');
  return { ...plan, folder, spec: { ...plan.spec, createdFiles: true } };
}
