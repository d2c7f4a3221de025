import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'vitest';

export const seeds = 500;

/** The model replaces the file system's functions, and so needs a process of its own. */
export function runModel(...args: string[]) {
  const script = join(import.meta.dirname, 'run.ts');
  const { stdout, stderr } = spawnSync(process.execPath, [script, '--seeds', String(seeds), ...args], {
    encoding: 'utf8',
  });
  const report = stdout.trim().split('\n').at(-1) ?? '';
  expect(report, stderr).toMatch(/^\{/);
  return { ...(JSON.parse(report) as { broken: unknown; unreached: string[] }), transcript: stdout };
}
