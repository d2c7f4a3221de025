import { quantile, round } from '../measure.ts';
import type { ReportRow } from '../report-table.ts';
import { contenderNames, type Contender, type WorkloadName } from './options.ts';

export interface SpeedupRow {
  readonly workload: WorkloadName;
  readonly megabits: number;
  readonly bytesPerSecond: number;
  /** A contender that was not run, failed or produced a wrong result has no time. */
  readonly seconds: Partial<Record<Contender | 'bound', number>>;
}

const median = (values: readonly number[]): number => quantile(values, 0.5);

/** A contender that failed in any round has no time. */
export function mediansOf(rounds: readonly SpeedupRow[]): Pick<SpeedupRow, 'bytesPerSecond' | 'seconds'> {
  const seconds: SpeedupRow['seconds'] = {};
  for (const name of [...contenderNames, 'bound'] as const) {
    const times = rounds.flatMap((each) => each.seconds[name] ?? []);
    if (times.length === rounds.length) seconds[name] = median(times);
  }
  return { seconds, bytesPerSecond: median(rounds.map((each) => each.bytesPerSecond)) };
}

const goals = [
  { than: 'xargs', aim: 'at most 1.1 x xargs + 2 s', holds: (own: number, other: number) => own <= 1.1 * other + 2 },
  { than: 'bound', aim: 'at most 1.25 x bound', holds: (own: number, other: number) => own <= 1.25 * other },
  { than: 'parallel', aim: 'ahead of parallel', holds: (own: number, other: number) => own < other },
] as const;

/** One table row for each goal. */
export function judgeSpeedup({ workload, megabits, seconds }: SpeedupRow): readonly ReportRow[] {
  return goals.map(({ than, aim, holds }, at) => {
    const [own, other] = [seconds.skein, seconds[than]];
    const isKnown = own !== undefined && other !== undefined;
    const times = Object.entries(seconds).map(([name, time]) => [name, at > 0 ? '' : `${time.toFixed(1)} s`] as const);
    return {
      work: at > 0 ? '' : `${workload}, ${megabits} Mbit/s`,
      values: Object.fromEntries(times),
      ratio: isKnown ? `${round(own / other, 2)} x` : '-',
      aim,
      reached: isKnown ? holds(own, other) : null,
    };
  });
}
