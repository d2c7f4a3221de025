import type { JobId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { between, pick, RandomStreams } from '../random-streams.ts';
import type { JobWorld, SimHardware, SimTask } from './job-world.ts';
import { assignedBy, machineWith } from './load.ts';
import { checkMemory } from './memory-invariants.ts';
import { assignmentModes } from './run.ts';
import { gibibyte } from './sim-memory.ts';
import { submitTasks, worldWith } from './speedup.ts';

export const mixes = [...assignmentModes, 'a mix'] as const;
type Mix = (typeof mixes)[number];

/** Machines with a core for each slot, and the given number of graphics cards each. */
export async function worldWithCards(hardware: readonly SimHardware[], cards: number, seed = 1): Promise<JobWorld> {
  const world = await worldWith(hardware, seed);
  const vram = Array.from({ length: cards }, () => 8 * gibibyte);
  const common = { os: 'linux', arch: 'x64', processor: '', diskBytes: 2 ** 40, graphics: [], tags: [], vram };
  for (const {
    node,
    memory,
    hardware: { slots },
  } of world.machines)
    world.consensus.inventory.record(node, { ...common, cores: slots, memoryBytes: memory.totalBytes }, () => true);
  checkMemory(world);
  world.checksResults = false;
  return world;
}

/** Tasks whose lengths differ by up to 30 % from `workMs`, so that they do not end together. */
export const tasksAround = (
  world: JobWorld,
  count: number,
  workMs: number,
  gibibytes = 0.001,
  inputBytes = 0,
): SimTask[] =>
  Array.from({ length: Math.ceil(count) }, () => ({
    workMs: workMs * between(world.random, 0.7, 1.3),
    inputBytes,
    resultBytes: 0,
    memory: { peakBytes: gibibytes * gibibyte, delayMs: 0, growMs: Math.min(workMs / 2, 1_500 * gibibytes) },
  }));

/** Passes time until a task of the job has started, and returns whether that took at most `ms`. */
export async function startsWithin(world: JobWorld, job: JobId, ms: number): Promise<boolean> {
  const hasStarted = (): boolean => world.runsOf(job).length > 0;
  await world.pass(ms, hasStarted);
  return hasStarted();
}

function drawsFor(seed: number, mix: Mix) {
  const random = new RandomStreams(seed).named('fairness');
  const ways = [0, 1].map((at) => assignedBy(mix === 'a mix' ? assignmentModes[(seed + at) % 3]! : mix));
  return { random, ways };
}

/**
 * "Room is reserved for the task whose turn it is": beside a sweep that fills the swarm, a task that needs a whole
 * machine's worth of something starts within three of the sweep's task lengths, and the other machines stay busy.
 */
export async function simulateWideTask(seed: number, mix: Mix): Promise<readonly string[]> {
  const { random, ways } = drawsFor(seed, mix);
  const width = (['slots', 'cores', 'declared memory', 'learned memory', 'cards'] as const)[seed % 5]!;
  const slots = pick(random, [4, 4, 8, 8, 16, 64]);
  const workMs = between(random, 10_000, 30_000);
  const hardware = Array.from({ length: 2 + random.below(2) }, () => machineWith(slots, 8));
  const world = await worldWithCards(hardware, 4, seed);
  const [narrow, wide]: readonly Partial<JobSpec>[] = {
    slots: [{}, { slots }],
    cores: [{}, { cores: slots }],
    'declared memory': [{ memoryBytes: gibibyte }, { memoryBytes: 7 * gibibyte }],
    'learned memory': [{}, { argv: ['model'] }],
    cards: [{ gpus: 1 }, { gpus: 4 }],
  }[width];
  const isHeavy = width === 'learned memory';
  const submitter = pick(random, world.machines);
  const urgency = pick(random, [{}, { priority: 'high' } as const]);
  const submitWide = () =>
    submitTasks(
      world,
      tasksAround(world, 1, 15_000, isHeavy ? 5.5 : undefined),
      { ...wide, ...urgency, ...ways[1] },
      submitter,
    );
  if (isHeavy) {
    await submitWide();
    await world.pass(60_000);
  }
  const tasks = tasksAround(
    world,
    8 * slots * hardware.length,
    workMs,
    isHeavy ? 1 : undefined,
    pick(random, [0, 0, 200_000]),
  );
  await submitTasks(world, tasks, { ...narrow, ...ways[0] });
  await world.pass(between(random, 0.5, 2.5) * workMs);
  world.watchers.push({
    ended({ jobs }) {
      const holders = jobs!.view
        .placement()
        .reservations()
        .map(({ job }) => job.id);
      if (new Set(holders).size < holders.length) world.violate('a job has reserved room on several machines');
    },
  });
  const before = world.machines.map(({ programs }) => programs.size);
  if (!(await startsWithin(world, await submitWide(), 3 * workMs)))
    world.violate(`a task that is wide in ${width} starves`);
  const cleared = world.machines.filter(({ programs }, at) => programs.size <= before[at]! / 4);
  if (cleared.length > 1)
    world.violate(`${cleared.length} machines were cleared for one task that is wide in ${width}`);
  world.end();
  return world.violations;
}

/** "Equal submitters get equal shares of the scarce resource", within a tenth, however long their tasks are. */
export async function simulateShares(seed: number, mix: Mix) {
  const { random, ways } = drawsFor(seed, mix);
  const scarce = (['cards', 'slots', 'memory', 'cores'] as const)[seed % 4]!;
  const slots = { cards: 16, slots: pick(random, [1, 2, 3, 5]), memory: 64, cores: 4 }[scarce];
  const cards = pick(random, [1, 1, 3]);
  const workers = pick(random, [1, 1, 2]);
  const world = await worldWithCards(
    [0, 1, 2].map((at) => machineWith(at < workers ? slots : 0, 8)),
    cards,
    seed,
  );
  const longMs = between(random, 15_000, 25_000);
  const ratio = pick(random, [1, 2, 5]);
  const lengths = pick(random, [
    [longMs, longMs / ratio],
    [longMs / ratio, longMs],
  ]);
  const sizes = [1, scarce === 'memory' ? 2 : scarce === 'cores' ? pick(random, [2, 4]) : 1];
  const units = workers * { cards, slots, memory: 6, cores: slots }[scarce];
  const spanMs = 30 * longMs;
  const jobs: JobId[] = [];
  for (const [at, size] of sizes.entries()) {
    const tasks = tasksAround(
      world,
      (0.8 * units * spanMs) / size / lengths[at]!,
      lengths[at]!,
      scarce === 'memory' ? size : undefined,
    );
    const needs = { cards: { gpus: 1 }, slots: {}, memory: {}, cores: { cores: size } }[scarce];
    jobs.push(await submitTasks(world, tasks, { ...needs, ...ways[at] }, world.machines[at]));
    await world.pass(2 * longMs);
  }
  const from = world.queue.now / 1_000;
  await world.pass(spanMs);
  const [first = 0, second = 0] = jobs.map((id, at) =>
    world
      .runsOf(id)
      .reduce(
        (sum, run) =>
          sum +
          sizes[at]! * Math.max(0, (run.end === null ? world.queue.now / 1_000 : run.to) - Math.max(from, run.from)),
        0,
      ),
  );
  const deviation = Math.abs(first - second) / (first + second);
  if (!(deviation <= 0.1))
    world.violate(`two submitters got ${Math.round(first)} and ${Math.round(second)} s of ${units} ${scarce}`);
  world.end();
  return { violations: world.violations, deviation, busy: (1_000 * (first + second)) / units / spanMs };
}

/** Prints how far shares were from equal under each strategy. Returns whether all invariants held. */
export async function runFairness(firstSeed: number, seeds: number, stopsAtFailure = false): Promise<boolean> {
  let failed = 0;
  for (const mix of mixes) {
    const results = [];
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const shares = await simulateShares(seed, mix);
      results.push(shares);
      const violations = [...shares.violations, ...(await simulateWideTask(seed, mix))];
      if (violations.length === 0) continue;
      console.log(`seed ${seed} FAILED, ${mix}: ${violations[0]}`);
      failed += 1;
      if (stopsAtFailure) return false;
    }
    const worst = 100 * Math.max(...results.map(({ deviation }) => deviation));
    const busy = 100 * Math.min(...results.map((result) => result.busy));
    console.log(
      `${mix}: shares within ${worst.toFixed(1)} % of equal, the scarce resource at least ${busy.toFixed(0)} % in use`,
    );
  }
  console.log(`${seeds} seeds, ${failed} failed`);
  return failed === 0;
}
