import { describe, expect, it } from 'vitest';
import { mutants } from './mutants.ts';
import { runModel } from './run-model.ts';

describe.runIf(process.platform === 'linux')('the model of a user’s folder', () => {
  it.each(Object.entries(mutants))('catches a writer that %s', (mutant, { firstSeed = 1 }) => {
    expect(runModel('--unprivileged', '--mutant', mutant, '--from', String(firstSeed)).broken).not.toBeNull();
  });
});
