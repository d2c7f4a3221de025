import { failedTasksOf, failuresRead, groupFailures } from '../../../../shared/contract/failure-groups.ts';
import type { Job, Task } from '../../../../shared/contract/job-views.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { selectsOneTask } from './job-outcome.ts';

/** A worker that has gone to sleep must not hold up the summary. */
const patienceMs = 5_000;

/** One line for each cause of the job's first failures, with the items that it hit. */
export async function describeFailures(
  context: CliContext,
  job: Job,
  selector = String(job.id),
): Promise<readonly string[]> {
  if (job.counts.failed === 0) return [];
  const { client } = await context.node();
  const { view } = await client.tasks.show({ selector, limit: failuresRead, failedFirst: true });
  const failed = failedTasksOf(view.tasks);
  const { errors } = await client.tasks
    .lastErrors({ selector, tasks: failed.map(({ index }) => index) }, { signal: AbortSignal.timeout(patienceMs) })
    .catch(() => ({ errors: [] }));
  const lineOf = ({ index, attempts }: Task): string | undefined =>
    attempts.at(-1)?.exitCode ? errors.find(({ task }) => task === index)?.text : undefined;
  const groups = groupFailures(failed, (task) => lineOf(task) ?? task.status.text);
  const lines = groups.map(({ first, names, cause }) => {
    const code = lineOf(first) === undefined ? '' : ` (exit code ${first.attempts.at(-1)?.exitCode})`;
    return `${english(formatNameList(names))}: ${cause}${code}`;
  });
  const others = groups.reduce((left, { taskCount }) => left - taskCount, job.counts.failed);
  return others > 0 && !selectsOneTask(selector) ? [...lines, `and ${others} more`] : lines;
}
