import { setImmediate as turn } from 'node:timers/promises';
import type { SystemUnderTest } from './system-under-test.ts';
import { runLoad, round, summarise, type LoadSlice, type LoadSummary } from './measure.ts';
import { startCpuMeter, type CpuCost } from './resource-usage.ts';

/** One system's result for one row. */
export interface WorkloadResult extends LoadSummary {
  /** CPU microseconds per operation for all three servers together; 0 where the operating system does not report it. */
  readonly serverCpuMicros: number;
  readonly clientCpuMicros: number;
  /** The highest share of the machine's CPU used by unrelated processes during a time slice. */
  readonly foreignPercent: number | null;
  /** Locks only: the fewest and most cycles of any contender, and how often two held the lock at once. */
  readonly fairness?: { readonly least: number; readonly most: number; readonly overlaps: number };
}

/** A workload for one system: prepared once, then run in time slices. */
export interface BenchWorkload {
  run(forMs: number): Promise<LoadSlice>;
  readonly fairness?: () => NonNullable<WorkloadResult['fairness']>;
}

export interface RoundPlan {
  readonly rounds: number;
  readonly sliceMs: number;
}

/** Runs a row for several rounds, alternating between the systems so that background noise affects all alike. */
export async function runInterleaved(
  contestants: readonly SystemUnderTest[],
  plan: RoundPlan,
  prepare: (contestant: SystemUnderTest) => Promise<BenchWorkload | null>,
): Promise<Record<string, WorkloadResult>> {
  const lanes: { contestant: SystemUnderTest; work: BenchWorkload; slices: LoadSlice[]; costs: CpuCost[] }[] = [];
  for (const contestant of contestants) {
    const work = await prepare(contestant);
    if (work !== null) lanes.push({ contestant, work, slices: [], costs: [] });
  }
  // Warm up the code paths that are specific to this row.
  for (const { work } of lanes) await work.run(plan.sliceMs);
  for (let number = 0; number < plan.rounds; number++) {
    for (const { contestant, work, slices, costs } of lanes) {
      const stop = await startCpuMeter(contestant.pids());
      slices.push(await work.run(plan.sliceMs));
      costs.push(await stop());
    }
  }
  return Object.fromEntries(
    lanes.map(({ contestant, work, slices, costs }) => [contestant.name, measured(work, slices, costs)]),
  );
}

function measured(work: BenchWorkload, slices: readonly LoadSlice[], costs: readonly CpuCost[]): WorkloadResult {
  const summary = summarise(slices);
  const perOperation = (seconds: (cost: CpuCost) => number): number =>
    round((costs.reduce((sum, cost) => sum + seconds(cost), 0) * 1e6) / Math.max(1, summary.operations), 1);
  const foreign = costs.map(({ foreignPercent }) => foreignPercent);
  return {
    ...summary,
    serverCpuMicros: perOperation((cost) => cost.serverCpuSeconds),
    clientCpuMicros: perOperation((cost) => cost.clientCpuSeconds),
    foreignPercent: foreign.includes(null) ? null : Math.max(...foreign.map((one) => one ?? 0)),
    ...(work.fairness === undefined ? {} : { fairness: work.fairness() }),
  };
}

export const writeWorkload =
  (clients: number) =>
  (contestant: SystemUnderTest): Promise<BenchWorkload> =>
    Promise.resolve({ run: (forMs) => runLoad(forMs, clients, (client) => contestant.write(client)) });

export const readWorkload =
  (clients: number) =>
  (contestant: SystemUnderTest): Promise<BenchWorkload | null> => {
    const { read } = contestant;
    return Promise.resolve(read === undefined ? null : { run: (forMs) => runLoad(forMs, clients, read) });
  };

/** `count` contenders acquire and release one lock, holding it for one turn of the event loop. */
export const lockWorkload =
  (count: number, lock: string) =>
  async (contestant: SystemUnderTest): Promise<BenchWorkload | null> => {
    const contenders = await contestant.contenders?.(lock, count);
    if (contenders === undefined) return null;
    const cycles = contenders.map(() => 0);
    let holders = 0;
    let overlaps = 0;
    return {
      run: (forMs) =>
        runLoad(forMs, count, async (client) => {
          const contender = contenders[client];
          if (contender === undefined) return;
          const held = await contender.acquire();
          if (++holders > 1) overlaps++;
          cycles[client] = (cycles[client] ?? 0) + 1;
          await turn();
          holders--;
          await contender.release(held);
        }),
      fairness: () => ({ least: Math.min(...cycles), most: Math.max(...cycles), overlaps }),
    };
  };
