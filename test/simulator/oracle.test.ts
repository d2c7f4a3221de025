import { describe, expect, it } from 'vitest';
import type { Transition } from './household-profiles.ts';
import { bestPossibleAvailabilityMs } from './availability-oracle.ts';

const hour = 3_600_000;
const at = (hours: number, machine: number, awake: boolean): Transition => ({ atMs: hours * hour, machine, awake });

describe('the best possible availability', () => {
  it('is 100 % when machines take turns and always overlap', () => {
    const turns = [at(0, 0, true), at(10, 1, true), at(12, 0, false), at(20, 0, true), at(22, 1, false)];
    expect(bestPossibleAvailabilityMs(turns, 1, 1)).toBe(24 * hour);
  });

  it('loses the shorter period when two machines never overlap', () => {
    const apart = [at(0, 0, true), at(8, 0, false), at(10, 1, true), at(15, 1, false)];
    expect(bestPossibleAvailabilityMs(apart, 1, 1)).toBe(8 * hour);
  });

  it('counts the time with two machines awake separately', () => {
    const meeting = [at(0, 0, true), at(8, 1, true), at(10, 0, false), at(15, 1, false)];
    expect(bestPossibleAvailabilityMs(meeting, 1, 2)).toBe(2 * hour);
  });
});
