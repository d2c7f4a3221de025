import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import type { SkeinServices } from '../../../api/service-interfaces.ts';
import { labelOf } from '../../common/placeholders.ts';
import { taskCommand } from '../run/attempt/task-command.ts';
import type { SubmissionPlan } from './plan/submission-plan.ts';
import { planWarnings } from './plan/plan-warnings.ts';
import { taskPlaceholderValues } from './plan/task-values.ts';
import { type SelectedEntry } from '../../files/inputs/folder-walk.ts';

/** Builds the API's answer to a dry run: the tasks, commands and files that the planned job would have. */
export function dryRunOf(plan: SubmissionPlan): Awaited<ReturnType<SkeinServices['tasks']['dryRun']>> {
  const describeFiles = (entries: readonly SelectedEntry[]) =>
    entries.flatMap((entry) =>
      entry.type === 'folder' ? [] : { path: entry.path, bytes: entry.type === 'file' ? entry.bytes : 0 },
    );
  const copies = (plan.view?.copies ?? []).flatMap(({ found, hasContent }) =>
    hasContent === true ? { path: found.local, bytes: found.entry.bytes } : [],
  );
  return {
    taskCount: plan.taskCount,
    inputBytes: plan.inputBytes,
    warnings: planWarnings(plan),
    files: [...describeFiles(plan.shared), ...copies],
    tasks: taskPlaceholderValues(plan).map((values, index) => {
      const file = plan.items[index]?.file;
      return {
        label: labelOf(values),
        argv: [...taskCommand(plan.spec.argv, values)],
        files: file ? describeFiles([file]) : [],
      };
    }),
    resultsFolder: returnsFiles(plan.spec) ? plan.job.resultsFolder : null,
  };
}
