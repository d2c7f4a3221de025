import { expect, it } from 'vitest';
import { backoffMs } from '../../../../shared/domain/backoff.ts';

it('doubles the wait, and stays at the longest however often a try fails', () => {
  const waits = [1, 2, 3, 4, 33, 5_000].map((failures) => backoffMs({ firstMs: 100, longestMs: 500 }, failures));
  expect(waits).toEqual([100, 200, 400, 500, 500, 500]);
});
