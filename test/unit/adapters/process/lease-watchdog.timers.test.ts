import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LeaseWatchdog } from '../../../../src-main/adapters/process/lease-watchdog.ts';

let nowMs = 0;
let ended: number;
let guard: LeaseWatchdog;

const renew = (untilMs: number): void => guard.renew({ type: 'lease', untilMs, graceMs: 10, trees: [] });
/** Advances the fake timers and the machine clock together. */
function pass(ms: number): void {
  for (let step = 0; step < ms; step += 10) {
    nowMs += 10;
    vi.advanceTimersByTime(10);
  }
}

beforeEach(() => {
  vi.useFakeTimers();
  nowMs = 0;
  ended = 0;
  guard = new LeaseWatchdog(
    () => (ended += 1),
    () => nowMs,
  );
});
afterEach(() => vi.useRealTimers());

describe('the watchdog for child processes of a node that may hang', () => {
  it('kills them once if the lease is not renewed in time', () => {
    renew(5_000);
    pass(4_990);
    expect(ended).toBe(0);
    pass(100);
    expect(ended).toBe(1);
    pass(60_000);
    expect(ended).toBe(1);
  });

  it('leaves them running while the lease is renewed', () => {
    for (let round = 1; round <= 20; round++) {
      renew(nowMs + 5_000);
      pass(4_000);
    }
    expect(ended).toBe(0);
  });

  it('kills them soon after the machine sleeps past the lease, although timers were paused', () => {
    renew(15_000);
    nowMs += 3_600_000;
    pass(1_100);
    expect(ended).toBe(1);
  });

  it('reads renewals that arrived while it was suspended before it kills anything', () => {
    renew(5_000);
    nowMs += 6_000;
    vi.advanceTimersByTime(1_000);
    renew(nowMs + 5_000);
    pass(4_000);
    expect(ended).toBe(0);
  });
});
