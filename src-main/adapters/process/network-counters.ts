/** Reads what the kernel has counted in the network namespace of a process. */
import { readKernelFile } from '../../os/kernel-files.ts';

export interface NetworkCounters {
  /** Connections and datagrams to addresses that have no route. */
  readonly noRoutes: number;
  /** TCP connections that did not come about, here or on another machine. */
  readonly failed: number;
  /** TCP resets that this namespace has sent, as it does to refuse a connection. */
  readonly resets: number;
}

/** All are 0 without a process. */
export function networkCountersOf(pid: number | null): NetworkCounters {
  const read = (name: string): string => (pid === null ? '' : readKernelFile(`/proc/${pid}/net/${name}`));
  // Each protocol has a line of names, and then a line of values. Those of TCP include IPv6.
  const rows = read('snmp')
    .split('\n')
    .map((line) => line.split(' '));
  const valueOf = (name: string): number => {
    const row = rows.findIndex((names) => names.includes(name));
    return Number(rows[row + 1]?.[rows[row]?.indexOf(name) ?? -1] ?? 0);
  };
  return {
    noRoutes: valueOf('OutNoRoutes') + Number(/^Ip6OutNoRoutes\s+(\d+)/m.exec(read('snmp6'))?.[1] ?? 0),
    failed: valueOf('AttemptFails'),
    resets: valueOf('OutRsts'),
  };
}
