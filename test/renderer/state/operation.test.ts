import { expect, test } from 'vitest';
import { failureCodes, failureError, isIndeterminate } from '../../../shared/domain/failure.ts';
import { failureHeading } from '../../../src-renderer/format/failure-heading.ts';
import { Notices } from '../../../src-renderer/state/notices.svelte.ts';
import { Operation } from '../../../src-renderer/state/operation.svelte.ts';

test('an operation starts no work while its earlier work is running', async () => {
  const operation = new Operation(new Notices(), () => undefined);
  let runs = 0;
  const run = (): Promise<boolean> => operation.run(async () => (runs += 1));
  expect(await Promise.all([run(), run()])).toEqual([true, false]);
  expect([await run(), runs]).toEqual([true, 2]);
});

test('a failure is shown in its form, and as a notice if the form has gone', async () => {
  const notices = new Notices();
  let removeForm = (): void => undefined;
  const operation = new Operation(notices, (callback) => (removeForm = callback));
  const refuse = (): Promise<never> => Promise.reject(failureError('no-quorum', 'No majority.', 'Wait.'));
  await operation.run(refuse, 'Clear scans');
  expect([operation.failure?.code, notices.list]).toEqual(['no-quorum', []]);

  const running = operation.run(refuse, 'Clear scans');
  removeForm();
  await running;
  expect(notices.list).toMatchObject([{ tone: 'bad', text: '“Clear scans”: No majority.', hint: 'Wait.' }]);
});

test('only a certain failure keeps the heading that its page gives it', () => {
  const uncertain = failureCodes.filter((code) => isIndeterminate(code) || code === 'not-running');
  expect(failureCodes.filter((code) => failureHeading(code) !== null)).toEqual(uncertain);
});
