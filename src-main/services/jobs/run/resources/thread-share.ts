import type { JobSpec } from '../../../../../shared/domain/task.ts';

/** The threads of these libraries spin while they wait for each other. `OMP_NUM_THREADS` would also change what `nproc` prints. */
const variables = ['OPENBLAS_NUM_THREADS', 'MKL_NUM_THREADS', 'VECLIB_MAXIMUM_THREADS'];

/** The variables that divide the cores among a job's tasks that run together, unless the job has chosen for itself. */
export function threadShare({ cores: chosen, env }: JobSpec, cores: number, tasks: number): Record<string, string> {
  const hasChosen = chosen !== undefined || Object.keys(env).some((name) => /_THREADS$|_THREAD_LIMIT$/i.test(name));
  const threads = String(Math.max(1, Math.floor(cores / tasks)));
  return hasChosen || tasks < 2 ? {} : Object.fromEntries(variables.map((name) => [name, threads]));
}
