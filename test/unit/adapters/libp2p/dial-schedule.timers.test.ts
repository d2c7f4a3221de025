import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { DialSchedule } from '../../../../src-main/adapters/libp2p/dial-schedule.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const smaller = nodeId('a');
const self = nodeId('b');
const larger = nodeId('c');

function setUp(isolated = false) {
  const state = { needed: true };
  const attempt = vi.fn();
  const schedule = new DialSchedule({
    self,
    delayMs: () => 0,
    isNeeded: () => state.needed,
    isIsolated: () => isolated,
    attempt,
  });
  const attemptsIn = (ms: number): number => {
    attempt.mockClear();
    vi.advanceTimersByTime(ms);
    return attempt.mock.calls.length;
  };
  return { schedule, state, attemptsIn };
}

it('an isolated machine still dials at least every two seconds after an hour', () => {
  const { schedule, attemptsIn } = setUp(true);
  schedule.restart(larger);
  attemptsIn(3_600_000);
  for (let round = 0; round < 50; round++) expect(attemptsIn(2_000)).toBeGreaterThan(0);
});

it('a long-absent peer is dialled less often until its schedule is restarted', () => {
  const { schedule, attemptsIn } = setUp();
  schedule.restart(larger);
  attemptsIn(3_600_000);
  expect(attemptsIn(60_000)).toBeLessThanOrEqual(15);
  schedule.restart(larger);
  expect(attemptsIn(201)).toBeGreaterThan(0);
});

it('the larger id lets the smaller one dial first, and stops once connected', () => {
  const { schedule, state, attemptsIn } = setUp();
  schedule.restart(smaller);
  expect([attemptsIn(399), attemptsIn(2)]).toEqual([0, 1]);
  state.needed = false;
  expect([attemptsIn(60_000), vi.getTimerCount()]).toEqual([0, 0]);
});

it('constant restarts neither starve nor flood a peer', () => {
  const { schedule, attemptsIn } = setUp();
  for (const peer of [smaller, larger]) {
    const attempts = Array.from({ length: 100 }, () => (schedule.restart(peer), attemptsIn(10))).filter(Boolean);
    expect(attempts.length).toBeGreaterThan(1);
    expect(attempts.length).toBeLessThan(8);
    schedule.stop();
  }
});
