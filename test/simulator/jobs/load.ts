import type { JobId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { between, chance, pick, RandomStreams } from '../random-streams.ts';
import type { JobWorld, SimHardware, SimTask } from './job-world.ts';
import { checkMemory, requeuedSeconds } from './memory-invariants.ts';
import { assignmentModes } from './run.ts';
import { gibibyte } from './sim-memory.ts';
import { megabits, submitTasks, worldWith } from './speedup.ts';

type Way = (typeof assignmentModes)[number];

export const assignedBy = (way: Way): Partial<JobSpec> => (way === 'coordinator' ? {} : { assign: way });

export const machineWith = (slots: number, gibibytes: number): SimHardware => ({
  slots,
  speed: 1,
  bytesPerMs: megabits(1_000),
  memoryBytes: gibibytes * gibibyte,
});

/** Passes time until the jobs have ended, for at most ten hours. */
export async function finish(world: JobWorld, ...jobs: readonly JobId[]): Promise<void> {
  await world.pass(36_000_000, () => jobs.every((id) => typeof world.machines[0]!.job(id)?.endedAt === 'number'));
}

/** One to four unequal machines, whose owners open and close large programs and submit heavy jobs that declare nothing. */
export async function simulateLoad(seed: number, way: Way) {
  const random = new RandomStreams(seed).named('load');
  const spread = (low: number, high: number): number => Math.exp(between(random, Math.log(low), Math.log(high)));
  const hardware = Array.from({ length: 1 + random.below(4) }, () => {
    const slots = pick(random, [2, 4, 8, 16, 16, 32, 64]);
    return machineWith(slots, Math.max(3, slots * pick(random, [0.25, 0.5, 1, 2])));
  });
  const world = await worldWith(hardware, seed);
  checkMemory(world);
  for (const { memory } of world.machines) {
    if (chance(random, 0.5)) continue;
    const fromMs = between(random, 0, 200_000);
    const share = between(random, 0.2, 0.6);
    world.queue.after(fromMs, () => memory.changeOwnerBytes(share * memory.totalBytes));
    world.queue.after(fromMs + between(random, 90_000, 200_000), () => memory.changeOwnerBytes(memory.totalBytes / 10));
  }
  const largestBytes = Math.max(...world.machines.map(({ memory }) => memory.totalBytes));
  const jobs: JobId[] = [];
  for (let left = 1 + random.below(3); left > 0; left--) {
    const workMs = spread(10_000, 90_000);
    const peakBytes = spread(0.05 * gibibyte, Math.min(8 * gibibyte, largestBytes / 4));
    const delayMs = pick(random, [0, 0, 0, 1_000, workMs / 10]);
    const range = pick(random, [1.02, 1.1, 1.4]);
    const growMs = Math.max((1_500 * peakBytes) / gibibyte, spread(1_000, workMs / 2));
    const tasks = Array.from({ length: Math.round(spread(16, 120)) }, (): SimTask => {
      const memory = { peakBytes: peakBytes * spread(1 / range, range), delayMs, growMs };
      return { workMs: growMs + workMs * spread(0.8, 1.2), inputBytes: 0, resultBytes: 0, memory };
    });
    jobs.push(await submitTasks(world, tasks, assignedBy(way), pick(random, world.machines)));
    await world.pass(between(random, 100, 60_000));
  }
  await finish(world, ...jobs);
  for (const id of jobs) {
    const state = world.machines[0]!.job(id)?.state;
    if (state !== 'succeeded') world.violate(`job ${id} is ${state}`);
  }
  world.end();
  const seconds = world.runs.reduce((sum, { from, to }) => sum + to - from, 0);
  return { violations: world.violations, seconds, requeuedSeconds: requeuedSeconds(world) };
}

/** Prints the time lost to requeuing under each strategy. Returns whether all invariants held. */
export async function runLoad(firstSeed: number, seeds: number, stopsAtFailure = false): Promise<boolean> {
  let failed = 0;
  for (const way of assignmentModes) {
    const results = [];
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const result = await simulateLoad(seed, way);
      result.violations.push(...(await simulateIdleHolder(seed, way)));
      results.push({ ...result, seed, percent: (100 * result.requeuedSeconds) / result.seconds });
      if (result.violations.length === 0) continue;
      console.log(`seed ${seed} FAILED, ${way}: ${result.violations[0]}`);
      failed += 1;
      if (stopsAtFailure) return false;
    }
    const [worst] = results.sort((one, other) => other.percent - one.percent);
    const mean = results.reduce((sum, { percent }) => sum + percent, 0) / seeds;
    const within = results.filter(({ percent }) => percent <= 5).length;
    console.log(
      `${way}: ${mean.toFixed(1)} % of task time lost to requeuing, at most 5 % in ${within} of ${seeds} households, worst ${worst!.percent.toFixed(1)} % (seed ${worst!.seed})`,
    );
  }
  console.log(`${seeds} seeds, ${failed} failed`);
  return failed === 0;
}

/**
 * Liveness: a task has given its memory back, or never needs what its command took before. It idles for days, or waits for a
 * second job that fits only into that memory. The second job must end within an hour.
 */
export async function simulateIdleHolder(seed: number, way: Way): Promise<readonly string[]> {
  const random = new RandomStreams(seed).named('idle');
  const world = await worldWith([machineWith(4, pick(random, [2, 8, 64]))], seed);
  checkMemory(world);
  const machine = world.machines[0]!;
  const curve = (share: number) => ({ peakBytes: share * machine.memory.totalBytes, delayMs: 0, growMs: 20_000 });
  const task = { workMs: 30_000, inputBytes: 0, resultBytes: 0, memory: curve(between(random, 0.5, 0.7)) };
  const spec = {
    ...assignedBy(way),
    argv: ['holder'],
    ...(chance(random, 0.3) && ({ once: true, assign: 'balanced' } as const)),
  };
  const hasShrunk = chance(random, 0.6);
  const waits = chance(random, 0.5);
  const restShare = pick(random, [0.001, 0.01, 0.2]);
  if (!hasShrunk) await finish(world, await submitTasks(world, [task], spec));
  const memory = hasShrunk
    ? { ...task.memory, shrinks: { atMs: 25_000, bytes: curve(restShare).peakBytes } }
    : curve(restShare);
  const second: JobId[] = [];
  const isDone = (): boolean => second.some((id) => machine.job(id)?.state === 'succeeded');
  await submitTasks(world, [{ ...task, memory, ...(waits ? { until: isDone } : { workMs: 3 * 86_400_000 }) }], spec);
  await world.pass(30_000);
  const heavy = { ...task, memory: curve(restShare < 0.1 ? pick(random, [0.5, 0.83]) : 0.5) };
  second.push(await submitTasks(world, [heavy, heavy], assignedBy(way)));
  await world.pass(3_600_000, isDone);
  if (!isDone()) world.violate(`job ${second[0]} waits for memory that is free`);
  world.end();
  return world.violations;
}
