import { expect, test } from 'vitest';
import { codeOf, containsCode } from '../../../../shared/language/message-codes.ts';
import { capitalized, phrase, storedText } from '../../../../shared/language/message.ts';
import { msg, msgToStore } from '../../../../shared/language/msg.ts';

test.each([
  'stored.consumerMachineLost',
  'stored.consumerExited',
  'placement.prefetched',
  'placement.poolWorkerNotNeeded',
  'run.noMemoryYet',
  'run.ownerRunsNothing',
  'run.diskFilledUp',
] as const)('%s keeps its code through the log', (id) => {
  expect([msg(id), msgToStore(id), storedText(msgToStore(id))].map(codeOf)).toEqual([id, id, id]);
});

test('a received text may have variable parts', () => {
  expect(codeOf('cancelled by anna: its pool did not need it')).toBe('placement.poolWorkerNotNeeded');
  expect(codeOf(msgToStore('status.exitCode', { exitCode: 127, detail: '' }))).toBe('status.exitCode');
  expect(codeOf('cancelled by anna')).toBeUndefined();
});

test('a code is found inside a sentence', () => {
  const first = msg('status.memoryAllows', { limits: '2' });
  const text = capitalized(phrase`${msg('status.twoReasons', { first, second: 'x' })}.`);
  expect(containsCode(text, 'status.memoryAllows')).toBe(true);
  expect(containsCode(text, 'status.memoryTaken')).toBe(false);
});
