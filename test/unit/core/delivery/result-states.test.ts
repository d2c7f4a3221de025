import { expect, it, vi } from 'vitest';
import { AttemptNumberMap } from '../../../../src-main/core/delivery/attempt-map.ts';
import { ResultStates } from '../../../../src-main/core/delivery/result-states.ts';

it('gives the pending tasks as ranges, and leaves none out when they are too many', () => {
  const results = new ResultStates();
  for (const name of ['1#1', '2#2', '5#1', '9#1']) results.set(name, 'queued', 7);
  results.set('3#1', 'placed');
  expect(results.pendingRanges(9).join(' ')).toBe('1,2 5,5 9,9');
  expect(results.pendingRanges(2).join(' ')).toBe('1,2 5,9');
});

it('passes placed results only once, but finds an earlier one that is due again', () => {
  const results = new ResultStates();
  for (let index = 0; index < 100; index++) results.set(`${index}#1`, 'awaited');
  for (let index = 0; index < 99; index++) results.set(`${index}#1`, 'placed');
  expect([...results.names('awaited', 'lost')]).toEqual(['99#1']);
  using search = vi.spyOn(AttemptNumberMap.prototype, 'findTask');
  results.names('awaited', 'lost').next();
  expect(search.mock.calls.map(([from]) => from)).toEqual([99]);
  results.set('4#2', 'lost');
  expect([...results.names('awaited', 'lost')]).toEqual(['4#2', '99#1']);
});
