import { readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { timestampResolutionMs } from '../../../../../src-main/adapters/disk/blobs/change-marks.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import { lineLogs } from '../../../../../src-main/formats/records.ts';
import { LineLog } from '../../../../../src-main/store/line-log.ts';
import { temporaryStore } from '../../temporary-store.ts';

it('knows unchanged files after a restart, without reading them', { timeout: 30_000 }, async () => {
  const { root, select } = await temporaryStore();
  const log = new LineLog(lineLogs.fileHashes, root, '');
  const stageAfterStart = async (files: Awaited<ReturnType<typeof select>>[]) => {
    const store = unwrapResult(
      await openContentStore(join(root, 'content'), undefined, null, undefined, undefined, log),
    );
    return unwrapResult(await store.stage(files, { hold: store.hold() }));
  };
  const files = await Promise.all(Array.from({ length: 100 }, (_, at) => select(`in/${at}`, `text ${at}`)));
  await sleep((await timestampResolutionMs(root)) + 5);
  const before = await stageAfterStart(files);
  await expect.poll(() => Array.fromAsync(log.lines())).not.toEqual([]);

  // One is gone, so it cannot be read.
  await rm(join(root, 'in/1'));
  expect(await stageAfterStart(files)).toEqual(before);

  // Another has new content under its old size and time.
  await writeFile(join(root, 'in/0'), 'TEXT 0');
  await utimes(join(root, 'in/0'), 0, (files[0]?.modifiedMs ?? 0) / 1_000);
  const after = await stageAfterStart([await select('in/0'), ...files.slice(2)]);
  expect(after[0]?.hash).not.toBe(before[0]?.hash);
  await log.close();
});

it('stores a small file apart from those that it was packed with earlier', async () => {
  const { root, select, store } = await temporaryStore();
  const files = [await select('in/letter', 'private'), await select('in/note', 'public')];
  await sleep((await timestampResolutionMs(root)) + 5);
  const stage = async (some: typeof files) => unwrapResult(await store.stage(some, { hold: store.hold() }));
  await stage(files);
  const [note] = await stage(files.slice(1));
  expect(await readFile((note && (await store.pathOf(note.hash))) ?? '', 'utf8')).toBe('public');
});

it('packs an edited file apart from the others, and leaves its earlier version out', async () => {
  const { root, select, store } = await temporaryStore();
  const files = [await select('in/a', 'a'), await select('in/b', 'password'), await select('in/c', 'c')];
  await sleep((await timestampResolutionMs(root)) + 5);
  const packsOf = async (some: typeof files) => {
    const stored = unwrapResult(await store.stage(some, { hold: store.hold() }));
    return Promise.all(stored.map(async ({ hash }) => readFile((await store.pathOf(hash)) ?? '', 'utf8')));
  };
  await packsOf(files);
  expect(await packsOf(files.with(1, await select('in/b', 'b')))).toEqual(['ac', 'b', 'ac']);
});
