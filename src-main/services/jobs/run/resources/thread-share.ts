import type { JobSpec } from '../../../../../shared/domain/task.ts';

/** Read by OpenMP, OpenBLAS, MKL and PyTorch, and by Apple's Accelerate. Their threads spin while they wait for each other. */
const variables = ['OMP_NUM_THREADS', 'VECLIB_MAXIMUM_THREADS'];

/** The variables that divide the cores among a job's tasks that run together, unless the job has chosen for itself. */
export function threadShare({ cores: chosen, env }: JobSpec, cores: number, tasks: number): Record<string, string> {
  const hasChosen = chosen !== undefined || Object.keys(env).some((name) => /_THREADS$|_THREAD_LIMIT$/i.test(name));
  const threads = String(Math.max(1, Math.floor(cores / tasks)));
  return hasChosen || tasks < 2 ? {} : Object.fromEntries(variables.map((name) => [name, threads]));
}
