import type { GivenToTask } from '../../../../shared/domain/accept-limits.ts';
import type { JobManifest, JobSpec, TaskItem } from '../../../../shared/domain/task.ts';
import { valuesIn } from '../../common/placeholders.ts';

/** What the submitter of a job has chosen for one of its tasks, as the owner of the machine that runs it wants to know. */
export const givenToTask = (
  { argv }: Pick<JobSpec, 'argv'>,
  { shared, stdin }: JobManifest,
  item: TaskItem,
): GivenToTask => ({
  values: argv.flatMap((within) => valuesIn(within, item).map((text) => ({ text, within }))),
  hasInput: stdin !== undefined,
  hasLinks: [shared, item.inputs].some((entries) => entries.some(({ type }) => type === 'link')),
});
