import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RunningLimit } from '../../../src-main/adapters/process/running-limit.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('a time limit of 60 days ends after 60 days, and can be suspended after the first 25', () => {
  const dayMs = 24 * 3_600_000;
  const over = vi.fn();
  const limit = new RunningLimit(60 * dayMs, over);
  vi.advanceTimersByTime(30 * dayMs);
  limit.count(false);
  vi.advanceTimersByTime(100 * dayMs);
  limit.count(true);
  vi.advanceTimersByTime(30 * dayMs - 1);
  expect(over).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(over).toHaveBeenCalledOnce();
});

it('what a program is held for does not count towards its time limit', () => {
  const over = vi.fn();
  const limit = new RunningLimit(1_000, over);
  vi.advanceTimersByTime(600);
  limit.count(false);
  vi.advanceTimersByTime(60_000);
  limit.count(true);
  vi.advanceTimersByTime(399);
  expect(over).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(over).toHaveBeenCalledOnce();
});
