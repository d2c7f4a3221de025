import type { JobId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { summarizeSizes } from '../../../src-main/core/tasks/task-sizes.ts';
import { between, chance, pick, RandomStreams } from '../random-streams.ts';
import { JobWorld, simMachineNames, type SimHardware, type SimTask } from './job-world.ts';

export interface Situation {
  /** The first machine submits. */
  readonly machines: readonly SimHardware[];
  readonly tasks: readonly SimTask[];
  readonly spec?: Partial<JobSpec>;
}

export const megabits = (perSecond: number): number => 125 * perSecond;
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export async function worldWith(machines: readonly SimHardware[], seed = 1): Promise<JobWorld> {
  const world = new JobWorld(seed, simMachineNames.slice(0, machines.length), machines);
  for (const machine of world.machines) machine.copiesInputs = false;
  await world.pass(8_000);
  return world;
}

/** Submits a job with these tasks, and returns its number. */
export async function submitTasks(
  world: JobWorld,
  tasks: readonly SimTask[],
  spec: Partial<JobSpec> = {},
  submitter = world.machines[0]!,
): Promise<JobId> {
  const name = `job ${world.tasks.size}`;
  world.tasks.set(name, tasks);
  const files = { id: name, sharedBytes: 0, ...summarizeSizes(tasks.map(({ inputBytes }) => inputBytes)) };
  let id: JobId | null = null;
  void submitter
    .submit(tasks.length, 0, { name, argv: [name], policy: 'fastest', files, ...spec })
    .then((accepted) => (id = accepted));
  await world.pass(10_000, () => id !== null);
  return id!;
}

/** Runs a first job in a new swarm. */
export async function runSituation({ machines, tasks, spec }: Situation, seed = 1) {
  const world = await worldWith(machines, seed);
  const from = world.queue.now;
  const id = await submitTasks(world, tasks, spec);
  const job = () => world.machines[0]!.job(id)!;
  await world.pass(36_000_000, () => job().endedAt !== null);
  if (job().state !== 'succeeded') world.violate(`the job is ${job().state}`);
  if (spec?.race !== true && world.runs.length > tasks.length) world.violate('a task started twice');
  return { world, job: job(), ms: world.queue.now - from };
}

/** The time that `xargs -P` takes on the submitter. */
export function aloneMs({ machines: [submitter], tasks }: Situation): number {
  const slots = Array.from({ length: submitter!.slots }, () => 0);
  for (const { workMs } of tasks) slots.sort((left, right) => left - right)[0]! += workMs / submitter!.speed;
  return Math.max(...slots);
}

/**
 * No schedule is faster than this. Tasks count as divisible, but a machine only works on those that it could complete in
 * time, not before its first input has arrived, and no faster than the links bring it work.
 */
export function lowerBoundMs({ machines: [submitter, ...others], tasks }: Situation): number {
  const bytesOf = ({ inputBytes, resultBytes }: SimTask): number => Math.max(1, inputBytes, resultBytes);
  const densestFirst = tasks.toSorted((one, other) => other.workMs / bytesOf(other) - one.workMs / bytesOf(one));
  const workThrough = (bytes: number): number =>
    sum(
      densestFirst.map((task) => task.workMs * Math.max(0, Math.min(1, (bytes -= bytesOf(task)) / bytesOf(task) + 1))),
    );
  const transferMs = (task: SimTask, machine: SimHardware): number =>
    machine === submitter
      ? 0
      : (task.inputBytes + task.resultBytes) / Math.min(machine.bytesPerMs, submitter!.bytesPerMs);
  const isEnough = (ms: number): boolean => {
    const fits = (task: SimTask, machine: SimHardware) => transferMs(task, machine) + task.workMs / machine.speed <= ms;
    const capacityOf = (machine: SimHardware): number => {
      const possible = tasks.filter((task) => fits(task, machine));
      const idleMs = Math.min(ms, ...possible.map((task) => transferMs(task, machine)));
      return Math.min((ms - idleMs) * machine.slots * machine.speed, sum(possible.map(({ workMs }) => workMs)));
    };
    const remote = sum(others.map((machine) => Math.min(capacityOf(machine), workThrough(ms * machine.bytesPerMs))));
    return (
      tasks.every((task) => [submitter!, ...others].some((machine) => fits(task, machine))) &&
      capacityOf(submitter!) + Math.min(remote, workThrough(ms * submitter!.bytesPerMs)) >=
        sum(tasks.map(({ workMs }) => workMs)) - 1
    );
  };
  let low = 0;
  let high = 1e9;
  while (high - low > 1) [low, high] = isEnough((low + high) / 2) ? [low, (low + high) / 2] : [(low + high) / 2, high];
  return high;
}

/**
 * Two to five unequal machines and one job. What nothing shows beforehand, a machine that is slow at just this work or
 * results larger than the inputs, comes with `--race`.
 */
export function randomSituation(seed: number): Situation {
  const random = new RandomStreams(seed).named('household');
  const spread = (low: number, high: number): number => Math.exp(between(random, Math.log(low), Math.log(high)));
  const race = chance(random, 0.5);
  const machines = Array.from({ length: 2 + random.below(4) }, (_, at): SimHardware => {
    const speed = at === 0 ? 1 : spread(0.08, 3);
    const surprise = race && at > 0 && chance(random, 0.2) ? spread(2, 20) : 1;
    const bytesPerMs = megabits(pick(random, at === 0 ? [20, 50, 200, 1_000] : [50, 200, 1_000, 1_000]));
    return {
      slots: pick(random, [1, 2, 2, 4]),
      speed: speed / surprise,
      probe: speed * spread(0.95, 1.05),
      bytesPerMs,
    };
  });
  const workMs = spread(500, 30_000);
  const inputBytes = spread(2e5, 1e8);
  const sizeRange = pick(random, [1, 1.3, 4]);
  const resultShare = pick(random, race ? [0, 0.3, 1, 3] : [0, 0.1, 0.3]);
  const tasks = Array.from({ length: Math.round(spread(1, 200)) }, (): SimTask => {
    const size = spread(1 / sizeRange, sizeRange);
    return {
      workMs: workMs * size * spread(0.9, 1.1),
      inputBytes: Math.round(inputBytes * size),
      resultBytes: Math.round(inputBytes * size * resultShare),
    };
  });
  return { machines, tasks, spec: race ? { race } : {} };
}

export async function simulateSpeedup(seed: number) {
  const situation = randomSituation(seed);
  const { world, ms } = await runSituation(situation, seed);
  world.end();
  const alone = aloneMs(situation);
  if (ms > 1.1 * alone + 2_000)
    world.violate(`the swarm takes ${Math.round(ms)} ms, the submitter alone ${Math.round(alone)} ms`);
  const tasksPerSlot = situation.tasks.length / sum(situation.machines.map(({ slots }) => slots));
  return { seed, violations: world.violations, overBound: ms / lowerBoundMs(situation), tasksPerSlot };
}

/** With fewer tasks per slot, no schedule comes near a bound that divides tasks. */
export const manyTasksPerSlot = 5;

/** Prints how the households compare with the lower bound. Returns whether none was slower than its submitter alone. */
export async function runSpeedup(firstSeed: number, seeds: number): Promise<boolean> {
  const results = [];
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) results.push(await simulateSpeedup(seed));
  const failed = results.filter(({ violations }) => violations.length > 0);
  for (const { seed, violations } of failed) console.log(`seed ${seed} FAILED: ${violations[0]}`);
  console.log(`${seeds - failed.length} of ${seeds} households within 1.1 × the submitter alone, plus 2 s`);
  for (const least of [0, manyTasksPerSlot]) {
    const group = results
      .filter(({ tasksPerSlot }) => tasksPerSlot >= least)
      .sort((one, other) => other.overBound - one.overBound);
    const within = group.filter(({ overBound }) => overBound <= 1.2).length;
    const worst = group.slice(0, 5).map(({ seed, overBound }) => `${overBound.toFixed(2)} (seed ${seed})`);
    console.log(
      `${least === 0 ? 'all jobs' : `from ${least} tasks per slot`}: ${within} of ${group.length} within 1.2 × the lower bound, median ${group[group.length >> 1]?.overBound.toFixed(2)}, worst ${worst.join(', ')}`,
    );
  }
  return failed.length === 0;
}
