import { describe, expect, it } from 'vitest';
import { runModel, seeds } from './run-model.ts';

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
});
