import { quantile, round } from '../measure.ts';
import type { ReportRow } from '../report-table.ts';
import { contenderNames, type WorkloadName } from './options.ts';

/** `checkout` is the other version of Skein. */
export const columnNames = [...contenderNames, 'checkout', 'bound'] as const;
type Column = (typeof columnNames)[number];

/** A contender that was not run or has failed has no value. */
type Values = Partial<Record<Column, number>>;

export interface Figures {
  readonly seconds: Values;
  /** The rest is measured only for Skein. */
  readonly ownSeconds?: Values;
  readonly firstStartSeconds?: Values;
  readonly networkMegabytes?: Values;
  /** The bytes on the network, divided by the inputs and results that had to travel. */
  readonly networkRatio?: Values;
}

export interface SpeedupRow extends Figures {
  readonly workload: WorkloadName;
  readonly megabits: number;
  readonly bytesPerSecond: number;
  /** What is wrong with GNU Parallel's result, in a row where it is timed regardless. */
  readonly parallelFault?: string | undefined;
}

const median = (values: readonly number[]): number => quantile(values, 0.5);

/** A contender that failed in any round has no values. */
export function mediansOf(rounds: readonly SpeedupRow[]): Omit<SpeedupRow, 'workload' | 'megabits'> {
  const medians = (figure: keyof Figures): Values => {
    const values: Values = {};
    for (const name of columnNames) {
      const measured = rounds.flatMap((each) => each[figure]?.[name] ?? []);
      if (measured.length === rounds.length) values[name] = median(measured);
    }
    return values;
  };
  return {
    seconds: medians('seconds'),
    ownSeconds: medians('ownSeconds'),
    firstStartSeconds: medians('firstStartSeconds'),
    networkMegabytes: medians('networkMegabytes'),
    networkRatio: medians('networkRatio'),
    bytesPerSecond: median(rounds.map((each) => each.bytesPerSecond)),
    parallelFault: rounds.find((each) => each.parallelFault !== undefined)?.parallelFault,
  };
}

type Verdict = Pick<ReportRow, 'ratio' | 'aim' | 'reached'>;

function compare(
  own: number | undefined,
  other: number | undefined,
  aim: string,
  holds: (own: number, other: number) => boolean,
): Verdict {
  if (own === undefined || other === undefined || !Number.isFinite(own / other))
    return { ratio: '-', aim, reached: null };
  return { ratio: `${round(own / other, 2)} x`, aim, reached: holds(own, other) };
}

const atMost = (factor: number, values: Values, than: Column): Verdict =>
  compare(values.skein, values[than], `at most ${factor} x ${than}`, (own, other) => own <= factor * other);

const cells = (values: Values, format: (value: number, name: Column) => string): ReportRow['values'] =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, format(value, name as Column)]));

const inSeconds = (value: number): string => `${value.toFixed(1)} s`;

/** One table row for each goal. */
export function judgeSpeedup(row: SpeedupRow): readonly ReportRow[] {
  const { workload, megabits, seconds, parallelFault } = row;
  const { ownSeconds = {}, firstStartSeconds = {}, networkMegabytes = {}, networkRatio = {} } = row;
  const sameTimes = { work: '', values: cells(seconds, () => '') };
  return [
    {
      work: `${workload}, ${megabits} Mbit/s`,
      values: cells(seconds, inSeconds),
      ...(workload === 'phone-film'
        ? atMost(0.6, seconds, 'xargs')
        : compare(seconds.skein, seconds.xargs, 'at most 1.1 x xargs + 2 s', (own, other) => own <= 1.1 * other + 2)),
    },
    { ...sameTimes, ...atMost(1.25, seconds, 'bound') },
    {
      work: '',
      values: { ...sameTimes.values, ...(parallelFault !== undefined && { parallel: 'WRONG FRAMES' }) },
      ...compare(seconds.skein, seconds.parallel, 'ahead of parallel', (own, other) => own < other),
    },
    { work: '  own processor time', values: cells(ownSeconds, inSeconds), ...atMost(0.7, ownSeconds, 'checkout') },
    {
      work: '  until the first task',
      values: cells(firstStartSeconds, inSeconds),
      ...atMost(0.6, firstStartSeconds, 'checkout'),
    },
    {
      work: '  on the network',
      values: cells(
        networkMegabytes,
        (value, name) => `${value.toFixed(0)} MB, ${networkRatio[name]?.toFixed(2) ?? '?'} x`,
      ),
      ...compare(networkRatio.skein, 1, 'at most 1.2 x what had to travel', (own) => own <= 1.2),
    },
  ];
}
