import { readFile, writeFile } from 'node:fs/promises';
import type { NodeProcess } from '../../swarm/node-process.ts';
import { quantile } from '../measure.ts';

const probeEveryMs = 20;

/**
 * Sends a node process a request that it serves from memory every 20 ms, without waiting for earlier replies. The
 * returned function stops probing and resolves with the latency quantile `share` (p99 by default) in milliseconds.
 */
export async function startLatencyProbe(node: NodeProcess): Promise<(share?: number) => Promise<number>> {
  const client = await node.openClient();
  const answers: Promise<number>[] = [];
  const probe = async (): Promise<number> => {
    const from = performance.now();
    await client.api.policy.get();
    return performance.now() - from;
  };
  const timer = setInterval(() => {
    const answer = probe();
    // Rejections surface when the probe is stopped; until then they must not count as unhandled.
    answer.catch(() => undefined);
    answers.push(answer);
  }, probeEveryMs);
  return async (share = 0.99) => {
    clearInterval(timer);
    try {
      return quantile(await Promise.all(answers), share);
    } finally {
      client.close();
    }
  };
}

/** Resets the peak resident set size of a process. Linux only. */
export const resetPeakRss = ({ pid }: NodeProcess): Promise<void> => writeFile(`/proc/${pid}/clear_refs`, '5');

/** Returns the peak resident set size since the last reset, in megabytes. Linux only. */
export async function peakRssMegabytes({ pid }: NodeProcess): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Math.round((Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) * 1_024) / 1e6);
}

/** The bytes received so far on all interfaces that the node sees. Linux only. */
export async function receivedBytes({ pid }: NodeProcess): Promise<number> {
  const table = await readFile(`/proc/${pid}/net/dev`, 'utf8').catch(() => ':NaN');
  return [...table.matchAll(/: *(\w+)/g)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}
