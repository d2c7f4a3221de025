import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { ChaosOptions } from './options.ts';

/** Keeps that many threads spinning until this process exits. */
export function startBusyThreads(threads: number): void {
  for (let thread = 0; thread < threads; thread++) new Worker('for (;;);', { eval: true }).unref();
}

/** Runs `script` once for each seed, each in a process of its own, and returns the exit code for all of them. */
export async function runSeries(script: string, args: readonly string[], options: ChaosOptions): Promise<number> {
  const failed: number[] = [];
  for (let seed = options.seed; seed < options.seed + options.seeds; seed++) {
    const keep = options.keep === null ? [] : ['--keep', join(options.keep, String(seed))];
    const child = spawn(process.execPath, [script, ...args, '--seeds', '1', '--seed', String(seed), ...keep], {
      stdio: 'inherit',
    });
    await once(child, 'exit');
    if (child.exitCode !== 0) failed.push(seed);
  }
  process.stdout.write(`chaos: seeds=${options.seeds} load=${options.load} failed=${failed.join(',') || 'none'}\n`);
  return failed.length === 0 ? 0 : 1;
}
