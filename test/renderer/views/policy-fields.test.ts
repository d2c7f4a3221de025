import { expect, test } from 'vitest';
import {
  toPolicyFields,
  toRestriction,
  type PolicyFields,
} from '../../../src-renderer/views/settings/policy-fields.ts';

const stored = toPolicyFields({ accepts: { from: 'listed', members: ['a', 'b'] }, wakes: true });

test.each<[Partial<PolicyFields>, object]>([
  [{ from: 'nobody' }, { accepts: { from: 'nobody' } }],
  [{ members: ['b', 'c'] }, { accepts: { from: 'listed', members: ['b'] } }],
  [{ from: 'everyone', asks: true }, { asks: true }],
  [{ wakes: false, tags: 'half typed' }, { wakes: false }],
  [{ onMains: true, hours: '22:' }, { when: { hours: '', onMains: true, nobodyHere: false } }],
  [{ nobodyHere: true }, { when: { hours: '', onMains: false, nobodyHere: true } }],
])('of %j, only the restriction applies at once', (edits, change) => {
  expect(toRestriction(stored, { ...stored, ...edits })).toEqual({ ...change, base: expect.anything() });
});

test('whatever allows more waits for “Save”', () => {
  const strict = { ...stored, asks: true, onMains: true, nobodyHere: true, wakes: false };
  expect(toRestriction(strict, { ...stored, from: 'everyone', members: ['a', 'b', 'c'] })).toBeNull();
});
