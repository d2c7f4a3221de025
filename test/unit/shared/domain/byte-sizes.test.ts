import { expect, it } from 'vitest';
import { parseByteSize, toSizeOption } from '../../../../shared/domain/byte-sizes.ts';

it.each([
  ['4G', 4 * 1_024 ** 3],
  ['4 gb', 4_000_000_000],
  ['1.5 GiB', 1.5 * 1_024 ** 3],
  ['1,5 GiB', 1.5 * 1_024 ** 3],
  ['512M', 512 * 1_024 ** 2],
  ['0', 0],
  ['4', null],
  ['a lot', null],
])('parses %s', (text, bytes) => expect(parseByteSize(text)).toBe(bytes));

it.each(['4G', '4GB', '1.5G', '500MB', '512M', '12T'])('formats %s as it was entered', (text) =>
  expect(toSizeOption(parseByteSize(text) ?? -1)).toBe(text),
);

it('rounds an irregular size up when formatting it', () => {
  const bytes = 4_321_098_765;
  expect(parseByteSize(toSizeOption(bytes))).toBeGreaterThanOrEqual(bytes);
});
