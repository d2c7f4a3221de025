import { expect, it } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { createProcedureTable } from '../../../src-main/api/procedure-table.ts';
import { fakeServices } from './fake-services.ts';

const table = createProcedureTable(fakeServices({}));
const check = (procedure: string, input: object) => english(table.get(procedure)!.checkFields!(input));

it.each([
  ['kv.transact', { compare: [] }, '“compares”'],
  ['kv.transact', { compares: [], Compares: [] }, '“compares”'],
  ['kv.transact', { else: [] }, '“elseOperations”'],
  ['kv.transact', { success: [] }, '“thenOperations”'],
  ['kv.transact', { compares: [{ type: 'version', relaton: 'less' }] }, '“relation”'],
  ['kv.transact', { thenOperations: [{ type: 'delete', revision: 3 }] }, 'kv.transact'],
  ['kv.put', { lock: {} }, '“compares”'],
  ['kv.put', { lokc: {} }, '“compares”'],
  ['kv.put', { if_not_exists: true }, '“compares”'],
  ['kv.put', { with_session: true }, '“withSession”'],
  ['kv.delete', { expectedValue: '' }, '“compares”'],
  ['kv.delete', { rev: 3 }, '“revision”'],
  ['kv.delete', { value: 'old' }, '“compares”'],
  ['kv.transact', { comparisons: [] }, '“compares”'],
  ['kv.put', { overwrite: false }, '“compares”'],
  ['queues.put', { delayMs: 5 }, 'queue, messages'],
  ['locks.hold', { timeout: 1 }, '“waitMs”'],
  ['locks.hold', { shared: true }, '“mode”'],
  ['queues.put', { messages: [{ delay: 5 }] }, '“delayMs”'],
  ['queues.put', { fencingToken: 5 }, 'queue, messages'],
  ['queues.purge', { onlyFailed: true }, '“failedOnly”'],
  ['queues.retry', { id: 5 }, '“ids”'],
])('%s refuses %j, and suggests %s', (procedure, input, meant) => {
  expect(check(procedure, input)).toMatchObject({
    failure: { code: 'bad-input', hint: expect.stringContaining(meant) },
  });
});

it.each([
  ['kv.put', { key: 'k', value: 'v', comment: '', lock: undefined }, 1],
  ['kv.get', { key: 'k', stal: true }, 1],
  ['tasks.submit', { env: { ANY_NAME: '' } }, 0],
  // A consumer may pass the whole message back.
  [
    'queues.settle',
    { queue: 'q', id: 1, token: 1, outcome: {}, body: '', tries: 1, by: {}, at: 1, mark: '', alone: false },
    6,
  ],
])('%s accepts %j with %i warnings', (procedure, input, length) => {
  expect(check(procedure, input)).toMatchObject({ value: { length } });
});
