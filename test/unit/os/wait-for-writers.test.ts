import { appendFileSync, statSync } from 'node:fs';
import { mkdtemp, open, realpath, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { waitForWriters, readWhenSettled } from '../../../src-main/os/wait-for-writers.ts';
import { selectFiles } from '../../../src-main/services/files/inputs/file-selection.ts';
import { waitForEntriesToSettle } from '../../../src-main/services/files/manifests/store-entries.ts';
import { testFileStats } from '../services/fakes.ts';

describe('a file that is still being written', () => {
  let cwd: string;
  let path: string;

  beforeEach(async () => {
    cwd = await realpath(await mkdtemp(join(tmpdir(), 'skein-writers-')));
    path = join(cwd, 'data');
    await writeFile(path, 'first');
  });

  afterEach(() => rm(cwd, { recursive: true, force: true }));

  const selected = async () =>
    unwrapResult(
      await selectFiles(['data'], { statReader: testFileStats, cwd, includesFolderContents: false, filesMax: 1 }),
    ).entries;
  const age = (seconds: number) => utimes(path, Date.now() / 1_000 - seconds, Date.now() / 1_000 - seconds);

  it('is reported if it never stops growing, but not if its writer finishes', async () => {
    const grownTo = async (bytesMax: number) => {
      let state = { absolute: path, bytes: 0, modifiedMs: Date.now() };
      const next = () => Promise.resolve([(state = { ...state, bytes: Math.min(bytesMax, state.bytes + 1) })]);
      return [...(await waitForWriters([state], next))];
    };
    expect(await Promise.all([grownTo(Infinity), grownTo(2)])).toEqual([[path], []]);
  });

  it('is not waited for if it was last modified a while ago', async () => {
    const statesOf = vi.fn(() => Promise.resolve([]));
    await waitForWriters([{ absolute: path, bytes: 5, modifiedMs: Date.now() - 5_000 }], statesOf);
    expect(statesOf).not.toHaveBeenCalled();
  });

  it('is stored as it is after the wait, not as it was when it was selected', async () => {
    const entries = await selected();
    appendFileSync(path, ' and last');
    const unfinished = vi.fn();
    const { size: bytes, mtimeMs: modifiedMs } = statSync(path);
    expect(await waitForEntriesToSettle(entries, testFileStats, unfinished)).toMatchObject([{ bytes, modifiedMs }]);
    expect(unfinished).not.toHaveBeenCalled();
  });

  it.runIf(process.platform === 'linux').each([
    ['a', 1],
    ['r', 0],
    ['r+', 0],
  ])('is recognised during a pause by its open mode: %s', async (flags, count) => {
    await age(5);
    await using file = await open(path, flags);
    const unfinished = vi.fn();
    await waitForEntriesToSettle(await selected(), testFileStats, unfinished);
    await readWhenSettled(path, () => Promise.resolve(), unfinished);
    await readWhenSettled(file.fd, () => Promise.resolve(), unfinished);
    expect(unfinished).toHaveBeenCalledTimes(3 * count);
  });

  it('is reported if it changes while it is read', async () => {
    await age(3_600);
    const unfinished = vi.fn();
    await readWhenSettled(path, () => writeFile(path, 'other'), unfinished);
    expect(unfinished).toHaveBeenCalledOnce();
  });
});
