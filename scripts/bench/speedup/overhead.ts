/** What Skein itself costs during a job, from /proc. */
import { setTimeout } from 'node:timers/promises';
import { readKernelFile } from '../../../src-main/adapters/process/machine-memory.ts';
import { readProcessUsage } from '../resource-usage.ts';
import { globSync } from 'node:fs';

export interface Overhead {
  /** Processor time of the nodes, their helper processes and the command line, without the programs that they start. */
  readonly ownSeconds: number;
  /** Until the first process of the job's command runs. */
  readonly firstStartSeconds: number;
}

const sampleMs = { atFirst: 200, later: 3_000 };

const descendantsOf = (pid: number): number[] =>
  globSync(`/proc/${pid}/task/*/children`)
    .flatMap((list) => readKernelFile(list).match(/\d+/g) ?? [])
    .flatMap((child) => [Number(child), ...descendantsOf(Number(child))]);

/** Watches the descendants of this process until the work that `start` begins has ended. `marker` is an argument that only the job's command has. */
export async function measureOverhead<Result extends object>(
  marker: string,
  start: () => Promise<Result>,
): Promise<Result & Overhead> {
  const used = new Map<number, number>();
  const from = performance.now();
  let firstStartSeconds = NaN;
  const sample = async (): Promise<number> => {
    for (const pid of descendantsOf(process.pid)) {
      const argv = readKernelFile(`/proc/${pid}/cmdline`).split('\0');
      const usage = /(^|\/)(node$|skein)[^/]*$/.test(argv[0] ?? '') ? await readProcessUsage(pid) : null;
      if (usage !== null) used.set(pid, usage.cpuSeconds);
      else if (argv.includes(marker) && !argv.includes('submit'))
        firstStartSeconds ||= (performance.now() - from) / 1_000;
    }
    return [...used.values()].reduce((sum, seconds) => sum + seconds, 0);
  };
  const before = await sample();
  const ended = start();
  while (!(await Promise.race([ended, setTimeout(firstStartSeconds > 0 ? sampleMs.later : sampleMs.atFirst, false)])))
    await sample();
  return { ...(await ended), ownSeconds: (await sample()) - before, firstStartSeconds };
}
