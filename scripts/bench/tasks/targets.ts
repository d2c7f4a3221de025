import type { FailedStep } from '../record-failure.ts';
import { quantile, round } from '../measure.ts';
import type { ReportRow } from '../report-table.ts';
import type { TaskRow } from './options.ts';
import { own, taskScenarios, type RivalName } from './scenarios.ts';

export interface TaskResults {
  /** Duration of each round in seconds, by row and system. */
  readonly seconds: Partial<Record<TaskRow, Partial<Record<typeof own | RivalName, number[]>>>>;
  /** CPU usage by other processes before each row. */
  readonly busyPercent: number[];
  readonly failed: FailedStep[];
}

/** Returns one table row per measured scenario. */
export function taskReportRows({ seconds }: Pick<TaskResults, 'seconds'>): readonly ReportRow[] {
  return (Object.keys(taskScenarios) as TaskRow[]).flatMap((name) => {
    const measured = seconds[name];
    if (measured === undefined) return [];
    const { label, aim } = taskScenarios[name];
    const mine = quantile(measured[own] ?? [], 0.5);
    const [rival] = aim.than === undefined ? Object.keys(measured).filter((each) => each !== own) : [aim.than];
    const ratio = mine / quantile(measured[rival as RivalName] ?? [], 0.5);
    const judged = aim.than === undefined ? mine : ratio;
    return [
      {
        work: label,
        values: Object.fromEntries(Object.entries(measured).map(([who, all]) => [who, withSpread(all)])),
        ratio: Number.isNaN(ratio) ? '-' : `${round(ratio, 2)} x ${rival}`,
        aim: aim.than === undefined ? `at most ${aim.most} s` : `at most ${aim.most} x ${aim.than}`,
        reached: Number.isNaN(judged) ? null : judged <= aim.most,
      },
    ];
  });
}

const withSpread = (all: readonly number[]): string =>
  `${quantile(all, 0.5).toFixed(2)} s (${Math.min(...all).toFixed(2)} to ${Math.max(...all).toFixed(2)})`;
