import { describe, expect, it } from 'vitest';
import { suspectMaxMs, suspectMinMs, FailureDetector } from '../../../../src-main/core/election/failure-detector.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';

/**
 * Returns a failure detector that has received a heartbeat after each of the given pauses, and the time of the last
 * one.
 */
function after(pausesMs: readonly number[]): { readonly suspicion: FailureDetector; readonly now: number } {
  const suspicion = new FailureDetector(lanTiming);
  let now = 1_000;
  suspicion.recordHeartbeat(instant(now));
  for (const pauseMs of pausesMs) {
    now += pauseMs;
    suspicion.recordHeartbeat(instant(now));
  }
  return { suspicion, now };
}

const thrice = (pauses: readonly number[]): number[] => Array.from({ length: 30 }, () => pauses).flat();

describe('the suspicion timeout', () => {
  it('is the default until enough intervals have been observed', () => {
    const { suspicion, now } = after([300, 300]);
    expect(suspicion.timeoutMs(instant(now))).toBe(lanTiming.suspectMs);
  });

  it('is the minimum when heartbeats arrive regularly', () => {
    const { suspicion, now } = after(thrice([300]));
    expect(suspicion.timeoutMs(instant(now))).toBe(suspectMinMs);
  });

  it('grows with the spread of the intervals, up to a bound', () => {
    const { suspicion, now } = after(thrice([150, 900]));
    const spread = suspicion.timeoutMs(instant(now));
    expect(spread).toBeGreaterThan(1_500);
    expect(spread).toBeLessThan(3_000);
    const wild = after(thrice([200, 4_900]));
    expect(wild.suspicion.timeoutMs(instant(wild.now))).toBe(suspectMaxMs);
  });

  it('is not shortened by bursts of heartbeats, which say nothing about an idle network', () => {
    const calm = after(thrice([300, 600]));
    const busy = after(thrice([300, 600, ...Array.from({ length: 20 }, () => 1)]));
    const difference = calm.suspicion.timeoutMs(instant(calm.now)) - busy.suspicion.timeoutMs(instant(busy.now));
    expect(Math.abs(difference)).toBeLessThan(150);
  });

  it('doubles for a while after this node itself ran late', () => {
    const { suspicion, now } = after(thrice([300]));
    suspicion.ranLate(instant(now));
    expect(suspicion.timeoutMs(instant(now + 2_900))).toBe(2 * suspectMinMs);
    expect(suspicion.timeoutMs(instant(now + 3_000))).toBe(suspectMinMs);
  });

  it('is extended by an announced pause, and returns to normal when none is announced', () => {
    const { suspicion, now } = after(thrice([300]));
    suspicion.recordHeartbeat(instant(now + 300), 600);
    expect(suspicion.timeoutMs(instant(now + 300))).toBe(suspectMinMs + 300);
    suspicion.recordHeartbeat(instant(now + 900), 0);
    expect(suspicion.timeoutMs(instant(now + 900))).toBe(suspectMinMs);
  });

  it('is reset when the coordinator changes', () => {
    const { suspicion, now } = after(thrice([200, 4_900]));
    suspicion.reset();
    expect(suspicion.timeoutMs(instant(now))).toBe(lanTiming.suspectMs);
  });
});
