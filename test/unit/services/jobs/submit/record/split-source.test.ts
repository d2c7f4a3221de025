import { expect, it } from 'vitest';
import { describeSource, isSameSource } from '../../../../../../src-main/services/jobs/submit/record/split-source.ts';
import { temporaryStore } from '../../../temporary-store.ts';

it('trusts an entry of release 0.8 while the file has not changed since its job', async () => {
  const { store, select } = await temporaryStore();
  const file = await select('in.txt', 'a\n');
  const stored = { bytes: file.bytes, modifiedMs: file.modifiedMs };
  expect(await isSameSource(file, stored, store, file.changedMs + 1)).toBe(true);
  expect(await isSameSource(file, stored, store, file.changedMs - 1)).toBe(false);
});

it('does not take the hash of a file that was edited after its cut', async () => {
  const { store, select } = await temporaryStore();
  const file = await select('in.txt', 'a\n');
  const { absolute, bytes, modifiedMs, changedMs } = file;
  const split = { first: 0, count: 2, source: { absolute, bytes, modifiedMs, changedMs: changedMs - 1 } };
  const described = await describeSource(split, store, new AbortController().signal);
  expect(await isSameSource(file, described, store, Infinity)).toBe(false);
});
