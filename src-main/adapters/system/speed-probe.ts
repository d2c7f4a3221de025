import { posix } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import type { MachineSpeed } from '../../../shared/domain/machine-attributes.ts';
import { readKernelFile } from '../../os/kernel-files.ts';

/** Compression is the workload because it is ordinary native code. Some processors have instructions for hashing. */
const sample = Buffer.from(Array.from({ length: 4_000 }, (_, at) => (at * at * 7_919) % 10_007).join(' '));
/** One round blocks the thread for about this long. */
const roundMs = 8;
/** Rounds are spread over the first calls, because a processor is often busy or slowed down just after the start. */
const roundsMax = 8;
/** A container's limit rarely changes, and reading it takes several files. */
const callsPerQuotaRead = 30;

/** Returns a function that reports this machine's speed. The fastest repetition counts, so other load hardly matters. */
export function createSpeedProbe(): () => MachineSpeed {
  let bestMs = Infinity;
  let rounds = 0;
  let quota = Infinity;
  return () => {
    const isQuotaDue = rounds < roundsMax || rounds % callsPerQuotaRead === 0;
    if (isQuotaDue && process.platform === 'linux') quota = cpuQuota(readKernelFile);
    const until = rounds++ < roundsMax ? performance.now() + roundMs : 0;
    for (let from = performance.now(); from < until || bestMs === Infinity; from = performance.now()) {
      deflateRawSync(sample);
      bestMs = Math.min(bestMs, performance.now() - from);
    }
    return { core: Math.ceil(sample.length / bestMs), ...(quota < Infinity && { quota }) };
  };
}

/**
 * The cores' worth of time that this process's control group and its ancestors allow, as in a container on a NAS;
 * Infinity without a limit. Node's `availableParallelism` rounds this to whole cores. See cgroups(7).
 */
export function cpuQuota(read: (path: string) => string): number {
  const groups = read('/proc/self/cgroup');
  const version1 = /^\d+:(?:\w+,)*cpu(?:,\w+)*:(\/.*)$/m.exec(groups)?.[1];
  const limitOf = (group: string): readonly string[] =>
    version1 === undefined
      ? read(posix.join('/sys/fs/cgroup', group, 'cpu.max')).split(' ')
      : ['quota', 'period'].map((name) => read(posix.join('/sys/fs/cgroup/cpu', group, `cpu.cfs_${name}_us`)));
  let least = Infinity;
  for (let group = version1 ?? /^0::(\/.*)$/m.exec(groups)?.[1] ?? '/'; ; group = posix.dirname(group)) {
    const [quota = 0, period = 0] = limitOf(group).map(Number);
    if (quota > 0 && period > 0) least = Math.min(least, quota / period);
    if (group === posix.dirname(group)) return least;
  }
}
