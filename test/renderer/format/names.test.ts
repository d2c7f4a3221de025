import { expect, test } from 'vitest';
import { repeatsName, typedName } from '../../../src-renderer/format/names.ts';

test.each([
  ['our home', 'our  home'],
  ['our  home', 'our  home'],
  ['home', ' home\u00a0'],
  ['Caf\u00e9', 'Cafe\u0301'],
  ['two lines', 'two\nlines'],
])('“%s” confirms the name “%s”', (typed, name) => {
  expect(repeatsName(typed, name)).toBe(true);
});

test.each(['', 'our', 'Our home', 'our homes'])('“%s” does not confirm the name “our home”', (typed) => {
  expect(repeatsName(typed, 'our home')).toBe(false);
});

test('spaces around a typed name count only if an existing name has them', () => {
  expect(typedName(' orders ', ['orders'])).toBe('orders');
  expect(typedName(' orders ', ['orders', ' orders '])).toBe(' orders ');
});
