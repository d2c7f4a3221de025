/** The waits between tries double from `firstMs` to `longestMs`. */
export interface BackoffRange {
  readonly firstMs: number;
  readonly longestMs: number;
}

/** The wait after so many failures in a row, counted from 1. Replicated queues use it, so its results must not change. */
export const backoffMs = ({ firstMs, longestMs }: BackoffRange, failures: number): number =>
  Math.min(longestMs, firstMs * 2 ** (failures - 1));
