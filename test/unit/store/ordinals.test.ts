import { rm } from 'node:fs/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { wallTime } from '../../../shared/domain/ids.ts';
import { records } from '../../../src-main/formats/records.ts';
import { makeTemporaryFolder } from '../../../src-main/os/own-folders.ts';
import { Ordinals } from '../../../src-main/store/ordinals.ts';
import { StoredRecord } from '../../../src-main/store/record.ts';

it('gives growing numbers while the clock is set back and the node restarts, and seldom writes', async () => {
  const home = await makeTemporaryFolder('ordinals');
  onTestFinished(() => rm(home, { recursive: true }));
  const record = new StoredRecord(records.jobOrder, home);
  const write = vi.spyOn(record, 'write');
  const given: number[] = [];
  for (const timesInOneProcess of [
    [9_000_000, 9_000_000, 9_000_500, 5_000_000],
    [1_000, 2_000],
  ]) {
    let now = 0;
    const ordinals = new Ordinals(record, { wall: () => wallTime(now) });
    for (now of timesInOneProcess) given.push(await ordinals.next());
    expect(await ordinals.latest()).toBe(given.at(-1));
  }
  expect(given[0]).toBe(9_000_000);
  expect(given).toEqual([...new Set(given)].sort((one, other) => one - other));
  expect(write).toHaveBeenCalledTimes(2);
});
