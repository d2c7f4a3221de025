import { readFile } from 'node:fs/promises';

/** Linux reports the CPU time of processes in hundredths of a second. */
const ticksPerSecond = 100;

/** Returns the CPU time of the given processes and all their descendants, including those that have exited. */
export async function processTreeCpuSeconds(pids: readonly number[]): Promise<number> {
  const seconds = await Promise.all(pids.map(ofTree));
  return seconds.reduce((sum, one) => sum + one, 0);
}

/** Returns 0 for a process that has exited, because its time is then counted in its parent's. */
async function ofTree(pid: number): Promise<number> {
  try {
    const [stat, children] = await Promise.all([
      readFile(`/proc/${pid}/stat`, 'utf8'),
      readFile(`/proc/${pid}/task/${pid}/children`, 'utf8'),
    ]);
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const own = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / ticksPerSecond;
    return own + (await processTreeCpuSeconds(children.split(' ').filter(Boolean).map(Number)));
  } catch {
    return 0;
  }
}
