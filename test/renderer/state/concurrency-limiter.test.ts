import { expect, test } from 'vitest';
import { UiConcurrencyLimiter } from '../../../src-renderer/state/concurrency-limiter.ts';

test('concurrency never exceeds the limit, and a failure releases its slot', async () => {
  const turns = new UiConcurrencyLimiter(2);
  let now = 0;
  let most = 0;
  const work = async (): Promise<void> => {
    most = Math.max(most, (now += 1));
    await Promise.resolve();
    now -= 1;
    throw new Error('cannot be read');
  };
  const all = await Promise.allSettled(Array.from({ length: 7 }, () => turns.take(work)));
  expect([all.length, most, now]).toEqual([7, 2, 0]);
});
