import type { FailedStep } from '../record-failure.ts';
import { quantile, round } from '../measure.ts';
import type { ReportRow } from '../report-table.ts';
import type { TaskRow } from './options.ts';
import { taskScenarios } from './scenarios.ts';
import { own, type RivalName } from './task-scenario.ts';

export interface TaskResults {
  /** Duration of each round in seconds, or what else its row measures, by row and system. */
  readonly seconds: Partial<Record<TaskRow, Partial<Record<typeof own | RivalName, number[]>>>>;
  /** CPU usage by other processes before each row. */
  readonly busyPercent: number[];
  readonly failed: FailedStep[];
}

const units = { time: 's', processor: 's', node: 's', memory: 'MB', arrived: '%' };

/** Returns one table row per measured scenario. */
export function taskReportRows({ seconds }: Pick<TaskResults, 'seconds'>): readonly ReportRow[] {
  return (Object.keys(taskScenarios) as TaskRow[]).flatMap((name) => {
    const measured = seconds[name];
    if (measured === undefined) return [];
    const { label, aim, measure } = taskScenarios[name];
    const unit = units[measure ?? 'time'];
    const mine = median(measured[own]);
    const [rival] = aim.than === undefined ? Object.keys(measured).filter((each) => each !== own) : [aim.than];
    const ratio = mine / median(measured[rival as RivalName]);
    const judged = aim.than === undefined ? mine : ratio;
    const [bound, isReached] =
      'most' in aim ? [`at most ${aim.most}`, judged <= aim.most] : [`at least ${aim.least}`, judged >= aim.least];
    return [
      {
        work: label,
        values: Object.fromEntries(Object.entries(measured).map(([who, all]) => [who, withSpread(all, unit)])),
        ratio: Number.isNaN(ratio) ? '-' : `${round(ratio, 2)} x ${rival}`,
        aim: aim.than === undefined ? `${bound} ${unit}` : `${bound} x ${aim.than}`,
        reached: Number.isNaN(judged) ? null : isReached,
      },
    ];
  });
}

/** `quantile` rounds to three places, which is too coarse for an echo in seconds. */
const median = (seconds: readonly number[] = []): number =>
  quantile(
    seconds.map((each) => 1_000 * each),
    0.5,
  ) / 1_000;

function withSpread(all: readonly number[], baseUnit: string): string {
  const [factor, unit] = baseUnit === 's' && quantile(all, 0.5) < 0.1 ? [1_000, 'ms'] : [1, baseUnit];
  const [middle, least, most] = [median(all), Math.min(...all), Math.max(...all)].map((value) =>
    (factor * value).toFixed(2),
  );
  return `${middle} ${unit} (${least} to ${most})`;
}
