import type { JobSpec } from '../../../shared/domain/task.ts';
import { between, chance, pick, RandomStreams } from '../random-streams.ts';
import type { JobWorld, SimTask } from './job-world.ts';
import { assignedBy, finish, machineWith } from './load.ts';
import { checkMemory } from './memory-invariants.ts';
import { assignmentModes } from './run.ts';
import { gibibyte } from './sim-memory.ts';
import { submitTasks, worldWith } from './speedup.ts';

type Way = (typeof assignmentModes)[number];

export const equalTasks = (count: number, workMs: number, more: Partial<SimTask> = {}): readonly SimTask[] =>
  Array.from({ length: count }, () => ({ workMs, inputBytes: 0, resultBytes: 0, ...more }));

const exitCode1 = { type: 'exited', exitCode: 1 } as const;
const failedSetup = { type: 'broken', reason: 'the set-up failed', retryable: false, inSetup: true } as const;

/**
 * "One bad machine fails no job that the others can do", judged by what the processes did. The program or its set-up
 * is broken on some machines, or on all, while another submitter's job may keep the rest busy.
 */
export async function simulateBroken(seed: number, way: Way): Promise<readonly string[]> {
  const random = new RandomStreams(seed).named('broken');
  const slots = Array.from({ length: 2 + random.below(3) }, () => pick(random, [1, 2, 2, 4, 16, 64]));
  const world = await worldWith(
    slots.map((count) => machineWith(count, 4 + count)),
    seed,
  );
  checkMemory(world);
  const kind = pick(random, ['plain', 'plain', 'plain', 'once', 'recipe', 'set-up']);
  const broken = chance(random, 0.2) ? world.machines : [...new Set([1, 2].map(() => pick(random, world.machines)))];
  const failMs = pick(random, [5, 300, 8_000]);
  for (const machine of broken)
    machine.quirk = ({ spec }) =>
      spec.argv[0] === 'encode' ? { ms: failMs, outcome: kind === 'set-up' ? failedSetup : exitCode1 } : null;
  const isShared = chance(random, 0.4);
  const memory = { peakBytes: gibibyte / 2, delayMs: 0, growMs: 2_000 };
  if (isShared)
    await submitTasks(world, equalTasks(12, 30_000, { memory }), assignedBy(way), pick(random, world.machines));
  const tasks = equalTasks(pick(random, [1, 4, 7, 24, 24, 80]), pick(random, [50, 3_000, 20_000]));
  // With another strategy, a `--once` job would go to the consensus log, which is not simulated.
  const options = kind === 'once' ? { once: true, ...assignedBy('balanced') } : assignedBy(way);
  const spec = { argv: ['encode'], repeatable: kind === 'recipe', ...options };
  const id = await submitTasks(world, tasks, spec, pick(random, world.machines));
  await world.pass(3_000_000, () => typeof world.machines[0]!.job(id)?.endedAt === 'number');

  const { state, endedAt } = world.machines[0]!.job(id)!;
  const runs = world.runsOf(id).filter(({ end }) => end !== 'requeued');
  const failures = broken.map(({ node }) => runs.filter((run) => run.node === node).length);
  const isHarmless = kind === 'recipe' || kind === 'set-up';
  const repeats = runs.length - tasks.length;
  const check = (holds: boolean, otherwise: string): void => void (holds || world.violate(`${kind}: ${otherwise}`));
  check(endedAt !== null, 'the job never ends');
  check(
    tasks.every((_, index) => world.runsOf(id, index).length > 0),
    'a task never ran',
  );
  check(isHarmless || repeats === 0 || Math.max(...failures) >= 5, 'fewer than five failures repeated a task');
  if (broken.length === slots.length) {
    check(repeats <= (isHarmless ? 2 * tasks.length : slots.length), `${repeats} repeats of what fails everywhere`);
    check(world.queue.now / 1_000 - Math.max(...runs.map(({ to }) => to)) < 2, 'the job fails late');
  } else {
    const isExcused = kind === 'once' || (!isHarmless && failures.some((count) => count > 0 && count < 5));
    check(isExcused || state === 'succeeded', `the job is ${state} after ${failures.join(' and ')} failures`);
    // Short tasks are queued ahead.
    if (tasks[0]!.workMs > 1_000)
      for (const [at, { node, hardware }] of broken.entries())
        check(failures[at]! < 5 + hardware.slots, `${node} was given ${failures[at]} tasks`);
  }
  world.end();
  return world.violations;
}

/** Runs a job of four rounds, and returns how many of its tasks the last machine ran. */
async function shareOfLast(world: JobWorld, spec: Partial<JobSpec>): Promise<number> {
  const id = await submitTasks(world, equalTasks(4 * world.machines[0]!.hardware.slots, 3_000), spec);
  await finish(world, id);
  return world.runsOf(id).filter(({ node }) => node === world.machines.at(-1)!.node).length;
}

/** "No estimate is permanent": a machine that was slow gets work again, but is left out while it stays slow. */
export async function simulateRecovery(seed: number, way: Way): Promise<readonly string[]> {
  const random = new RandomStreams(seed).named('recovery');
  const slots = pick(random, [1, 2, 2, 4, 16]);
  const world = await worldWith(
    Array.from({ length: 2 + random.below(2) }, () => machineWith(slots, 64)),
    seed,
  );
  const cause = (['warm-up', 'busy for a while', 'other script', 'later warm-up'] as const)[seed % 4];
  const interpreter = pick(random, [['sh', '-c'], ['python3', '-c'], ['python3'], ['conda', 'run']]);
  const rest = pick(random, [[], ['{index}']]);
  const specOf = (script: string) => ({ argv: [...interpreter, script, ...rest], ...assignedBy(way) });
  const machine = world.machines.at(-1)!;
  const slowMs = between(random, 30_000, 60_000);
  if (cause === 'later warm-up') await shareOfLast(world, specOf('a.py'));
  machine.quirk = () => ({ ms: slowMs });
  await shareOfLast(world, specOf('a.py'));
  if (cause === 'busy for a while' || cause === 'other script') {
    await shareOfLast(world, specOf('a.py'));
    // Decentralized assignment uses no estimates.
    for (let left = way === 'decentralized' ? 0 : 2; left > 0; left--)
      if ((await shareOfLast(world, specOf('a.py'))) > 0) world.violate('a slow machine delays job after job');
  }
  machine.quirk = null;
  if (cause === 'busy for a while') await world.pass(11 * slowMs);
  for (let job = 1; job <= 3; job++)
    if ((await shareOfLast(world, specOf(cause === 'other script' ? 'b.py' : 'a.py'))) < slots)
      world.violate(`${cause}: an idle, equal machine is left out of job ${job}`);
  world.end();
  return world.violations;
}

/** Returns whether both invariants held under all strategies. */
export async function runBroken(firstSeed: number, seeds: number, stopsAtFailure = false): Promise<boolean> {
  let failed = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++)
    for (const way of assignmentModes) {
      const [violation] = [...(await simulateBroken(seed, way)), ...(await simulateRecovery(seed, way))];
      if (violation === undefined) continue;
      console.log(`seed ${seed} FAILED, ${way}: ${violation}`);
      failed += 1;
      if (stopsAtFailure) return false;
    }
  console.log(`${seeds} seeds, ${failed} failed`);
  return failed === 0;
}
