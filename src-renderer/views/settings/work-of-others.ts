import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Job } from '../../../shared/contract/job-views.ts';
import type { TaskState } from '../../../shared/domain/task.ts';

const statesOnMachine: readonly TaskState[] = ['assigned', 'fetching', 'running', 'uploading'];
const pageSize = 1_000;

export const jobsOfOthersOn = (self: string, jobs: readonly Job[]): Job[] =>
  jobs.filter((job) => job.submitter.id !== self && job.status.activeOn.includes(self));

/** Cancels the tasks of a job that are on one machine, and returns their number. Those on other machines go on. */
export async function cancelTasksOn(
  machine: string,
  job: number,
  tasks: SkeinClient['tasks'],
  reason: string,
): Promise<number> {
  const indices = new Set<number>();
  for (const state of statesOnMachine)
    for (let offset = 0; ; offset += pageSize) {
      const page = (await tasks.show({ selector: String(job), state, offset, limit: pageSize })).view.tasks;
      for (const { index, attempts } of page) if (attempts.at(-1)?.node.id === machine) indices.add(index);
      if (page.length < pageSize) break;
    }
  const answers = await Promise.all([...indices].map((index) => tasks.cancel({ selector: `${job}.${index}`, reason })));
  return answers.reduce((sum, { cancelled }) => sum + cancelled, 0);
}
