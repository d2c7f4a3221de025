import type { FaultSignal } from './system-under-test.ts';
import type { CoordinationResults, CoordinationRow } from './results.ts';
import { round } from './measure.ts';
import type { WorkloadResult } from './workloads.ts';
import type { ReportRow } from './report-table.ts';

const own = 'Skein';

type Better = 'less' | 'more';
type Pick = (measured: WorkloadResult) => number;

interface Target {
  readonly row: CoordinationRow;
  readonly work: string;
  readonly pick: Pick;
  readonly unit: string;
  readonly better: Better;
  /** Skein is compared with the best of these competitors. */
  readonly rivals: readonly string[];
  /** Target ratio to the best competitor: a maximum or a minimum, depending on `better`. Null if there is no target. */
  readonly ratio: number | null;
}

const targets: readonly Target[] = [
  aim('write-1', 'replicated write, 1 client, p50', p50, ' ms', 'less', ['etcd'], 1),
  aim('write-1', 'replicated write, 1 client, p99', p99, ' ms', 'less', ['etcd'], null),
  aim('write-256', 'replicated writes/s, 256 clients', rate, '/s', 'more', ['etcd', 'NATS JetStream'], 2),
  aim('lock-1', 'lock acquire+release, p50', p50, ' ms', 'less', ['etcd', 'ZooKeeper'], 0.5),
  aim('lock-16', 'lock hand-overs/s, 16 contenders', rate, '/s', 'more', ['ZooKeeper'], 2),
  aim('read-1', 'linearizable read, 1 client, p50', p50, ' ms', 'less', ['etcd'], 1),
  aim('read-256', 'linearizable reads/s, 256 clients', rate, '/s', 'more', ['etcd'], 2),
];

function p50(measured: WorkloadResult): number {
  return measured.p50Ms;
}
function p99(measured: WorkloadResult): number {
  return measured.p99Ms;
}
function rate(measured: WorkloadResult): number {
  return measured.perSecond;
}

function aim(
  row: CoordinationRow,
  work: string,
  pick: Pick,
  unit: string,
  better: Better,
  rivals: readonly string[],
  ratio: number | null,
): Target {
  return { row, work, pick, unit, better, rivals, ratio };
}

/** Builds the report table: each row has its values, the ratio to the best competitor, and whether the target is met. */
export function coordinationReportRows(results: CoordinationResults): readonly ReportRow[] {
  return [
    ...targets.flatMap((one) => compared(results, one)),
    ...failoverRows(results),
    ...idleRows(results),
    ...coldStartRows(results),
    ...simulatorRows(results),
  ];
}

function compared(results: CoordinationResults, { row, work, pick, unit, better, rivals, ratio }: Target): ReportRow[] {
  const measured = results.rows[row];
  if (measured === undefined) return [];
  const values = Object.fromEntries(Object.entries(measured).map(([name, one]) => [name, `${pick(one)}${unit}`]));
  const ownValue = measured[own] === undefined ? null : pick(measured[own]);
  const others = rivals.flatMap((name) => (measured[name] === undefined ? [] : [pick(measured[name])]));
  const best = others.length === 0 ? null : better === 'less' ? Math.min(...others) : Math.max(...others);
  const found = ownValue === null || best === null ? null : ownValue / best;
  const bound = better === 'less' ? 'at most' : 'at least';
  return [
    {
      work,
      values,
      ratio: found === null ? '-' : `${round(found, 2)} x`,
      aim: ratio === null ? '' : `${bound} ${ratio} x ${rivals.length === 1 ? (rivals[0] ?? '') : 'the best'}`,
      reached: found === null || ratio === null ? null : better === 'less' ? found <= ratio : found >= ratio,
    },
  ];
}

const failoverTargets: Readonly<
  Record<FaultSignal, { readonly work: string; readonly p50Ms: number; readonly p99Ms: number }>
> = {
  SIGKILL: { work: 'failover, kill -9', p50Ms: 370, p99Ms: 1_000 },
  SIGSTOP: { work: 'failover, silence', p50Ms: 1_500, p99Ms: 4_000 },
  SIGTERM: { work: 'graceful hand-over', p50Ms: Number.POSITIVE_INFINITY, p99Ms: 500 },
};

function failoverRows({ failover }: CoordinationResults): ReportRow[] {
  return (Object.keys(failoverTargets) as FaultSignal[]).flatMap((signal) => {
    const measured = failover[signal];
    if (measured === undefined) return [];
    const { work, p50Ms, p99Ms } = failoverTargets[signal];
    const mine = measured[own];
    const zooKeeper = measured['ZooKeeper']?.p50Ms ?? Number.POSITIVE_INFINITY;
    const p50Aim = signal === 'SIGKILL' ? Math.min(p50Ms, zooKeeper) : p50Ms;
    const line = (which: 'p50Ms' | 'p99Ms', limit: number): ReportRow => ({
      work: `${work}, ${which.slice(0, 3)} of ${mine?.trials ?? 0}`,
      values: Object.fromEntries(Object.entries(measured).map(([name, one]) => [name, `${Math.round(one[which])} ms`])),
      ratio: '-',
      aim: Number.isFinite(limit) ? `at most ${Math.round(limit)} ms` : '',
      reached: mine === undefined || !Number.isFinite(limit) ? null : mine[which] <= limit,
    });
    return [line('p50Ms', p50Aim), line('p99Ms', p99Ms)];
  });
}

function idleRows({ idle }: CoordinationResults): ReportRow[] {
  const mine = idle[own];
  if (mine === undefined) return [];
  const line = (work: string, pick: 'cpuPercentEach' | 'rssMegabytesEach', unit: string, limit: number): ReportRow => ({
    work,
    values: Object.fromEntries(Object.entries(idle).map(([name, one]) => [name, `${Math.max(...one[pick])}${unit}`])),
    ratio: '-',
    aim: `at most ${limit}${unit}`,
    reached: Math.max(...mine[pick]) <= limit,
  });
  return [
    line('idle, processor of the busiest member', 'cpuPercentEach', ' %', 2),
    line('idle, memory of the largest member', 'rssMegabytesEach', ' MB', 250),
  ];
}

function coldStartRows({ coldStart }: CoordinationResults): ReportRow[] {
  if (coldStart === undefined) return [];
  const { entries, writeAfterMs, rssMegabytes } = coldStart;
  const line = (work: string, value: number | null, unit: string, limit: number): ReportRow => ({
    work: `${work}, log of ${entries} entries`,
    values: { [own]: value === null ? '-' : `${value}${unit}` },
    ratio: '-',
    aim: `at most ${limit}${unit}`,
    reached: value === null ? null : value <= limit,
  });
  return [line('cold start to first write', writeAfterMs, ' ms', 5_000), line('its memory', rssMegabytes, ' MB', 250)];
}

function simulatorRows({ simulatedHoursPerCoreHour: hours }: CoordinationResults): ReportRow[] {
  if (hours === undefined) return [];
  return [
    {
      work: 'simulator, hours per core-hour',
      values: { [own]: String(hours) },
      ratio: '-',
      aim: 'at least 100',
      reached: hours >= 100,
    },
  ];
}
