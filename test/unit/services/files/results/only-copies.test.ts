import { expect, it } from 'vitest';
import { english } from '../../../../../shared/language/message.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import { describeUnfinished } from '../../../../../src-main/services/files/results/change-notices.ts';
import { type Operation, remove } from '../../../../folder-model/generated-jobs.ts';
import { change, files, restart, run, save, submitter, useFolder, write } from './folder-fixture.ts';

useFolder();

const runOn = (sharedInputs: string[], operations: Operation[], overwrite = false) =>
  run([operations], { apply: true, isEarlier: false, sharedInputs, overwrite });
const moveIntoZip = (name: string, overwrite = false) => runOn([name], [write('zip', name), remove(name)], overwrite);

it('keeps a result whose task deleted its inputs, and the inputs of the task that did not see it', async () => {
  await save({ jan: '1', feb: '2' });
  await moveIntoZip('jan');
  await restart();
  const { isSuccess } = await submitter.summaryOf(await moveIntoZip('feb'));
  expect([isSuccess, files()]).toEqual([false, { zip: 'jan', feb: '2', 'zip (from job 2)': 'feb' }]);
});

it('replaces such a result with --overwrite', async () => {
  await save({ jan: '1', feb: '2' });
  await moveIntoZip('jan');
  await moveIntoZip('feb', true);
  expect(files()).toEqual({ zip: 'feb' });
});

it.each([
  ['a result whose inputs are gone', () => moveIntoZip('jan'), 'updated'],
  ['a file of the user', () => save({ zip: 'mine' }), 'updated'],
  ['a result that can be made again', () => runOn(['jan'], [write('zip', 'jan')]), 'unrelated'],
])('treats an update of %s like that file', async (_, create, expected) => {
  await save({ jan: '1' });
  await create();
  await runOn(['zip'], [write('zip', 'updated')]);
  await runOn([], [write('zip', 'unrelated')]);
  expect(files()['zip']).toBe(expected);
});

it('replaces a file that the task did not see only by force, and first advises to send it', async () => {
  await save({ zip: 'jan', feb: '2' });
  const job = await moveIntoZip('feb');
  const { unfinished } = await submitter.summaryOf(job);
  expect(english(describeUnfinished(jobId(1), unfinished!))).toMatch(
    /^the command did not see zip.*--input zip.*--overwrite.*skein apply 1 --force$/,
  );
  expect(await change(job, 'apply')).toEqual(['zip existing', 'feb results-missing']);
  expect(files()).toMatchObject({ zip: 'jan', feb: '2' });
  await submitter.change(job, 'apply', false, true);
  expect(files()).toEqual({ zip: 'feb' });
  expect([await change(job, 'undo'), files()]).toEqual([[], { zip: 'jan', feb: '2' }]);
  expect([await change(job, 'apply'), files()]).toEqual([[], { zip: 'feb' }]);
});
