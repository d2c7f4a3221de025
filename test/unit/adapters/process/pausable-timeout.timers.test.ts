import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { PausableTimeout } from '../../../../src-main/adapters/process/pausable-timeout.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('a time limit of 60 days ends after 60 days, and can be suspended after the first 25', () => {
  const dayMs = 24 * 3_600_000;
  const over = vi.fn();
  const limit = new PausableTimeout(60 * dayMs, over);
  vi.advanceTimersByTime(30 * dayMs);
  limit.setRunning(false);
  vi.advanceTimersByTime(100 * dayMs);
  limit.setRunning(true);
  vi.advanceTimersByTime(30 * dayMs - 1);
  expect(over).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(over).toHaveBeenCalledOnce();
});

it('time spent suspended does not count towards the time limit', () => {
  const over = vi.fn();
  const limit = new PausableTimeout(1_000, over);
  vi.advanceTimersByTime(600);
  limit.setRunning(false);
  vi.advanceTimersByTime(60_000);
  limit.setRunning(true);
  vi.advanceTimersByTime(399);
  expect(over).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(over).toHaveBeenCalledOnce();
});
