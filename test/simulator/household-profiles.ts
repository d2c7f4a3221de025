import type { Random } from '../../src-main/core/machine/random.ts';
import { lanTiming, type NodeTiming } from '../../src-main/core/machine/timing.ts';
import { between, chance } from './random-streams.ts';
import { singleVersionOptions, type SimOptions } from './options.ts';

export const hourMs = 3_600_000;

/** The periods of one day in which a machine is awake, in hours from midnight. They may extend into the next day. */
type AwakeHours = readonly (readonly [fromHour: number, toHour: number])[];

export interface UsageProfile {
  readonly windows: (random: Random, day: number) => AwakeHours;
  /** The fraction of departures that are a shutdown rather than sleep. */
  readonly shutDownShare: number;
  /** Whether the owner has pinned the machine as the home base. */
  readonly homeBase?: boolean;
}

const around = (random: Random, hour: number, spread: number): number => hour + (random.next() * 2 - 1) * spread;
const isWeekend = (day: number): boolean => day % 7 >= 5;

const alwaysOn: UsageProfile = { windows: () => [[0, 24]], shutDownShare: 1, homeBase: true };

const workLaptop: UsageProfile = {
  shutDownShare: 0.1,
  windows: (random, day) => {
    if (isWeekend(day)) return chance(random, 0.3) ? [[around(random, 11, 2), around(random, 15, 3)]] : [];
    const lunch = around(random, 12.5, 0.5);
    return [
      [around(random, 8.5, 1), lunch],
      [lunch + between(random, 0.3, 1), around(random, 17.5, 1.5)],
    ];
  },
};

const eveningLaptop: UsageProfile = {
  shutDownShare: 0.2,
  windows: (random, day) => {
    const evening: AwakeHours = [[around(random, 18.5, 1), around(random, 22.5, 1)]];
    return isWeekend(day) ? [[around(random, 10, 1.5), around(random, 13, 1)], ...evening] : evening;
  },
};

/** Opened for minutes, many times a day. */
const tablet: UsageProfile = {
  shutDownShare: 0,
  windows: (random) =>
    Array.from({ length: 2 + random.below(5) }, (_, index) => {
      const from = 7 + index * 2.5 + random.next();
      return [from, from + between(random, 0.05, 0.6)] as const;
    }),
};

const desktop: UsageProfile = {
  shutDownShare: 0.9,
  windows: (random) => [[around(random, 9, 1.5), around(random, 22, 1.5)]],
};

/**
 * The simulated households, each a list of its machines' usage profiles. The names match the table in
 * `docs/evidence.md`.
 */
export const households: Readonly<Record<string, readonly UsageProfile[]>> = {
  'always-on box and three laptops': [alwaysOn, workLaptop, eveningLaptop, eveningLaptop],
  'two laptops': [workLaptop, eveningLaptop],
  'desktop and laptop': [desktop, workLaptop],
  'dark at night': [desktop, desktop, desktop],
  family: [desktop, workLaptop, eveningLaptop, tablet],
  office: [workLaptop, workLaptop, workLaptop, workLaptop, workLaptop],
};

export interface Transition {
  readonly atMs: number;
  readonly machine: number;
  readonly awake: boolean;
}

export interface HouseholdRunOptions {
  readonly days: number;
  /** Machines never announce a departure, as when a lid closes or a battery dies without warning. */
  readonly silent: boolean;
}

/**
 * Periodic timers (heartbeats, retries, placement rounds) are slowed by this factor. Failure detection slows equally,
 * so availability is underestimated rather than overestimated.
 */
const timerFactor = 4;

const slowTiming: Partial<NodeTiming> = {
  heartbeatMs: timerFactor * lanTiming.heartbeatMs,
  suspectMs: timerFactor * lanTiming.suspectMs,
  answerMs: timerFactor * lanTiming.answerMs,
  tryMs: timerFactor * lanTiming.tryMs,
  quorumMs: timerFactor * lanTiming.quorumMs,
  retryMs: timerFactor * lanTiming.retryMs,
  // Machines that are not waiting for anything learn of commits in batches.
  commitNoticeMs: 200,
  placementMs: timerFactor * lanTiming.placementMs,
  sessionsMs: timerFactor * lanTiming.sessionsMs,
  voterSettleMs: timerFactor * lanTiming.voterSettleMs,
};

/** Options for a healthy LAN with everyday faults: occasional crashes, clock changes and slow disks. */
export const householdOptions = (drawn: SimOptions, machines: number): SimOptions => ({
  ...drawn,
  nodes: machines,
  timing: slowTiming,
  network: {
    ...drawn.network,
    delayMs: Math.min(drawn.network.delayMs, 5),
    jitterMs: Math.min(drawn.network.jitterMs, 20),
    loss: 0,
    duplicate: 0,
    reorder: 0,
    partitionEveryMs: 0,
    flapEveryMs: 0,
    unplugEveryMs: 0,
    pursuitEveryMs: 0,
  },
  disk: { ...drawn.disk, slowEveryMs: 600_000, failEveryMs: 0, rotEveryMs: 0, fullEveryMs: 0 },
  machine: {
    ...drawn.machine,
    crashEveryMs: 3_600_000,
    outageEveryMs: 0,
    sleepEveryMs: 0,
    jumpEveryMs: 600_000,
    badTimeServerEveryMs: 0,
    hourEveryMs: 0,
    handOverEveryMs: 0,
  },
  versions: singleVersionOptions,
  // One short scene stands for the start of a long period, so what normally takes minutes must happen within it.
  upheaval: {
    voterSilentMs: 10_000,
    voterStableMs: 15_000,
    wipeEveryMs: 0,
    restoreEveryMs: 0,
    departEveryMs: 0,
    removeEveryMs: 0,
    removeVoterEveryMs: 0,
  },
  // Rank pins are set once per household, not at random.
  work: {
    ...drawn.work,
    lockEveryMs: 20_000,
    jobEveryMs: 60_000,
    readEveryMs: 30_000,
    kvEveryMs: 30_000,
    pinEveryMs: 0,
  },
});

/** Returns all times at which a machine sleeps or wakes, in order. Overlapping waking periods are merged. */
export function drawTransitions(profiles: readonly UsageProfile[], days: number, random: Random): Transition[] {
  const transitions: Transition[] = [];
  profiles.forEach((profile, machine) => {
    let awakeUntilMs = -1;
    for (let day = 0; day < days; day++) {
      for (const [fromHour, toHour] of profile.windows(random, day)) {
        const fromMs = (day * 24 + fromHour) * hourMs;
        const toMs = (day * 24 + toHour) * hourMs;
        if (toMs <= awakeUntilMs || toMs <= fromMs) continue;
        if (fromMs > awakeUntilMs) {
          if (awakeUntilMs >= 0) transitions.push({ atMs: awakeUntilMs, machine, awake: false });
          transitions.push({ atMs: fromMs, machine, awake: true });
        }
        awakeUntilMs = toMs;
      }
    }
    if (awakeUntilMs >= 0 && awakeUntilMs < days * 24 * hourMs)
      transitions.push({ atMs: awakeUntilMs, machine, awake: false });
  });
  return transitions.sort((left, right) => left.atMs - right.atMs || left.machine - right.machine);
}
