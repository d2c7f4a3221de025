import { cpus } from 'node:os';
import { readKernelFile } from '../../os/kernel-files.ts';

/** The busy time and total time of all cores since boot, in the same arbitrary unit. */
export interface CoreTimes {
  readonly busy: number;
  readonly all: number;
}

/**
 * Parses the first line of /proc/stat (proc_stat(5)), counting the same fields as `os.cpus()`. Returns null for any
 * other text.
 */
export function parseProcStat(stat: string): CoreTimes | null {
  const found = /^cpu +(\d+) (\d+) (\d+) (\d+) \d+ (\d+)/.exec(stat);
  if (found === null) return null;
  const [user = 0, nice = 0, system = 0, idle = 0, irq = 0] = found.slice(1).map(Number);
  const busy = user + nice + system + irq;
  return { busy, all: busy + idle };
}

/**
 * Avoids `os.cpus()`, which on Linux also queries each core's clock rate. On some processors that blocks the thread for
 * 20 ms per core (libuv issue 4098) and delays heartbeats.
 */
const timesFromProc = (): CoreTimes | null =>
  process.platform === 'linux' ? parseProcStat(readKernelFile('/proc/stat')) : null;

function timesFromOs(): CoreTimes {
  let busy = 0;
  let all = 0;
  for (const { times } of cpus()) {
    const working = times.user + times.nice + times.sys + times.irq;
    busy += working;
    all += working + times.idle;
  }
  return { busy, all };
}

/**
 * Returns a function that measures CPU utilisation since its previous call, from 0 to 1, in the same way on every
 * platform.
 */
export function loadMeter(times: () => CoreTimes = () => timesFromProc() ?? timesFromOs()): () => number {
  let last = times();
  return () => {
    const before = last;
    last = times();
    return last.all > before.all ? Math.min(1, Math.max(0, (last.busy - before.busy) / (last.all - before.all))) : 0;
  };
}
