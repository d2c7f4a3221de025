import { expect, test } from 'vitest';
import { createOnlineCheck } from '../../../../src-main/adapters/system/has-network.ts';

test('a machine that loses its network is offline at once, although its connections still look open', () => {
  const world = { now: 0, hasNetwork: true, isConnected: true };
  const isOnline = createOnlineCheck(
    () => world.isConnected,
    () => world.now,
    () => world.hasNetwork,
  );
  const after = (change: Partial<typeof world>): boolean => {
    Object.assign(world, change);
    return isOnline();
  };
  expect(isOnline()).toBe(true);
  expect(after({ now: 1_000, hasNetwork: false })).toBe(false);
  // A connection that outlasts the network is to a member on the same computer.
  expect(after({ now: 60_000 })).toBe(true);
  expect(after({ isConnected: false })).toBe(false);
  expect(after({ now: 61_000, hasNetwork: true })).toBe(true);
});
