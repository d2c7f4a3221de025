import type { MachineLoad } from '../../../shared/contract/machine-load.ts';

type LoadHistory = NonNullable<MachineLoad['told']>;

/** A machine's load samples, shifted to end at the current time. */
export interface LoadSeries extends Omit<LoadHistory, 'lastAt'> {
  /** The start time of each sample. */
  readonly at: readonly number[];
  /** The number of samples since the machine was last polled, whose values are not known yet. */
  readonly unknown: number;
}

/** Shifts the samples left by the time that has passed since the machine reported them. */
export function shiftLoadToNow({ stepMs, cores, memoryBytes, tasks, lastAt }: LoadHistory, now: number): LoadSeries {
  const count = cores.length;
  const unknown = Math.min(count, Math.max(0, Math.floor((now - lastAt) / stepMs) - 1));
  const moved = <Value>(values: readonly (Value | null)[]): (Value | null)[] => [
    ...values.slice(unknown),
    ...Array.from({ length: unknown }, () => null),
  ];
  return {
    stepMs,
    unknown,
    at: Array.from({ length: count }, (_, step) => lastAt + (unknown + step + 1 - count) * stepMs),
    cores: moved(cores),
    memoryBytes: moved(memoryBytes),
    tasks: moved(tasks),
  };
}

/** Splits the values into runs of consecutive known samples, each with its start index. */
function runsOf(values: readonly (number | null)[]): { readonly from: number; readonly values: readonly number[] }[] {
  const runs: { from: number; values: number[] }[] = [];
  values.forEach((value, at) => {
    const last = runs.at(-1);
    if (value === null) return;
    if (last !== undefined && last.from + last.values.length === at) last.values.push(value);
    else runs.push({ from: at, values: [value] });
  });
  return runs;
}

const rounded = (value: number): number => Math.round(value * 100) / 100;

/**
 * The SVG outline of values from 0 to `most`, in a box one unit wide per sample and 100 high. Unknown samples leave
 * gaps.
 */
export const loadOutlinePath = (values: readonly (number | null)[], most: number): string =>
  runsOf(values)
    .map(({ from, values: run }) => {
      const heights = run.map((value) => rounded(100 - 100 * Math.min(1, most === 0 ? 0 : value / most)));
      return `M${from} ${heights[0]}${heights.map((height, at) => `V${height}H${from + at + 1}`).join('')}`;
    })
    .join('');

/** The SVG path of the filled area below the outline. */
export const loadAreaPath = (values: readonly (number | null)[], most: number): string =>
  runsOf(values)
    .map(({ from, values: run }) => {
      const alone = [...Array.from({ length: from }, () => null), ...run];
      return `${loadOutlinePath(alone, most)}V100H${from}Z`;
    })
    .join('');
