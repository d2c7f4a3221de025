import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { valueOf } from '../../../shared/domain/failure.ts';
import { jobId } from '../../../shared/domain/ids.ts';
import { openContentStore } from '../../../src-main/adapters/disk/file-content-store.ts';
import { supportedLevel } from '../../../src-main/core/levels/feature-levels.ts';
import { attemptFolder } from '../../../src-main/services/files/attempt-folder.ts';
import { selectFiles } from '../../../src-main/services/files/file-selection.ts';
import { isAmongFirst, leftIn, noteLeft } from '../../../src-main/services/files/left-files.ts';
import { storeEntries } from '../../../src-main/services/files/storing.ts';
import { looks, silentLogger } from './fakes.ts';

let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-left-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

it('names what a program made or changed, whatever it did to the dates of its inputs', async () => {
  const folder = attemptFolder(root, { job: jobId(1), index: 0, attempt: 1 });
  const write = (name: string, text: string): Promise<void> => writeFile(join(folder.work, name), text);
  await mkdir(folder.work, { recursive: true });
  const names = ['read', 'touched', 'rewritten', 'longer'];
  for (const name of names) await write(name, `as ${name} was`);
  const store = valueOf(await openContentStore(join(root, 'store')));
  const hold = store.hold();
  const selecting = { looks, cwd: folder.work, foldersWhole: true, filesMax: 10 };
  const { entries } = valueOf(await selectFiles(names, selecting));
  const inputs = await storeEntries(entries, store, { hold, filesMax: 10, level: supportedLevel });
  const later = new Date(Date.now() + 3_600_000);
  await utimes(join(folder.work, 'touched'), later, later);
  await write('rewritten', 'AS REWRITTEN WAS');
  await utimes(join(folder.work, 'rewritten'), later, later);
  await write('longer', 'as longer was, and more');
  await write('made', '');
  expect(await noteLeft(folder, { inputs, store, logger: silentLogger })).toBe(true);
  hold.release();
  expect(await leftIn(folder)).toEqual(['longer', 'made', 'rewritten']);
});

it('looks after the first tasks, however late they end, and after later ones until enough have succeeded', () => {
  expect([isAmongFirst(19, 500), isAmongFirst(500, 19), isAmongFirst(20, 20)]).toEqual([true, true, false]);
});
