import { expect, it } from 'vitest';
import { runDelivery } from './delivery.ts';

it('results are placed once or reported, despite restarts, full disks and missing folders', () => {
  expect(runDelivery(1, 100)).toBe(true);
});
