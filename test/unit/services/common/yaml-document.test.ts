import { expect, it } from 'vitest';
import { parseYaml } from '../../../../src-main/services/common/yaml-document.ts';

const lines = (count: number, lineAt: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${lineAt(index)}\n`).join('');

it.each([
  ['brackets', `${'['.repeat(5_000)}${']'.repeat(5_000)}`],
  ['JSON objects', `${'{"a":'.repeat(5_000)}1${'}'.repeat(5_000)}`],
  ['dashes', `${'- '.repeat(5_000)}a`],
  ['explicit keys', `${'? '.repeat(5_000)}a`],
  ['indentation', lines(100, (level) => `${' '.repeat(level)}a:`)],
  ['aliases', `a0: &a0 x\n${lines(100, (level) => `a${level + 1}: &a${level + 1} [*a${level}]`)}`],
])('refuses deep nesting by %s', (_, text) => {
  expect(() => parseYaml(text)).toThrow('nested more than 16 levels deep');
});

it.each([
  ['values', `[${'a,'.repeat(200_000)}]`],
  ['collections', `[${'[],'.repeat(50_000)}]`],
  ['lines', '\n'.repeat(1_000_000)],
])('refuses too many %s', (_, text) => {
  expect(() => parseYaml(text)).toThrow('more than about 100000');
});

it.each([
  ['lists', `a0: &a0 [x]\n${lines(9, (level) => `a${level + 1}: &a${level + 1} [${`*a${level},`.repeat(9)}]`)}`],
  ['a long text', `a: &a ${'x'.repeat(100_000)}\nb: [${'*a,'.repeat(100)}]`],
  ['themselves', 'a: &a [*a]'],
])('refuses aliases that multiply %s', (_, text) => {
  expect(() => parseYaml(text)).toThrow('aliases (*name) repeat too much');
});

it('replaces each alias by the latest value of its name, however often it is used', () => {
  const text = `a: &x [1]\nb: *x\nc: &x {d: 2}\ne: [${'*x,'.repeat(500)}]`;
  expect(parseYaml(text).toJS()).toEqual({ a: [1], b: [1], c: { d: 2 }, e: Array(500).fill({ d: 2 }) });
});

it.each([`[${','.repeat(1_000)}]`, `a: b\n${']'.repeat(1_000)}`, `"${'\\q'.repeat(1_000)}"`])(
  'keeps only the first of many errors (%#)',
  (text) => {
    expect(parseYaml(text).errors).toHaveLength(1);
  },
);

it('reports a repeated key and a second document', () => {
  const codesOf = (text: string, allowsRepeatedKeys = false) =>
    parseYaml(text, { allowsRepeatedKeys }).errors.map(({ code }) => code);
  expect(codesOf('a: {b: 1, b: 2}')).toEqual(['DUPLICATE_KEY']);
  expect(codesOf('a: {b: 1, b: 2}', true)).toEqual([]);
  expect(codesOf('a: 1\n---\nb: 2')).toEqual(['MULTIPLE_DOCS']);
});
