import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { formatTable } from '../../../../../src-main/hosts/cli/terminal/format-table.ts';
import { coloured, plain } from '../../../../../src-main/hosts/cli/terminal/terminal-colours.ts';
import { rulerFor } from '../../../../../src-main/hosts/cli/terminal/text-width.ts';

const format = (rows: readonly (readonly string[])[], columns: number | null = null): Promise<string[]> =>
  formatTable(['', ''], rows, { paint: plain, headers: false, columns });

test('wide characters, emoji and combining marks keep the columns aligned', async () => {
  const names = ['书房电脑', 'desk', '👨‍👩‍👧 pc', 'Zoe\u0308'];
  expect(await format(names.map((name) => [name, '|']))).toEqual([
    '书房电脑  |',
    'desk      |',
    '👨‍👩‍👧 pc     |',
    'Zoe\u0308       |',
  ]);
});

test.each([
  ['0123456789', '0123456789'],
  ['0123456789a', '012345678…'],
  [coloured('good', '0123456789a'), '012345678…'],
  ['一二三四五', '一二三四五'],
  ['一二三四五六', '一二三四…'],
  ['01234567👨‍👩‍👧89', '01234567…'],
  ['0123456👨‍👩‍👧89', '0123456👨‍👩‍👧…'],
])('the last cell is cut to the terminal’s width, between characters: %j', async (cell, shown) => {
  expect(await format([['名', cell]], 14)).toEqual([`名  ${shown}`]);
  expect(await format([['ab', cell]], 14)).toEqual([`ab  ${shown}`]);
});

test('text that is measured without Unicode’s tables has the width that they give', async () => {
  const wrong: string[] = [];
  for (let code = 0x20; code < 0x3100; code++) {
    const text = String.fromCodePoint(code);
    if ((await rulerFor([text])).widthOf(text) !== stringWidth(text)) wrong.push(code.toString(16));
  }
  expect(wrong).toEqual([]);
});
