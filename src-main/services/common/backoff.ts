import { backoffMs } from '../../../shared/domain/backoff.ts';
import type { Backoff } from '../../formats/request-type.ts';
import type { Clock } from '../../ports/clock.ts';

/** Resolves true after `waitMs`, false as soon as `signal` aborts. */
export function pause(clock: Clock, waitMs: number, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    const stop = (): void => {
      cancel();
      resolve(false);
    };
    const cancel = clock.setTimer(waitMs, () => {
      signal.removeEventListener('abort', stop);
      resolve(true);
    });
    signal.addEventListener('abort', stop, { once: true });
  });
}

/**
 * Repeats `attempt` until it returns a non-null value, doubling the wait between tries. Returns null if the tries run
 * out or `signal` aborts.
 */
export async function withBackoff<Value>(
  clock: Clock,
  options: Backoff,
  signal: AbortSignal,
  attempt: (tryNumber: number) => Promise<Value | null>,
): Promise<Value | null> {
  for (let tryNumber = 1; tryNumber <= options.triesMax; tryNumber++) {
    if (signal.aborted) return null;
    const value = await attempt(tryNumber);
    if (value !== null) return value;
    if (tryNumber === options.triesMax || !(await pause(clock, backoffMs(options, tryNumber), signal))) return null;
  }
  return null;
}
