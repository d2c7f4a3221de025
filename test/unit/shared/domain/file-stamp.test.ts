import { expect, test } from 'vitest';
import { formatStamp, hasSameStat, isAsWritten, stampOfStats } from '../../../../shared/domain/file-stamp.ts';

const stamp = stampOfStats({ dev: 1, ino: 22, size: 333, mtimeMs: 4_000.75, ctimeMs: 5_000.5 });

test.each([
  ['exact', '22 333 4000.75 5000.5'],
  ['installed', '22 333 4000.75'],
  ['portable', '333/4000'],
  ['version', '22/5000'],
] as const)('the %s form is what releases have stored', (form, stored) => {
  expect(formatStamp(stamp, form)).toBe(stored);
});

test('a change of any field is noticed', () => {
  expect(hasSameStat(stamp, { ...stamp })).toBe(true);
  for (const field of Object.keys(stamp)) expect(hasSameStat(stamp, { ...stamp, [field]: 0 })).toBe(false);
});

test('a time that Skein has set may be rounded', () => {
  expect([4_000, null, 4_002].map((modifiedMs) => isAsWritten(stamp, { bytes: 333, modifiedMs }))).toEqual([
    true,
    true,
    false,
  ]);
});
