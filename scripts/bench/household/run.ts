/** `npm run bench -- household`: do jobs survive sleeping laptops, Wi-Fi drops and a router reboot? */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Lan } from '../../lan/lan.ts';
import { whyNoLan } from '../../lan/network.ts';
import { hostInfo } from '../host-info.ts';
import { checkObservations } from './check-observations.ts';
import { playSchedule } from './play-schedule.ts';
import { drawSchedule, machineNames, quickSchedule, slotsPerMachine } from './schedule.ts';

export interface HouseholdOptions {
  readonly seed: number;
  readonly minutes: number;
  /** Plays the fixed slice instead of a seeded schedule. */
  readonly quick: boolean;
  readonly keep: string | undefined;
  readonly checkout: string | undefined;
}

const report = (line: string): void => void process.stderr.write(`${line}\n`);

export async function runHousehold({ seed, minutes, quick, keep, checkout }: HouseholdOptions): Promise<number> {
  const unavailableReason = whyNoLan();
  if (unavailableReason !== null) throw new Error(`the household needs network namespaces: ${unavailableReason}`);
  if (keep !== undefined) mkdirSync(keep, { recursive: true });
  await using lan = await Lan.create({ keep: keep === undefined ? undefined : mkdtempSync(join(keep, 'run-')) });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(signal, () => void lan.dispose().then(() => process.exit(130)));
  if (keep !== undefined) report(`homes, logs and observations are kept in ${lan.folder}`);
  for (const name of machineNames) await lan.add(name, { checkout, flags: ['--slots', String(slotsPerMachine)] });
  await lan.formSwarm();
  await lan.untilConnected();
  // The first command in a checkout builds the CLI, which must not count as idle time.
  await lan.machines[0]?.cli(['status']);

  const observations = await playSchedule(lan, quick ? quickSchedule : drawSchedule(seed, minutes), report);
  writeFileSync(join(lan.folder, 'observations.json'), JSON.stringify(observations, null, 1));
  const { figures, violations, unusedAttempts } = checkObservations(observations);
  for (const attempt of unusedAttempts) report(`unused: ${attempt}`);
  for (const violation of violations) report(`VIOLATION: ${violation}`);
  const passed = violations.length === 0;
  const run = quick ? { quick } : { seed, minutes };
  process.stdout.write(`${JSON.stringify({ machine: hostInfo(), ...run, ...figures, passed }, null, 2)}\n`);
  return passed ? 0 : 1;
}
