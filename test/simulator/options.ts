import type { Random } from '../../src-main/core/machine/random.ts';
import type { NodeTiming } from '../../src-main/core/machine/timing.ts';
import { between, chance, type RandomStreams } from './random-streams.ts';

/** The parameters of one seed's world. Many rates are zero in many seeds (swarm testing). */
export interface SimOptions {
  readonly nodes: number;
  readonly faultPhaseMs: number;
  /** Clients do so little that most renewals get no log entry. */
  readonly isMostlyIdle: boolean;
  /** Overrides of the default timers. */
  readonly timing: Partial<NodeTiming>;
  readonly network: {
    readonly delayMs: number;
    readonly jitterMs: number;
    readonly loss: number;
    readonly duplicate: number;
    readonly reorder: number;
    /** Mean time between partitions; 0 for none. */
    readonly partitionEveryMs: number;
    readonly oneWayShare: number;
    readonly flapEveryMs: number;
    /** Mean time between faults in which a machine loses all its connections at once; 0 for none. */
    readonly unplugEveryMs: number;
    /** Mean time between partitions that follow the coordinator; 0 for none. */
    readonly pursuitEveryMs: number;
  };
  readonly disk: {
    readonly syncMs: number;
    readonly slowEveryMs: number;
    readonly failEveryMs: number;
    /** Mean time between power cuts that leave a corrupted record on disk. */
    readonly rotEveryMs: number;
    /** Mean time between disks filling up temporarily. */
    readonly fullEveryMs: number;
    readonly tearShare: number;
  };
  readonly machine: {
    readonly crashEveryMs: number;
    readonly downMs: number;
    /** Mean time between simultaneous crashes of several machines. */
    readonly outageEveryMs: number;
    readonly sleepEveryMs: number;
    readonly sleepMs: number;
    readonly drift: number;
    readonly jumpEveryMs: number;
    /** Mean time between faults in which a bad time server shifts all clocks in small steps; 0 for none. */
    readonly badTimeServerEveryMs: number;
    /** Mean time between advancing every machine's calendar by an hour; 0 if calendars follow the clocks. */
    readonly hourEveryMs: number;
    /** Mean time between coordinator hand-overs. */
    readonly handOverEveryMs: number;
  };
  readonly upheaval: {
    /** How long a learner must be stable before it replaces a silent voter. The default is ten minutes. */
    readonly voterStableMs: number;
    /** How long a voter may be silent when losing one more would lose the quorum. The default is ten seconds. */
    readonly voterSilentMs: number;
    /** Mean time between lost state directories; 0 for none. */
    readonly wipeEveryMs: number;
    /** Mean time between disks being restored from a backup. */
    readonly restoreEveryMs: number;
    /** Mean time between announced sleeps or shutdowns. */
    readonly departEveryMs: number;
    /** Mean time between removals of a member, which is later readmitted. */
    readonly removeEveryMs: number;
    /** The same for removals that first move the member's vote. */
    readonly removeVoterEveryMs: number;
  };
  /** The index of a machine that has the observer role but attempts everything anyway; null for none. */
  readonly observer: number | null;
  /** Settings for a swarm that runs two versions of Skein. */
  readonly versions: {
    /** The fraction of machines that start with the older version; 0 for none. */
    readonly olderShare: number;
    /** The fraction of their restarts that include an update. */
    readonly updateShare: number;
    /** Mean time between updates at other moments; 0 for none. */
    readonly updateEveryMs: number;
    /** Mean time between downgrades to the older version. */
    readonly downgradeEveryMs: number;
    /** After the fault phase, update only the machines that cannot continue otherwise. */
    readonly endsMixed: boolean;
    /** The fraction of jobs from the newer version that have a priority. */
    readonly priorityShare: number;
  };
  readonly work: {
    readonly lockEveryMs: number;
    readonly lockNames: number;
    /** Mean time between bursts of clients on one machine that repeatedly take the same lock; 0 for none. */
    readonly returningClientsEveryMs: number;
    readonly jobEveryMs: number;
    readonly taskMs: number;
    /** Mean time between linearizable reads of one machine; 0 for none. */
    readonly readEveryMs: number;
    /** Mean time between rank pin changes from one machine; 0 for none. */
    readonly pinEveryMs: number;
    readonly failShare: number;
    readonly lockedJobShare: number;
    readonly cancelShare: number;
    readonly kvEveryMs: number;
    /** Mean time between renewals of one session that arrive just as it expires; 0 for none. */
    readonly lateRenewalEveryMs: number;
    /** The fraction of results that are reported a second time later. */
    readonly repeatedResultShare: number;
  };
}

const maybe = (random: Random, probability: number, low: number, high: number): number => {
  const value = between(random, low, high);
  return chance(random, probability) ? value : 0;
};

export function drawOptions(forks: RandomStreams): SimOptions {
  const sizes = forks.named('options/size');
  const network = forks.named('options/network');
  const disk = forks.named('options/disk');
  const diskFaults = forks.named('options/disk-troubles');
  const machine = forks.named('options/machine');
  const work = forks.named('options/work');
  const upheaval = forks.named('options/upheaval');
  const small = 1 + sizes.below(6);
  const kv = forks.named('options/kv');
  const repeats = forks.named('options/repeats');
  const renewals = forks.named('options/renewals');
  return {
    // Five voters need seven machines.
    nodes: chance(upheaval, 0.08) ? 7 : small,
    faultPhaseMs: between(sizes, 60_000, 240_000),
    isMostlyIdle: false,
    // These swarms are too small to batch messages to learners, unless the threshold is lowered.
    timing: chance(forks.named('options/crowd'), 0.4) ? { largeSwarmFrom: 0 } : {},
    network: {
      delayMs: between(network, 0.1, 30),
      jitterMs: maybe(network, 0.6, 0, 200),
      loss: maybe(network, 0.5, 0, 0.2),
      duplicate: maybe(network, 0.4, 0, 0.1),
      reorder: maybe(network, 0.4, 0, 0.2),
      partitionEveryMs: maybe(network, 0.5, 5_000, 40_000),
      oneWayShare: maybe(network, 0.5, 0, 1),
      flapEveryMs: maybe(network, 0.4, 3_000, 30_000),
      pursuitEveryMs: maybe(forks.named('options/pursuit'), 0.25, 5_000, 20_000),
      unplugEveryMs: maybe(forks.named('options/unplug'), 0.3, 3_000, 30_000),
    },
    disk: {
      syncMs: between(disk, 0.1, 20),
      slowEveryMs: maybe(disk, 0.3, 5_000, 40_000),
      failEveryMs: maybe(disk, 0.2, 30_000, 120_000),
      rotEveryMs: maybe(diskFaults, 0.3, 10_000, 60_000),
      fullEveryMs: maybe(diskFaults, 0.3, 5_000, 60_000),
      tearShare: maybe(disk, 0.5, 0, 1),
    },
    machine: {
      crashEveryMs: maybe(machine, 0.6, 5_000, 60_000),
      downMs: between(machine, 200, 15_000),
      outageEveryMs: maybe(machine, 0.3, 20_000, 90_000),
      sleepEveryMs: maybe(machine, 0.3, 10_000, 60_000),
      sleepMs: between(machine, 500, 40_000),
      drift: maybe(machine, 0.5, 0, 0.01),
      jumpEveryMs: maybe(machine, 0.3, 10_000, 60_000),
      badTimeServerEveryMs: maybe(forks.named('options/misled'), 0.25, 15_000, 60_000),
      hourEveryMs: maybe(forks.named('options/hours'), 0.5, 1_000, 15_000),
      handOverEveryMs: maybe(machine, 0.5, 3_000, 40_000),
    },
    upheaval: {
      voterStableMs: between(upheaval, 2_000, 20_000),
      voterSilentMs: between(forks.named('options/silence'), 1_000, 10_000),
      wipeEveryMs: maybe(upheaval, 0.4, 8_000, 40_000),
      restoreEveryMs: maybe(upheaval, 0.3, 8_000, 40_000),
      departEveryMs: maybe(upheaval, 0.4, 4_000, 30_000),
      removeEveryMs: maybe(upheaval, 0.3, 10_000, 40_000),
      removeVoterEveryMs: maybe(forks.named('options/voter-removals'), 0.1, 3_000, 20_000),
    },
    observer: drawObserver(forks.named('options/observer')),
    versions: drawVersions(forks.named('options/versions')),
    work: {
      lockEveryMs: between(work, 300, 4_000),
      lockNames: 1 + work.below(3),
      returningClientsEveryMs: maybe(forks.named('options/comings'), 0.5, 1_000, 15_000),
      jobEveryMs: between(work, 1_000, 10_000),
      taskMs: between(work, 50, 6_000),
      failShare: maybe(work, 0.5, 0, 0.4),
      lockedJobShare: maybe(work, 0.4, 0, 0.5),
      cancelShare: maybe(work, 0.3, 0, 0.2),
      readEveryMs: maybe(work, 0.7, 50, 3_000),
      pinEveryMs: maybe(work, 0.4, 5_000, 60_000),
      kvEveryMs: between(kv, 300, 5_000),
      repeatedResultShare: maybe(repeats, 0.3, 0, 0.3),
      lateRenewalEveryMs: maybe(renewals, 0.3, 1_000, 15_000),
    },
  };
}

/** Options for a run with random faults only. Some of these worlds are mostly idle, and their renewals often late. */
export function drawStormOptions(forks: RandomStreams): SimOptions {
  const drawn = drawOptions(forks);
  if (!chance(forks.named('options/idle'), 0.15)) return drawn;
  const rare = { lockEveryMs: 60_000, jobEveryMs: 120_000, kvEveryMs: 60_000, returningClientsEveryMs: 0 };
  return { ...drawn, isMostlyIdle: true, work: { ...drawn.work, ...rare, lateRenewalEveryMs: 15_000 } };
}

/** All machines run the current version, and jobs have no priorities. */
export const singleVersionOptions: SimOptions['versions'] = {
  olderShare: 0,
  updateShare: 0,
  updateEveryMs: 0,
  downgradeEveryMs: 0,
  endsMixed: false,
  priorityShare: 0,
};

const drawObserver = (random: Random): number | null => (chance(random, 0.3) ? random.below(4) : null);

function drawVersions(random: Random): SimOptions['versions'] {
  if (!chance(random, 0.3)) return singleVersionOptions;
  return {
    olderShare: between(random, 0.2, 1),
    updateShare: maybe(random, 0.6, 0, 0.6),
    updateEveryMs: maybe(random, 0.7, 3_000, 30_000),
    downgradeEveryMs: maybe(random, 0.3, 10_000, 60_000),
    endsMixed: chance(random, 0.3),
    priorityShare: between(random, 0.1, 0.9),
  };
}

/** Options for a run with memory corruption on one machine: enough machines to outvote it, and no other data loss. */
export function drawCorruptionOptions(forks: RandomStreams): SimOptions {
  const drawn = drawRecoveryOptions(forks);
  return { ...drawn, nodes: 3 + forks.named('options/alteration').below(3), faultPhaseMs: 2 * drawn.faultPhaseMs };
}

/**
 * Options for a forced recovery run. The random faults are crashes, sleep and slow networks; only the recovery scenario
 * loses machines.
 */
export function drawRecoveryOptions(forks: RandomStreams): SimOptions {
  const drawn = drawOptions(forks);
  const none = { wipeEveryMs: 0, restoreEveryMs: 0, departEveryMs: 0, removeEveryMs: 0, removeVoterEveryMs: 0 };
  return {
    ...drawn,
    nodes: 2 + forks.named('options/drill').below(4),
    network: { ...drawn.network, partitionEveryMs: 0, pursuitEveryMs: 0, unplugEveryMs: 0 },
    disk: { ...drawn.disk, failEveryMs: 0, rotEveryMs: 0 },
    upheaval: { ...drawn.upheaval, ...none },
    // A forced new quorum may roll back to before a feature level was raised.
    versions: singleVersionOptions,
  };
}
