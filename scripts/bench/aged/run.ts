/** Compares new nodes with nodes that have run many jobs. Linux only. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { wallTime } from '../../../shared/domain/ids.ts';
import { msUntilFullHour } from '../../../src-main/services/common/full-hour.ts';
import { firstSweepMs } from '../../../src-main/services/common/retention-periods.ts';
import { withTempFolder } from '../cleanup.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, quantile, round } from '../measure.ts';
import { renderTable, type ReportRow } from '../report-table.ts';
import { builtNode } from '../skein-under-test.ts';
import { footprintOf, memoryProbe } from './footprint.ts';
import { Pair } from './pair.ts';

export interface AgedOptions {
  readonly jobs: number;
  readonly rounds: number;
  readonly idleMs: number;
  /** The folder in which the homes are kept; null for a temporary one. */
  readonly keep: string | null;
}

const roles = ['submitter', 'worker'];
const hourMs = 3_600_000;
const samples = 10;
/** Three rounds include one of the sweeps that come every 500 jobs. */
const jobsPerRound = 170;
/** The first sweep is measured from this long before it is due until this long after. */
const sweepMarginMs = 10_000;

export async function runAged(options: AgedOptions): Promise<number> {
  const program = await builtNode();
  const pairs: Pair[] = [];
  process.on('exit', () => pairs.flatMap(({ nodes }) => nodes).forEach((node) => node.killNow()));
  await withTempFolder('aged', pairs, async (temporary) => {
    const pair = (name: string): Pair => new Pair(join(options.keep ?? temporary, name), program);
    const fresh = pair('new');
    const old = pair('old');
    pairs.push(fresh, old);
    const growth = await age(old, options.jobs);
    logProgress(`\n${renderTable(['first half', 'second half'], growth)}\n`);
    await fresh.start('');
    const costs = await compare(pairs, options);
    logProgress(`\n${renderTable(['new', 'old'], costs)}\n`);
    const document = { v: 1, kind: 'AgedBench', at: new Date().toISOString(), machine: hostInfo(), options };
    process.stdout.write(`${JSON.stringify({ ...document, growth, costs }, null, 2)}\n`);
  });
  return 0;
}

/** Runs the jobs without a restart. Sizes rise and fall with each compaction, so the peaks of the two halves are compared. */
async function age(pair: Pair, jobs: number): Promise<ReportRow[]> {
  await pair.start(memoryProbe);
  const series = new Map<string, number[]>();
  for (let sample = 1; sample <= samples; sample++) {
    await pair.runJobs(jobs / samples);
    for (const node of pair.nodes) {
      const footprint = await footprintOf(node);
      logProgress(`${(sample * jobs) / samples} jobs, ${node.name}: ${JSON.stringify(footprint)}`);
      for (const [what, size] of Object.entries(footprint)) {
        const name = `${node.name}: ${what}`;
        series.set(name, [...(series.get(name) ?? []), size]);
      }
    }
  }
  return [...series].map(([name, sizes]) =>
    row(name, 1.1, {
      'first half': Math.max(...sizes.slice(0, samples / 2)),
      'second half': Math.max(...sizes.slice(samples / 2)),
    }),
  );
}

/** All nodes are restarted first, because a process that has run for longer has compiled more of its code. */
async function compare(pairs: readonly Pair[], { rounds, idleMs }: AgedOptions): Promise<ReportRow[]> {
  const rows: ReportRow[] = [];
  const add = (work: string, aim: number, [fresh = [], old = []]: readonly number[][][]): void => {
    for (const [at, role] of roles.entries()) {
      const median = (turns: number[][]): number =>
        quantile(
          turns.map((turn) => turn[at] ?? NaN),
          0.5,
        );
      rows.push(row(`${role}: ${work}`, aim, { new: median(fresh), old: median(old) }));
    }
  };
  const inTurns = async (
    work: string,
    aim: number,
    measure: (pair: Pair) => Promise<number[]>,
    count = rounds,
  ): Promise<void> => {
    logProgress(work);
    const turns = pairs.map((): number[][] => []);
    for (let turn = 0; turn < count; turn++)
      for (const [at, pair] of pairs.entries()) turns[at]?.push(await measure(pair));
    add(work, aim, turns);
  };
  await inTurns('start-up, processor ms', 2, (pair) => pair.stop().then(() => pair.costOf(() => pair.start(''))));
  logProgress('idle');
  add('idle hour, processor ms', 1.2, await Promise.all(pairs.map(async (pair) => [await idleHour(pair, idleMs)])));
  await inTurns('ps, elapsed ms', 2, (pair) => pair.timePs(), 5 * rounds);
  await inTurns('large result, processor ms', 1.2, (pair) => pair.costOf(() => pair.runLargeResult()), 2 * rounds);
  // A sum instead of a median, because clean-ups that come every few hundred jobs must count.
  const perJob = pairs.map(() => roles.map(() => 0));
  for (let turn = 0; turn < rounds; turn++)
    for (const [at, pair] of pairs.entries()) {
      const cost = await pair.costOf(() => pair.runJobs(jobsPerRound));
      perJob[at] = cost.map((ms, role) => ms / (rounds * jobsPerRound) + (perJob[at]?.[role] ?? 0));
    }
  add(
    'job, processor ms',
    1.2,
    perJob.map((cost) => [cost]),
  );
  return rows;
}

/** The cost of the period with the first sweep after a start, plus that of the next `idleMs` scaled to the rest of an hour. */
async function idleHour(pair: Pair, idleMs: number): Promise<number[]> {
  await pair.stop();
  // The next sweep must not fall into the period that is scaled.
  const untilSweepMs = msUntilFullHour(wallTime(Date.now()));
  if (untilSweepMs < 2 * firstSweepMs + idleMs) await sleep(untilSweepMs);
  await Promise.all([pair.start(''), sleep(firstSweepMs - sweepMarginMs)]);
  const sweep = await pair.costOf(() => sleep(2 * sweepMarginMs));
  const from = performance.now();
  const quiet = await pair.costOf(() => sleep(idleMs));
  const scale = (hourMs - 2 * sweepMarginMs) / (performance.now() - from);
  return quiet.map((ms, at) => ms * scale + (sweep[at] ?? 0));
}

function row(work: string, aim: number, figures: Record<string, number>): ReportRow {
  const [before = NaN, after = NaN] = Object.values(figures);
  const ratio = before === after ? 1 : after / before;
  const values = Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, String(round(value, 1))]));
  return { work, values, ratio: ratio.toFixed(2), aim: `≤ ${aim}`, reached: ratio <= aim };
}
