import { expect, it } from 'vitest';
import type { UserTransfer } from '../../../shared/contract/sending.ts';
import { formatArrival } from '../../../src-renderer/views/send/format-transfer.ts';

const request = { incoming: true, state: 'asked', text: null, names: ['a.pdf', 'b'], nameCount: 2, fileCount: 3 };

it.each<[string, Partial<UserTransfer>]>([
  ['wants to send you 3 files, 5 B', {}],
  ['wants to send you a.pdf, 5 B', { names: ['a.pdf'], nameCount: 1, fileCount: 1 }],
  ['sent a.pdf and 1 more, 5 B', { state: 'done' }],
  ['sent a text', { state: 'done', text: 'hello' }],
])('says that the sender %s', (expected, changes) => {
  expect(formatArrival({ ...request, bytes: 5, ...changes } as UserTransfer).replaceAll('\u00a0', ' ')).toBe(expected);
});
