import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { mutants } from './mutants.ts';

const seeds = 500;

/** The model replaces the file system's functions, and so needs a process of its own. */
function runModel(...args: string[]) {
  const script = join(import.meta.dirname, 'run.ts');
  const { stdout, stderr } = spawnSync(process.execPath, [script, '--seeds', String(seeds), ...args], {
    encoding: 'utf8',
  });
  const report = stdout.trim().split('\n').at(-1) ?? '';
  expect(report, stderr).toMatch(/^\{/);
  return { ...(JSON.parse(report) as { broken: unknown; unreached: string[] }), transcript: stdout };
}

// The model imitates the other systems on top of Linux's attributes and renames.
describe.runIf(process.platform === 'linux')('the model of a user’s folder', { timeout: 600_000 }, () => {
  it('keeps its invariants for an ordinary user, and reaches every rule of fateOf', () => {
    const { broken, unreached, transcript } = runModel('--unprivileged');
    expect(broken, transcript).toBeNull();
    expect(unreached).toEqual([]);
  });

  it('keeps its invariants for the user who runs the tests, who may be root', () => {
    const { broken, transcript } = runModel('--from', String(seeds + 1), '--seeds', '150');
    expect(broken, transcript).toBeNull();
  });

  it.each(Object.entries(mutants))('catches a writer that %s', (mutant, { firstSeed = 1 }) => {
    expect(runModel('--unprivileged', '--mutant', mutant, '--from', String(firstSeed)).broken).not.toBeNull();
  });
});
