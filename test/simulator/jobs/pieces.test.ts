/** One film on unequal machines: three equal pieces for each slot, against planned sizes and places. */
import { expect, it } from 'vitest';
import { placesOf, planPieces } from '../../../src-main/core/tasks/piece-plan.ts';
import { summarizeSizes } from '../../../src-main/core/tasks/task-sizes.ts';
import { between, pick, RandomStreams } from '../random-streams.ts';
import { simMachineNames } from './job-world.ts';
import { megabits, runSituation } from './speedup.ts';

const bytesPerSecond = 1.25e6;
const startMs = 300;

/** Returns how long both ways take, relative to perfectly shared work. */
async function compare(seed: number, secretlySlow = 1): Promise<{ readonly equal: number; readonly planned: number }> {
  const random = new RandomStreams(seed).named('film');
  const machines = Array.from({ length: 2 + random.below(3) }, (_, at) => {
    const probe = at === 0 ? 1 : between(random, 0.2, 2);
    const speed = (probe * between(random, 0.85, 1.15)) / (at === 1 ? secretlySlow : 1);
    return { slots: pick(random, [1, 1, 2, 4]), speed, probe, bytesPerMs: megabits(pick(random, [100, 200])) };
  });
  const seconds = pick(random, [120, 600, 1_800]);
  const workMs = 3_000 * seconds;
  const run = async (shares: readonly number[], places?: ReturnType<typeof placesOf>) => {
    const tasks = shares.map((share) => ({
      workMs: startMs + share * workMs * between(random, 0.9, 1.1),
      inputBytes: Math.round(share * seconds * bytesPerSecond),
      resultBytes: Math.round(0.1 * share * seconds * bytesPerSecond),
    }));
    const files = { id: 'film', sharedBytes: 0, ...summarizeSizes(tasks.map(({ inputBytes }) => inputBytes)), places };
    const { world, ms } = await runSituation({ machines, tasks, spec: { race: true, files } }, seed);
    world.end();
    expect(world.violations).toEqual([]);
    return (ms * machines.reduce((sum, { slots, speed }) => sum + slots * speed, 0)) / workMs;
  };
  const count = 3 * machines.reduce((sum, { slots }) => sum + slots, 0);
  const plan = planPieces(
    machines.map(({ slots, probe }, at) => ({ node: simMachineNames[at] as never, slots, speed: probe })),
    2 / seconds,
  );
  const shares = plan.map(({ share }) => share);
  expect(shares.reduce((sum, share) => sum + share)).toBeCloseTo(1);
  return { equal: await run(Array(count).fill(1 / count)), planned: await run(shares, placesOf(plan, shares)) };
}

it.each([
  ['are about right', 1, 1.1],
  ['overrate one machine four times', 4, 1.15],
])('planned pieces end sooner than equal ones if the probes %s', { timeout: 300_000 }, async (_, slowness, most) => {
  const means = { equal: 0, planned: 0 };
  const seeds = 4;
  for (let seed = 1; seed <= seeds; seed++) {
    const { equal, planned } = await compare(seed, slowness);
    means.equal += equal / seeds;
    means.planned += planned / seeds;
  }
  expect(means.planned).toBeLessThan(Math.min(most, means.equal));
});

it('plans whole units, and rounds in favour of the slow machines', () => {
  const machines = [0.9, 0.6, 0.25, 0.01].map((speed, at) => ({ node: simMachineNames[at] as never, slots: 1, speed }));
  const plan = planPieces(machines, 2 / 32.5);
  const seconds = machines.map(({ node }) =>
    plan.filter((piece) => piece.node === node).map(({ share }) => Number((32.5 * share).toFixed(3))),
  );
  expect(seconds).toEqual([[2, 6, 6, 2, 2.5], [2, 4, 2, 2], [2, 2], []]);
});
