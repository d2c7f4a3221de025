import { households } from './household-profiles.ts';
import type { HouseholdReport } from './household-timeline.ts';
import { simulate } from './world.ts';

interface HouseholdsRequest {
  /** The household to run, or null for all. */
  readonly name: string | null;
  readonly days: number;
  readonly firstSeed: number;
  readonly runs: number;
  /** Machines do not announce that they are going to sleep. */
  readonly silent: boolean;
  readonly print: boolean;
}

const hourMs = 3_600_000;

/** Runs each household with the same seeds and prints one line for each. Returns whether all invariants held. */
export function runHouseholds({ name, days, firstSeed, runs, silent, print }: HouseholdsRequest): boolean {
  const names = Object.keys(households).filter((known) => name === null || known === name);
  if (names.length === 0) console.log(`no household is called so; there are: ${Object.keys(households).join(', ')}`);
  let failed = 0;
  for (const each of names) {
    const reports: HouseholdReport[] = [];
    const cpuBefore = process.cpuUsage();
    let simulatedMs = 0;
    for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
      const outcome = simulate(seed, print, { name: each, days, silent });
      simulatedMs += outcome.simulatedMs;
      if (outcome.violation === null && outcome.household !== null) reports.push(outcome.household);
      else {
        failed += 1;
        const { claim, detail } = outcome.violation ?? { claim: 'no report', detail: '' };
        for (const line of outcome.tail.slice(-25)) console.log(`  ${line.slice(0, 400)}`);
        console.log(`household "${each}" seed ${seed} FAILED: ${claim}: ${detail.slice(0, 600)}`);
      }
    }
    const used = process.cpuUsage(cpuBefore);
    const coreHours = (used.user + used.system) / 3_600_000_000;
    console.log(formatSummary(each, reports, reports.length * days, simulatedMs / hourMs, coreHours));
  }
  return failed === 0 && names.length > 0;
}

function formatSummary(
  name: string,
  reports: readonly HouseholdReport[],
  days: number,
  hours: number,
  coreHours: number,
): string {
  const sum = (part: (report: HouseholdReport) => number): number => reports.reduce((all, one) => all + part(one), 0);
  const share = (part: (report: HouseholdReport) => number, whole: (report: HouseholdReport) => number): string =>
    ((100 * sum(part)) / sum(whole)).toFixed(3);
  const worst = Math.min(...reports.map(({ coordinatedMs, someoneAwakeMs }) => (100 * coordinatedMs) / someoneAwakeMs));
  const outageMs = Math.max(...reports.map(({ longestOutageMs }) => longestOutageMs));
  return [
    `${name.padEnd(32)} ${reports.length} lives, ${days} days, ${sum(({ transitions }) => transitions)} sleeps and wakes`,
    `coordinated ${share(
      (one) => one.coordinatedMs,
      (one) => one.someoneAwakeMs,
    )} % of the time somebody was awake (worst life ${worst.toFixed(3)} %, possible ${share(
      (one) => one.possibleMs,
      (one) => one.someoneAwakeMs,
    )} %)`,
    `${share(
      (one) => one.coordinatedTwoMs,
      (one) => one.twoAwakeMs,
    )} % of the time two were (possible ${share(
      (one) => one.possibleTwoMs,
      (one) => one.twoAwakeMs,
    )} %)`,
    `longest outage ${(outageMs / hourMs).toFixed(1)} h`,
    `${(sum(({ coordinatorChanges }) => coordinatorChanges) / days).toFixed(2)} changes of coordinator a day`,
    `${hours.toFixed(1)} h simulated in full, ${(hours / coreHours).toFixed(0)} per core-hour`,
    `${((days * 24) / coreHours).toFixed(0)} h lived per core-hour`,
  ].join(', ');
}
