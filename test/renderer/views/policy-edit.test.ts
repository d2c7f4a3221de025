import { expect, test } from 'vitest';
import { emptyPolicy, toPolicyChange } from '../../../src-renderer/views/settings/policy-edit.ts';

const stored: typeof emptyPolicy = {
  ...emptyPolicy,
  accepts: { from: 'listed', members: ['a'] },
  only: ['lame'],
  memoryBytes: 123_456_789,
};

test('a change holds only the edited setting', () => {
  expect(toPolicyChange(stored, { cores: 2 })).toEqual({ cores: 2, base: {} });
});

test('a list is sent with the one that it was made from', () => {
  expect(toPolicyChange(stored, { only: ['lame', 'sox'] })).toEqual({
    only: ['lame', 'sox'],
    base: { only: ['lame'] },
  });
});
