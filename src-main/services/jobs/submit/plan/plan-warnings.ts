import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import {
  longJobFolderName,
  perTaskOutputPatterns,
  taskFolderNames,
} from '../../../files/results/placing/per-task-folders.ts';
import type { SubmissionPlan } from './submission-plan.ts';
import { taskPlaceholderValues } from './task-values.ts';

export const warningsShown = 20;
const exampleFoldersShown = 3;

/**
 * The warnings that the user sees after a submission or a dry run: the plan's first remarks, and a notice if each task
 * gets a results folder of its own.
 */
export function planWarnings(plan: SubmissionPlan): Text[] {
  const warnings = plan.remarks.slice(0, warningsShown);
  const omittedCount = plan.remarks.length - warningsShown;
  if (omittedCount > 0) warnings.push(msg('submit.moreWarnings', { count: omittedCount }));
  if (!plan.isPerTask || plan.spec.handOn === 'only') return warnings;

  const tasks = taskPlaceholderValues(plan);
  const folderNames = plan.long === undefined ? taskFolderNames(tasks) : tasks.map(longJobFolderName);
  const example = folderNames.slice(0, exampleFoldersShown).join(', ');
  warnings.push(msg('submit.folderPerTask', { folder: plan.job.resultsFolder, example }));
  if (plan.view !== undefined) warnings.push(msg('submit.unlessAppended'));
  const pattern = perTaskOutputPatterns(plan.spec.outputs, tasks)?.join(' ');
  if (pattern !== undefined) warnings.push(msg('submit.useOneFolder', { pattern }));
  return warnings;
}
