import { expect, it } from 'vitest';
import { nodeId, slot } from '../../../../shared/domain/ids.ts';
import { judgeRemoval, voteMoveMs } from '../../../../src-main/core/membership/removal-rule.ts';

/** Each letter is a machine. `a` judges, and the voters started at slot 10. */
interface Situation {
  readonly target: string;
  readonly voters: string | null;
  readonly offline?: string;
  readonly removed?: string;
  readonly leaving?: string;
  readonly lostVotes?: string;
  readonly readSlot?: number;
  readonly committed?: number;
}

function verdict(situation: Situation, waitedMs: number): string {
  const {
    target,
    voters,
    offline = '',
    removed = '',
    leaving = '',
    lostVotes = '',
    readSlot,
    committed = 20,
  } = situation;
  const attempt = {
    target: nodeId(target),
    waitedMs,
    readSlot: readSlot === undefined ? null : slot(readSlot),
    lostVotes: [...lostVotes].map(nodeId),
  };
  return judgeRemoval(attempt, {
    self: nodeId('a'),
    config: voters === null ? null : { firstSlot: slot(10), voters: [...voters].map((id) => ({ node: nodeId(id) })) },
    committed: slot(committed),
    isMember: (node) => !removed.includes(node),
    isConnected: (node) => node !== 'a' && !offline.includes(node),
    isLeaving: (node) => leaving.includes(node),
  }).type;
}

it('a machine is removed at once only if the current voters confirm that it is not one of them', () => {
  expect(verdict({ target: 'b', voters: 'a', readSlot: 10 }, 0)).toBe('remove');
  expect(verdict({ target: 'b', voters: 'a', readSlot: 9 }, 0)).toBe('wait');
  expect(verdict({ target: 'b', voters: 'a' }, 0)).toBe('wait');
  expect(verdict({ target: 'a', voters: null }, 0)).toBe('wait');
  expect(verdict({ target: 'b', voters: 'abc', readSlot: 20 }, 0)).toBe('wait');
});

it.each<[string, string, Situation]>([
  ['the only voter, online', 'refuse', { target: 'b', voters: 'b', readSlot: 20 }],
  ['the only voter, offline', 'refuse', { target: 'b', voters: 'b', offline: 'b' }],
  ['the only voter, which leaves', 'refuse', { target: 'a', voters: 'a', offline: 'b', readSlot: 20 }],
  ['one of three voters', 'remove', { target: 'b', voters: 'abc', readSlot: 20 }],
  ['a voter while another is off', 'refuse', { target: 'b', voters: 'abc', offline: 'c', readSlot: 20 }],
  ['a voter that leaves while another is off', 'refuse', { target: 'a', voters: 'abc', offline: 'c', readSlot: 20 }],
  ['the second of three voters', 'refuse', { target: 'b', voters: 'abc', removed: 'c', readSlot: 20 }],
  ['a voter while another is being removed', 'refuse', { target: 'b', voters: 'abc', leaving: 'c', readSlot: 20 }],
  ['a voter while another has lost its disk', 'refuse', { target: 'b', voters: 'abc', lostVotes: 'c' }],
  ['a voter, without a majority', 'refuse', { target: 'b', voters: 'abc', offline: 'bc' }],
  ['a voter that leaves while all others are off', 'remove', { target: 'a', voters: 'abc', offline: 'bc' }],
  ['a learner, without a majority', 'remove', { target: 'c', voters: 'b', offline: 'bc' }],
  [
    'a voter whose successor has chosen nothing yet',
    'refuse',
    { target: 'a', voters: 'b', offline: 'b', committed: 9 },
  ],
  ['a voter, after a majority was removed', 'remove', { target: 'b', voters: 'bcd', removed: 'cd' }],
  ['another machine, before the log has arrived', 'refuse', { target: 'b', voters: null }],
  ['a machine that leaves before the log has arrived', 'remove', { target: 'a', voters: null }],
])('when no vote moves, the verdict on %s is “%s”', (_, expected, situation) => {
  expect(verdict(situation, voteMoveMs)).toBe(expected);
});
