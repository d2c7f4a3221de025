import { expect, it } from 'vitest';
import { english } from '../../../../../../shared/language/message.ts';
import { formatPlacementError } from '../../../../../../src-main/services/files/results/placing/results-folder-errors.ts';

it.each([
  ['EROFS', 'out/a', 'out/a is not writable.'],
  ['EROFS', undefined, 'The folder for results is not writable.'],
  ['EDQUOT', 'out/a', 'The disk is full: out/a could not be written.'],
  ['EIO', 'out/a', 'as the system says'],
])('explains the error %s at %s while a result is written', (code, path, text) => {
  expect(english(formatPlacementError(Object.assign(new Error('as the system says'), { code, path })))).toBe(text);
});
