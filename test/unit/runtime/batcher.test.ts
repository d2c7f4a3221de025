import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { createBatcher } from '../../../src-main/runtime/batcher.ts';

/** Waits for the current callback to end, and then for the end of the event loop turn. */
async function endOfTurn(): Promise<void> {
  await Promise.resolve();
  await nextTurn();
}

function collector() {
  const passed: (readonly number[])[] = [];
  return { passed, hand: createBatcher<number>((items) => passed.push(items)) };
}

it('batches, in order, the items that several callbacks add in one event loop turn', async () => {
  const { passed, hand } = collector();
  hand(1);
  await Promise.resolve();
  hand(2);
  expect(passed).toEqual([]);
  await endOfTurn();
  expect(passed).toEqual([[1, 2]]);
});

it('delivers a single item on its own in each turn', async () => {
  const { passed, hand } = collector();
  for (const item of [1, 2]) {
    hand(item);
    await endOfTurn();
  }
  expect(passed).toEqual([[1], [2]]);
});

it('delivers a large batch before the turn ends, and later items afterwards', async () => {
  const { passed, hand } = collector();
  const many = [1, 2, 3, 4, 5];
  hand(0);
  await Promise.resolve();
  for (const item of many) hand(item);
  await Promise.resolve();
  expect(passed).toEqual([[0, ...many]]);
  hand(6);
  await endOfTurn();
  expect(passed).toEqual([[0, ...many], [6]]);
});
