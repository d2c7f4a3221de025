import { posix } from 'node:path';
import type { PlaceholderValues } from '../../../common/placeholders.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import { appendRuleFor } from '../../../files/results/appended-results.ts';
import { longOutputsCollide, outputsCollide } from '../../../files/results/per-task-folders.ts';
import { valuesOfItem, type SubmissionPlan } from './submission-plan.ts';

const longJobSampleSize = 20;

/** The placeholder values of a plan's tasks; for a long job, only of the first few. */
export const taskPlaceholderValues = (plan: SubmissionPlan): readonly PlaceholderValues[] =>
  plan.long === undefined
    ? plan.items.map(valuesOfItem)
    : Array.from({ length: longJobSampleSize }, (_, at) => taskItemAt({ items: [], long: plan.long }, at)).filter(
        (item) => item !== undefined,
      );

export function needsFolderPerTask(plan: SubmissionPlan): boolean {
  const outputs = plan.spec.outputs.filter(
    (output) => appendRuleFor(plan.appended, posix.normalize(output)) !== 'merged',
  );
  return (
    plan.isPerTask ??
    (plan.long === undefined
      ? outputsCollide(outputs, taskPlaceholderValues(plan))
      : longOutputsCollide(outputs, plan.long))
  );
}
