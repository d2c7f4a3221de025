import type { JobSpec } from '../../../../../shared/domain/task.ts';

/**
 * The thread counts of numerical libraries whose threads spin while they wait for each other, and so slow down badly
 * when there are more threads than cores. `OMP_NUM_THREADS` is left out, because it also changes what `nproc` prints.
 */
const variables = ['OPENBLAS_NUM_THREADS', 'MKL_NUM_THREADS', 'VECLIB_MAXIMUM_THREADS'];

/** The variables that divide the cores among a job's tasks that run together, unless the job has chosen for itself. */
export function threadShare(
  { cores: requestedCores, env }: JobSpec,
  cores: number,
  tasks: number,
): Record<string, string> {
  const setsOwnThreadCount =
    requestedCores !== undefined || Object.keys(env).some((name) => /_THREADS$|_THREAD_LIMIT$/i.test(name));
  const threads = String(Math.max(1, Math.floor(cores / tasks)));
  return setsOwnThreadCount || tasks < 2 ? {} : Object.fromEntries(variables.map((name) => [name, threads]));
}
