import { expect, test } from 'vitest';
import { audienceOf, ringAfter } from '../../../../src-main/adapters/libp2p/gossip-rounds.ts';

const publisher = 'e';
const receivers = ['k', 'a', 'b', 'j', 'c', 'd', 'f', 'l', 'g', 'h', 'i'];

function audience(self: string, via: string): readonly string[] {
  const peers = [publisher, ...receivers].filter((peer) => peer !== self);
  return audienceOf({ publisher, via }, ringAfter(self, peers));
}

test('a member tells its three successors, or everyone if it got the message second-hand', () => {
  expect(audience('c', publisher)).toEqual(['d', 'f', 'g']);
  expect(audience('k', publisher)).toEqual(['l', 'a', 'b']);
  expect(audience('c', 'b')).toEqual(['d', 'f', 'g', 'h', 'i', 'j', 'k', 'l', 'a']);
});

test.each([[[]], [['f', 'g']]])(
  'whomever the publisher has reached, two steps reach all, with %j dead',
  (dead: string[]) => {
    const alive = receivers.filter((peer) => !dead.includes(peer));
    for (let subset = 1; subset < 2 ** alive.length; subset++) {
      const gotFrom = new Map(alive.filter((_, at) => subset & (1 << at)).map((peer) => [peer, publisher]));
      for (let step = 0; step < 2; step++)
        for (const [holder, via] of new Map(gotFrom))
          for (const peer of audience(holder, via))
            if (alive.includes(peer) && !gotFrom.has(peer)) gotFrom.set(peer, holder);
      expect(gotFrom.size).toBe(alive.length);
    }
  },
);
