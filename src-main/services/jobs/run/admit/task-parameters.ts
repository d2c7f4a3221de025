import type { TaskInputSummary } from '../../../../../shared/domain/accept-limits.ts';
import type { JobManifest, JobSpec, TaskItem } from '../../../../../shared/domain/task.ts';
import { placeholderValuesIn } from '../../../common/placeholders.ts';
import type { FilePlaceholder } from '../../../programs/planning.ts';

/** The submitter-controlled inputs of one task, which the worker checks against its owner's policy. */
export const taskParameters = (
  { argv, interactive }: Pick<JobSpec, 'argv' | 'interactive'>,
  { shared, stdin }: JobManifest,
  item: TaskItem,
  placeholders: readonly FilePlaceholder[],
): TaskInputSummary => ({
  values: argv
    .flatMap((within) => placeholderValuesIn(within, item).map((text) => ({ text, within })))
    .filter(
      ({ text, within }) =>
        !placeholders.some(({ name, values }) => within.includes(`{${name}}`) && values.includes(text)),
    ),
  isBatch: item.more !== undefined,
  hasInput: (stdin ?? interactive) !== undefined,
  hasLinks: [shared, item.inputs].some((entries) => entries.some(({ type }) => type === 'link')),
});
