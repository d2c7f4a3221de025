import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { loadMinutesMax, type MachineLoad } from '../../../../shared/contract/machine-load.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { formatLocalTimeOfDay } from '../../../os/local-time-zone.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { formatTimeAgo } from '../terminal/format.ts';

/** The number of rows that fit on a screen. */
const rowsMax = 24;
/** Row intervals that divide an hour and a day evenly. */
const minutesPerRowChoices = [1, 5, 15, 30, 60];
const barChars = 20;

export interface LoadSpan {
  readonly minutes: number;
  readonly step: number;
}

export function parseLoadSpan(input: string | true): LoadSpan {
  const minutes = Math.ceil((input === true ? 3_600_000 : parseDuration(input, 'the time to look back')) / 60_000);
  if (minutes < 1 || minutes > loadMinutesMax)
    throw usage('load history is only kept for one day', 'Give a time such as 1h or 24h.');
  return { minutes, step: minutesPerRowChoices.find((each) => minutes / each <= rowsMax) ?? 60 };
}

/** Prints a machine's load history, most recent last. */
export async function showLoad(context: CliContext, { name, state, told: history }: MachineLoad): Promise<void> {
  if (history !== null) {
    const { cores, memoryBytes, tasks, lastAt, stepMs } = history;
    const rows = cores.map((share, at) => {
      const from = formatLocalTimeOfDay(lastAt - (cores.length - 1 - at) * stepMs);
      if (share === null) return [from, '—', '', '', ''];
      const bar = '▇'.repeat(Math.round(share * barChars));
      return [from, `${Math.round(share * 100)} %`, bar, formatIecSize(memoryBytes[at] ?? 0), String(tasks[at] ?? 0)];
    });
    await context.table(['FROM', 'PROCESSORS', '', 'MEMORY', 'TASKS'], rows);
    if (cores.includes(null)) context.note('— means that the machine was asleep, off or not running Skein.');
  }
  const before = history === null ? '' : ` This data is from ${formatTimeAgo(history.lastAt, context.world.wall())}.`;
  if (state === 'away') context.note(`${name} is away.${before}`);
  if (state === 'silent') context.note(`${name} did not answer in time.${before}`);
}
