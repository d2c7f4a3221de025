import { spawnSync } from 'node:child_process';
import { readKernelFile } from '../../os/kernel-files.ts';
import type { ProcessTreeRef } from '../../ports/process-runner.ts';
import { jobMembers } from '../../windows/job-object.ts';
import { processMemory } from '../../windows/processes.ts';
import { membersOf, ProcessTable } from './process-tree.ts';

export interface TreeMemory {
  /** What counts against a limit. */
  readonly bytes: number;
  /** The part of it that is in physical memory. */
  readonly residentBytes: number;
}

/** Measures a process tree. A result up to `thresholdBytes` may count pages that its processes share more than once. */
export type TreeMeter = (tree: ProcessTreeRef, thresholdBytes: number) => TreeMemory;

const table = new ProcessTable();

/** Returns a meter for the processes that these trees have now. */
export function treeMeter(trees: readonly ProcessTreeRef[]): TreeMeter {
  if (process.platform === 'win32') return ({ mark }) => total(jobMembers(mark).map(processMemory));
  if (process.platform !== 'linux') {
    const columns = ['pid=', 'ppid=', 'pgid=', 'rss='].flatMap((column) => ['-o', column]);
    return meterFromPs(spawnSync('/bin/ps', ['-A', ...columns], { encoding: 'latin1', timeout: 5_000 }).stdout ?? '');
  }
  const processes = table.scan(trees);
  // Mapped files do not count, since the system can drop them.
  return (tree, thresholdBytes) => {
    const pids = membersOf(tree, processes).map(({ pid }) => pid);
    const quick = readProcFields(pids, 'status', /^(?:RssAnon|RssShmem|(VmSwap)):\s+(\d+) kB$/gm);
    if (pids.length < 2 || quick.bytes <= thresholdBytes) return quick;
    const exact = readProcFields(pids, 'smaps_rollup', /^(?:Pss_Anon|Pss_Shmem|(SwapPss)):\s+(\d+) kB$/gm);
    // Kernels before 5.4 lack these fields.
    return exact.residentBytes > 0 ? exact : quick;
  };
}

/** Takes the output of ps(1) with the columns pid, ppid, pgid and rss. */
export function meterFromPs(output: string): TreeMeter {
  const rows = [...output.matchAll(/(\d+) +(\d+) +(\d+) +(\d+)/g)].map((row) => {
    const [pid = 0, parent = 0, group = 0, kilobytes = 0] = row.slice(1).map(Number);
    return { pid, parent, group, bytes: 1_024 * kilobytes, residentBytes: 1_024 * kilobytes };
  });
  const children = Map.groupBy(rows, ({ parent }) => parent);
  return (tree) => {
    const members = new Set(rows.filter(({ pid, group }) => pid === tree.pid || group === tree.pid));
    for (const { pid } of members) for (const child of children.get(pid) ?? []) members.add(child);
    return total([...members]);
  };
}

const readProcFields = (pids: readonly number[], file: string, line: RegExp): TreeMemory =>
  total(
    pids
      .flatMap((pid) => [...readKernelFile(`/proc/${String(pid)}/${file}`).matchAll(line)])
      .map(([, swapped, kilobytes]) => {
        const bytes = 1_024 * Number(kilobytes);
        return { bytes, residentBytes: swapped === undefined ? bytes : 0 };
      }),
  );

const total = (parts: readonly TreeMemory[]): TreeMemory => ({
  bytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
  residentBytes: parts.reduce((sum, { residentBytes }) => sum + residentBytes, 0),
});
