import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';

/** How long all cores together have worked and have existed since the machine started, in any one unit. */
export interface CoreTimes {
  readonly busy: number;
  readonly all: number;
}

/** By the first line of /proc/stat, see proc_stat(5). Counts what `os.cpus()` does; null for any other text. */
export function coreTimesIn(stat: string): CoreTimes | null {
  const found = /^cpu +(\d+) (\d+) (\d+) (\d+) \d+ (\d+)/.exec(stat);
  if (found === null) return null;
  const [user = 0, nice = 0, system = 0, idle = 0, irq = 0] = found.slice(1).map(Number);
  const busy = user + nice + system + irq;
  return { busy, all: busy + idle };
}

/**
 * On Linux `os.cpus()` asks each core for its clock rate as well. With some processors that holds up the thread for 20 ms a
 * core (libuv, issue 4098), and heartbeats with it.
 */
function timesOfLinux(): CoreTimes | null {
  try {
    return process.platform === 'linux' ? coreTimesIn(readFileSync('/proc/stat', 'latin1')) : null;
  } catch {
    return null;
  }
}

function timesOfNode(): CoreTimes {
  let busy = 0;
  let all = 0;
  for (const { times } of cpus()) {
    const working = times.user + times.nice + times.sys + times.irq;
    busy += working;
    all += working + times.idle;
  }
  return { busy, all };
}

/** The share of all cores that worked since the last call, from 0 to 1: says the same on every system. */
export function loadMeter(times: () => CoreTimes = () => timesOfLinux() ?? timesOfNode()): () => number {
  let last = times();
  return () => {
    const before = last;
    last = times();
    return last.all > before.all ? Math.min(1, Math.max(0, (last.busy - before.busy) / (last.all - before.all))) : 0;
  };
}
