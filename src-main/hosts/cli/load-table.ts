import { loadMinutesMax, type MachineLoad } from '../../../shared/contract/machine-load.ts';
import { parseDuration } from '../../../shared/domain/duration.ts';
import { clockText } from '../../local-zone.ts';
import { usage, type CliContext } from './cli-context.ts';
import { agoWords, bytesWords } from './words.ts';

/** Lines that fit a screen. */
const linesMax = 24;
/** Minutes in a line, as people divide an hour and a day. */
const lineMinutes = [1, 5, 15, 30, 60];
const barChars = 20;

export interface LoadSpan {
  readonly minutes: number;
  readonly step: number;
}

export function loadSpan(typed: string | true): LoadSpan {
  const minutes = Math.ceil((typed === true ? 3_600_000 : parseDuration(typed, 'the time to look back')) / 60_000);
  if (minutes < 1 || minutes > loadMinutesMax)
    throw usage('machines remember how busy they were for a day', 'Give a time such as 1h or 24h.');
  return { minutes, step: lineMinutes.find((each) => minutes / each <= linesMax) ?? 60 };
}

/** How busy a machine was, the latest at the end. */
export function showLoad(context: CliContext, { name, state, told }: MachineLoad): void {
  if (told !== null) {
    const { cores, memoryBytes, tasks, lastAt, stepMs } = told;
    const rows = cores.map((share, at) => {
      const from = clockText(lastAt - (cores.length - 1 - at) * stepMs);
      if (share === null) return [from, '—', '', '', ''];
      const bar = '▇'.repeat(Math.round(share * barChars));
      return [from, `${Math.round(share * 100)} %`, bar, bytesWords(memoryBytes[at] ?? 0), String(tasks[at] ?? 0)];
    });
    context.table(['FROM', 'PROCESSORS', '', 'MEMORY', 'TASKS'], rows);
    if (cores.includes(null)) context.note('— it slept, was off, or ran no Skein.');
  }
  const before = told === null ? '' : ` This is what it said ${agoWords(told.lastAt, context.world.wall())}.`;
  if (state === 'away') context.note(`${name} is away.${before}`);
  if (state === 'silent') context.note(`${name} did not answer in time.${before}`);
  if (state === 'older') context.note(`${name} runs an earlier version of Skein, which keeps no record of its load.`);
}
