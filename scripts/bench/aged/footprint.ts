import { statSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { until, type NodeProcess } from '../../swarm/node-process.ts';
import { round } from '../measure.ts';

export const memoryProbe = `--expose-gc --import=${new URL('memory-probe.ts', import.meta.url).href}`;

/** What a node occupies on disk and in memory. It must have been started with `memoryProbe`. */
export async function footprintOf({ home, pid }: NodeProcess): Promise<Record<string, number>> {
  // A sweep may be under way, so the home is listed until it stays the same.
  let count = 0;
  const list = async (): Promise<string[] | null> => {
    const before = count;
    const found = await readdir(home, { recursive: true });
    count = found.length;
    return count === before ? found : null;
  };
  const names = await until('the end of the sweep', 60_000, list, 2_000);
  const megabytes = (pattern: RegExp): number =>
    round(
      names
        .filter((name) => pattern.test(name))
        .reduce((sum, name) => sum + (statSync(join(home, name), { throwIfNoEntry: false })?.size ?? 0), 0) / 1e6,
      1,
    );
  await rm(`${home}.memory`, { force: true });
  process.kill(pid, 'SIGUSR2');
  const { heapUsed, arrayBuffers, rss } = await until(
    'the memory usage',
    30_000,
    async () => JSON.parse(await readFile(`${home}.memory`, 'utf8')) as NodeJS.MemoryUsage,
  );
  return {
    'files and folders': names.length,
    'journals, MB': megabytes(/^(journal|shared-books)\//),
    'node.log, MB': megabytes(/^node\.log$/),
    'other files, MB': megabytes(/^(?!journal|shared-books|node\.log|reserve)/),
    'live memory, MB': round((heapUsed + arrayBuffers) / 1e6, 1),
    'resident memory, MB': round(rss / 1e6, 0),
  };
}
