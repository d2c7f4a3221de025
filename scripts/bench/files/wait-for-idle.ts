import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { timeShell } from './time-shell.ts';

const syncWithinMs = 60_000;
const sampleMs = 300;
const waitAtMostMs = 15_000;
const idleThresholdPercent = 15;

/**
 * Flushes dirty pages, which would otherwise slow the next measurement, then waits a limited time for the CPUs to be
 * idle. Returns the CPU usage in percent.
 */
export async function waitForIdleHost(): Promise<number> {
  await timeShell('sync', [], syncWithinMs);
  const from = performance.now();
  for (;;) {
    const busy = await busyPercent();
    if (busy <= idleThresholdPercent || performance.now() - from > waitAtMostMs) return busy;
  }
}

async function busyPercent(): Promise<number> {
  const before = processorTimes();
  await sleep(sampleMs);
  const after = processorTimes();
  return Math.round((100 * (after.busy - before.busy)) / Math.max(1, after.all - before.all));
}

function processorTimes(): { readonly busy: number; readonly all: number } {
  const times = cpus().map(({ times: { user, nice, sys, irq, idle } }) => ({ busy: user + nice + sys + irq, idle }));
  const busy = times.reduce((sum, one) => sum + one.busy, 0);
  return { busy, all: times.reduce((sum, one) => sum + one.idle, busy) };
}
