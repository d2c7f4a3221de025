import type { JobId } from '../../../shared/domain/ids.ts';
import { assigners } from '../../../shared/domain/task.ts';
import { supportedLevel } from '../../../src-main/core/levels/feature-levels.ts';
import { needsSubmitter } from '../../../src-main/core/tasks/job.ts';
import { waitingFor } from '../../../src-main/core/tasks/placement.ts';
import { between, chance, exponential, Forks, pick } from '../forks.ts';
import { simulateHousehold } from './household.ts';
import type { SimMachine } from './sim-machine.ts';
import { JobWorld, names, type ProgramRun } from './world.ts';

/** The mean time between troubles of each kind. */
interface Weather {
  readonly crashMs?: number;
  readonly sleepMs?: number;
  readonly wifiMs?: number;
  /** The machines fall into two groups that do not hear each other. */
  readonly cutMs?: number;
}

export const weathers: Readonly<Record<string, Weather>> = {
  'nothing happens': {},
  'sleep and Wi-Fi drops': { sleepMs: 120_000, wifiMs: 120_000 },
  partitions: { cutMs: 90_000 },
  'all of it, and crashes': { crashMs: 60_000, sleepMs: 60_000, wifiMs: 60_000, cutMs: 90_000 },
};

export const ways = ['coordinator', ...assigners] as const;

const stormMs = 600_000;
const idleSecondsMax = 10;

/** Six jobs from random machines during ten minutes of trouble. After that nothing goes wrong, and all must end. */
export async function simulateJobs(seed: number, way: (typeof ways)[number], weather: Weather, level = supportedLevel) {
  const random = new Forks(seed).named('troubles');
  const world = new JobWorld(seed, names.slice(0, 2 + random.below(5)), 1 + random.below(3), level);
  const { queue, streams, machines } = world;
  const every = (meanMs: number | undefined, trouble: (machine: SimMachine) => void): void => {
    for (let at = 0; meanMs !== undefined && (at += exponential(random, meanMs)) < stormMs;) {
      const machine = pick(random, machines);
      queue.at(at, () => machine.isAwake && machine.isOnline && trouble(machine));
    }
  };
  every(weather.sleepMs, (machine) => machine.sleep(exponential(random, 60_000)));
  every(weather.wifiMs, (machine) => machine.dropWifi(exponential(random, 20_000)));
  every(weather.crashMs, (machine) => {
    machine.crash();
    queue.after(exponential(random, 20_000), () => machine.start());
  });
  every(weather.cutMs, () => {
    streams.cut(machines.filter(() => chance(random, 0.5)).map(({ node }) => node));
    queue.after(exponential(random, 60_000), () => streams.cut([]));
  });
  const accepted: JobId[] = [];
  for (let count = 0; count < 6; count++)
    queue.at(between(random, 1_000, stormMs / 2), () => {
      const machine = pick(random, machines);
      const isStrict = way === 'balanced' && count < 2 && level === supportedLevel;
      const limits = !isStrict ? { retries: 5 } : count === 0 ? { once: true } : { atOnce: 2 };
      const change = { ...limits, ...(way === 'coordinator' ? {} : { assign: way }) };
      if (machine.isAwake)
        void machine.submit(1 + random.below(20), 10 + random.below(50), change).then((id) => id && accepted.push(id));
    });
  const idleSeconds = new Map<SimMachine, number>();
  while (queue.now < 6 * stormMs && (queue.now < stormMs || !world.isSettled)) {
    await world.pass(1_000);
    for (const machine of machines) {
      idleSeconds.set(machine, isIdle(world, machine) ? (idleSeconds.get(machine) ?? 0) + 1 : 0);
      // A longer wait is only wrong if no second trouble has come on top of the first.
      if (idleSeconds.get(machine) === 2 * idleSecondsMax && level === supportedLevel)
        world.violate(`${machine.node} idles while a task waits`);
    }
  }
  if (!world.isSettled) world.violate('the machines do not agree that all jobs have ended');
  const jobs = accepted.map((id) => machines[0]?.job(id));
  for (const [at, job] of jobs.entries())
    if (
      job?.state !== 'succeeded' &&
      !(job?.spec.once === true && weather.crashMs !== undefined) &&
      level === supportedLevel
    )
      world.violate(`job ${accepted[at]} is ${job?.state ?? 'gone'}`);
  const seconds = (runs: readonly ProgramRun[]): number => runs.reduce((sum, run) => sum + run.seconds, 0);
  world.end();
  return {
    violations: world.violations,
    seconds: seconds(world.runs),
    wastedSeconds: seconds(world.runs.filter((run) => run.end !== 'failed' && !world.isAccepted(run))),
  };
}

/** Whether it has a free slot and knows of a task that nobody has started. */
const isIdle = ({ slots }: JobWorld, { isAwake, isOnline, programs, jobs }: SimMachine): boolean =>
  isAwake &&
  isOnline &&
  programs.size < slots &&
  (jobs?.stores.all ?? []).some((store) =>
    waitingFor(store.state).some((job) => !needsSubmitter(job, store) && job.touched.size < job.taskCount),
  );

/** Prints a line for each kind of trouble and way of assigning. Returns whether all rules held. */
export async function runJobs(firstSeed: number, seeds: number): Promise<boolean> {
  let failed = 0;
  for (const [name, weather] of Object.entries(weathers))
    for (const way of ways) {
      let [all, wasted] = [0, 0];
      for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
        const { violations, seconds, wastedSeconds } = await simulateJobs(seed, way, weather);
        all += seconds;
        wasted += wastedSeconds;
        failed += violations.length;
        if (violations.length > 0) console.log(`seed ${seed} FAILED, ${way}, ${name}: ${violations[0]}`);
      }
      console.log(
        `${name}, ${way}: ${((100 * wasted) / all).toFixed(1)} % of ${Math.round(all / 60)} task minutes wasted`,
      );
    }
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const { unusedPercent, longestIdleSeconds } = (await simulateHousehold(seed)).figures;
    console.log(`household ${seed}: ${unusedPercent} % wasted, a slot idled for at most ${longestIdleSeconds} s`);
  }
  return failed === 0;
}
