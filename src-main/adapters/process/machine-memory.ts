import { freemem, totalmem } from 'node:os';
import type { MachineMemory } from '../../../shared/domain/machine-memory.ts';
import { readKernelFile } from '../../os/kernel-files.ts';
import { readMacAvailable } from './mac-memory.ts';

type ReadFile = (path: string) => string;

/** The last number in the line that starts with `name`. */
function field(text: string, name: string): number | null {
  const [, digits] = new RegExp(`^${name}[: ].*?(\\d+)\\D*?$`, 'm').exec(text) ?? [];
  return digits === undefined ? null : Number(digits);
}

/** The files of the memory controller in each version of control groups. */
const controllers = [
  {
    membership: /^0::(.*)$/m,
    root: '/sys/fs/cgroup',
    limits: ['memory.max', 'memory.high'],
    usage: 'memory.current',
    cache: ['active_file', 'inactive_file', 'slab_reclaimable'],
  },
  {
    membership: /^\d+:memory:(.*)$/m,
    root: '/sys/fs/cgroup/memory',
    limits: ['memory.limit_in_bytes'],
    usage: 'memory.usage_in_bytes',
    cache: ['total_active_file', 'total_inactive_file'],
  },
];

/** Returns a function that reads the memory of a Linux machine, within the limits of this process's control groups. */
export function linuxMemoryReader(read: ReadFile = readKernelFile): () => MachineMemory {
  // Every group above this process's own limits it too. In a container, only the topmost may be visible.
  const groups = controllers.flatMap((controller) => {
    const names = controller.membership.exec(read('/proc/self/cgroup'))?.[1]?.replace(/\/$/, '').split('/') ?? [];
    return names
      .map((_, at) => ({ ...controller, folder: controller.root + names.slice(0, at + 1).join('/') }))
      .filter(({ folder, usage }) => read(`${folder}/${usage}`) !== '');
  });
  const zfsStats = '/proc/spl/kstat/zfs/arcstats';
  // In an LXC container, lxcfs serves the container's own figures, while those of ZFS are still the host's.
  const isContained = read('/proc/self/mountinfo').includes(' /proc/meminfo ');
  const hasZfs = !isContained && read(zfsStats) !== '';
  return () => {
    const info = read('/proc/meminfo');
    const zfs = hasZfs ? read(zfsStats) : '';
    const bytes = (name: string, otherwise: () => number): number => 1_024 * (field(info, name) ?? otherwise() / 1_024);
    let totalBytes = bytes('MemTotal', totalmem);
    // ZFS has a file cache of its own, which the kernel counts as used.
    const arcBytes = field(zfs, 'size') ?? 0;
    const zfsBytes = arcBytes > totalBytes ? 0 : Math.max(0, arcBytes - (field(zfs, 'c_min') ?? 0));
    let availableBytes = bytes('MemAvailable', freemem) + zfsBytes;
    let swapBytes = bytes('SwapFree', () => 0);
    for (const { folder, limits, usage, cache } of groups) {
      const limit = Math.min(...limits.map((name) => Number(read(`${folder}/${name}`)) || Infinity));
      if (limit >= bytes('MemTotal', totalmem)) continue;
      const stats = read(`${folder}/memory.stat`);
      const cacheBytes = cache.reduce((sum, name) => sum + (field(stats, name) ?? 0), 0);
      const swapLeft =
        Number.parseInt(read(`${folder}/memory.swap.max`)) - Number(read(`${folder}/memory.swap.current`));
      if (swapLeft < swapBytes) swapBytes = Math.max(0, swapLeft);
      totalBytes = Math.min(totalBytes, limit);
      availableBytes = Math.min(availableBytes, Math.max(0, limit - Number(read(`${folder}/${usage}`)) + cacheBytes));
    }
    return { totalBytes, availableBytes: Math.min(totalBytes, availableBytes), swapBytes };
  };
}

/** `freemem` includes the file cache, except on macOS. */
const readAvailable = (): number => (process.platform === 'darwin' ? readMacAvailable() : freemem());

/** For the whole machine, whatever the limits of this process are. */
export const usedMemoryBytes = (): number => Math.max(0, totalmem() - readAvailable());

let readLinux: (() => MachineMemory) | undefined;

export function readMachineMemory(): MachineMemory {
  if (process.platform === 'linux') return (readLinux ??= linuxMemoryReader())();
  const totalBytes = totalmem();
  // Both systems enlarge their swap files as needed.
  return { totalBytes, availableBytes: readAvailable(), swapBytes: totalBytes };
}

/** How many processes Linux has killed for lack of memory since it started. */
export const countOomKills = (): number =>
  process.platform === 'linux' ? (field(readKernelFile('/proc/vmstat'), 'oom_kill') ?? 0) : 0;
