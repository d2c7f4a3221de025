import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { simulateLockJobs } from './lock-jobs.ts';
import { mutants } from './mutants/mutants.ts';
import { recordedSeeds } from './mutants/run.ts';
import { simulate } from './world.ts';

const root = new URL('../../', import.meta.url);

describe('the simulated swarm', () => {
  it.each([3, 8, 23, 31])('satisfies every invariant with seed %i', (seed) => {
    expect(simulate(seed).violation).toBeNull();
  });

  it('serves jobs in their turn at a lock, and passes those that cannot run', () => {
    for (let seed = 1; seed <= 35; seed++) expect(simulateLockJobs(seed), `seed ${seed}`).toBeNull();
  });

  it('is deterministic for the same seed', () => {
    const first = simulate(5);
    const second = simulate(5);
    expect(second).toEqual(first);
    expect(first.lines).toBeGreaterThan(1_000);
  });
});

describe('the mutants', () => {
  const pieces = mutants.flatMap(({ name, also = [], ...first }) =>
    [first, ...also].map((piece) => ({ name, ...piece })),
  );

  it('each have a recorded seed', () => {
    expect(Object.keys(recordedSeeds())).toEqual(mutants.map(({ name }) => name).sort());
  });

  it.each(pieces)('$name matches its source snippet exactly once', ({ file, original }) => {
    expect(readFileSync(new URL(file, root), 'utf8').split(original).length).toBe(2);
  });
});
