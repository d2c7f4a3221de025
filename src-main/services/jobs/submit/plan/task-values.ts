/** Derives from a plan the placeholder values of its tasks, and whether their results would collide. */
import { posix } from 'node:path';
import type { PlaceholderValues } from '../../../common/placeholders.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import { appendRuleFor } from '../../../files/results/placing/appended-results.ts';
import { longOutputsCollide, outputsCollide } from '../../../files/results/placing/per-task-folders.ts';
import { valuesOfItem, type Tasks } from './submission-plan.ts';

const longJobSampleSize = 20;

/** The placeholder values of a plan's tasks; for a long job, only of the first few. */
export function taskPlaceholderValues({ items, long }: Pick<Tasks, 'items' | 'long'>): readonly PlaceholderValues[] {
  if (long === undefined) return items.map(valuesOfItem);
  const sample = Array.from({ length: longJobSampleSize }, (_, index) => taskItemAt({ items: [], long }, index));
  return sample.filter((item) => item !== undefined);
}

/** Whether each task needs a results folder of its own, because several tasks would return files of the same name. */
export function needsFolderPerTask(plan: Pick<Tasks, 'spec' | 'items' | 'long' | 'destinations'>): boolean {
  // Tasks may share a file to which their new lines are added.
  const outputs = plan.spec.outputs.filter(
    (output) => appendRuleFor(plan.destinations.appended, posix.normalize(output)) !== 'merged',
  );
  if (plan.long !== undefined) return longOutputsCollide(outputs, plan.long);
  return outputsCollide(outputs, taskPlaceholderValues(plan));
}
