import { setTimeout as sleep } from 'node:timers/promises';
import type { SystemUnderTest } from './system-under-test.ts';
import { round } from './measure.ts';
import { readProcessUsage } from './resource-usage.ts';

export interface IdleUsage {
  readonly cpuPercentEach: readonly number[];
  readonly rssMegabytesEach: readonly number[];
}

const idleMs = 20_000;

/**
 * Measures the CPU and memory that a system's idle servers use. Run it with one system at a time: idle cost is mostly
 * wake-ups, and each costs more when other processes ran in between. `settleMs` is the wait before measuring; after 30
 * s, joining and most JIT compilation are over.
 */
export async function measureIdleUsage(contestant: SystemUnderTest, settleMs: number): Promise<IdleUsage> {
  await sleep(settleMs);
  const pids = contestant.pids();
  const before = await Promise.all(pids.map(readProcessUsage));
  await sleep(idleMs);
  const after = await Promise.all(pids.map(readProcessUsage));
  return {
    cpuPercentEach: after.map((now, server) =>
      round((((now?.cpuSeconds ?? 0) - (before[server]?.cpuSeconds ?? 0)) * 100_000) / idleMs, 1),
    ),
    rssMegabytesEach: after.map((now) => Math.round((now?.rssBytes ?? 0) / 1e6)),
  };
}
