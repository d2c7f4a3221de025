import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import { attemptFolder } from '../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { selectFiles } from '../../../../../src-main/services/files/inputs/file-selection.ts';
import {
  isInLeftoverSample,
  readLeftoverFiles,
  recordLeftoverFiles,
} from '../../../../../src-main/services/files/task-folders/leftover-files.ts';
import { changesInNewFolder } from '../../../../../src-main/services/files/task-changes/new-folder-changes.ts';
import { storeEntries } from '../../../../../src-main/services/files/manifests/store-entries.ts';
import { testFileStats } from '../../fakes.ts';

let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-left-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

it('lists the files that a task created, changed or deleted, ignoring inputs whose modification time alone changed', async () => {
  const folder = attemptFolder(root, { job: jobId(1), index: 0, attempt: 1 });
  const write = (name: string, text: string): Promise<void> => writeFile(join(folder.work, name), text);
  await mkdir(folder.work, { recursive: true });
  const names = ['read', 'touched', 'rewritten', 'longer', 'gone'];
  for (const name of names) await write(name, `as ${name} was`);
  const store = unwrapResult(await openContentStore(join(root, 'store')));
  const hold = store.hold();
  const selecting = { statReader: testFileStats, cwd: folder.work, includesFolderContents: true, filesMax: 10 };
  const { entries } = unwrapResult(await selectFiles(names, selecting));
  const inputs = await storeEntries(entries, store, { hold });
  await rm(join(folder.work, 'gone'));
  const later = new Date(Date.now() + 3_600_000);
  await utimes(join(folder.work, 'touched'), later, later);
  await write('rewritten', 'AS REWRITTEN WAS');
  await utimes(join(folder.work, 'rewritten'), later, later);
  await write('longer', 'as longer was, and more');
  await write('made', '');
  const outputs = { patterns: [], ifUnmatched: 'ignore', followsLinksOutside: false } as const;
  const changes = await changesInNewFolder(folder.work, { inputs, outputs, startedAt: 0, store });
  expect(await recordLeftoverFiles(folder, changes)).toBe(true);
  hold.release();
  expect(await readLeftoverFiles(folder)).toEqual({ left: ['longer', 'made', 'rewritten'], deleted: ['gone'] });
});

it('checks the first tasks for leftover files however late they finish, and later ones until enough have succeeded', () => {
  expect([isInLeftoverSample(19, 500), isInLeftoverSample(500, 19), isInLeftoverSample(20, 20)]).toEqual([
    true,
    true,
    false,
  ]);
});
