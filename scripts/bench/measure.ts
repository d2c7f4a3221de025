/** The result of one time slice of load. Times are in milliseconds. */
export interface LoadSlice {
  readonly latencies: readonly number[];
  readonly elapsedMs: number;
}

/** Statistics over all time slices of one row. */
export interface LoadSummary {
  readonly operations: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Median over the slices. */
  readonly perSecond: number;
}

export const logProgress = (line: string): void => void process.stderr.write(`${line}\n`);
export const round = (value: number, digits = 3): number => Number(value.toFixed(digits));

/** Returns the value below which `fraction` of `values` lie, or NaN if there are none. */
export function quantile(values: readonly number[], fraction: number): number {
  const sorted = [...values].sort((left, right) => left - right);
  return round(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * fraction))] ?? Number.NaN);
}

/** How far a time slice may overrun before it fails, so that a hung system does not hang the benchmark. */
const sliceOverdueMs = 30_000;

/** Runs `operation` in a closed loop for `forMs` with `clients` concurrent clients. */
export async function runLoad(
  forMs: number,
  clients: number,
  operation: (client: number) => Promise<unknown>,
): Promise<LoadSlice> {
  const latencies: number[] = [];
  const from = performance.now();
  const client = async (number: number): Promise<void> => {
    for (let before = performance.now(); before - from < forMs;) {
      await operation(number);
      const after = performance.now();
      latencies.push(after - before);
      before = after;
    }
  };
  await within(
    forMs + sliceOverdueMs,
    'a slice of load to end',
    Promise.all(Array.from({ length: clients }, (_, number) => client(number))),
  );
  return { latencies, elapsedMs: performance.now() - from };
}

export function summarise(slices: readonly LoadSlice[]): LoadSummary {
  const latencies = slices.flatMap((slice) => slice.latencies);
  return {
    operations: latencies.length,
    p50Ms: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
    perSecond: Math.round(
      quantile(
        slices.map((slice) => (slice.latencies.length * 1_000) / slice.elapsedMs),
        0.5,
      ),
    ),
  };
}

/** Waits for `promise` for at most `ms`, then throws an error that names `awaited`. */
export async function within<Value>(ms: number, awaited: string, promise: Promise<Value>): Promise<Value> {
  const { promise: overdue, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new Error(`waited ${ms} ms for ${awaited}`)), ms);
  try {
    return await Promise.race([promise, overdue]);
  } finally {
    clearTimeout(timer);
  }
}
