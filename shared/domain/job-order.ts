/** Jobs submitted without a majority are numbered from here on. The consensus log counts from 1 and stays below it. */
export const firstLocalJob = 1_000_000_000;

/**
 * Sorts jobs, newest first. Numbers from the consensus log decide where they exist, since clocks differ and may be set back. The other jobs
 * are put between those by `timeOf`.
 */
export function newestFirst<Job extends { readonly id: number }>(
  jobs: readonly Job[],
  timeOf: (job: Job) => number,
): Job[] {
  const numbered = jobs.filter(({ id }) => id < firstLocalJob).sort((left, right) => right.id - left.id);
  const oldestLocalFirst = jobs
    .filter(({ id }) => id >= firstLocalJob)
    .sort((left, right) => timeOf(left) - timeOf(right) || left.id - right.id);
  const sorted: Job[] = [];
  for (const job of numbered) {
    let local = oldestLocalFirst.at(-1);
    while (local !== undefined && timeOf(local) > timeOf(job)) {
      sorted.push(local);
      oldestLocalFirst.pop();
      local = oldestLocalFirst.at(-1);
    }
    sorted.push(job);
  }
  return [...sorted, ...oldestLocalFirst.reverse()];
}
