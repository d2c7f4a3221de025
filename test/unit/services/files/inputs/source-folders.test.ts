import { mkdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';
import { describeFolders, isAway } from '../../../../../src-main/services/files/inputs/source-folders.ts';
import { testFileStats } from '../../fakes.ts';

it('tells a deleted file from a missing disk although the inode numbers have changed', async () => {
  const folder = await makeTemporaryFolder('library');
  onTestFinished(() => rm(folder, { recursive: true }));
  const { above } = (await describeFolders([folder], () => true, testFileStats)).get(folder)!;
  const source = { absolute: join(folder, 'deleted'), above: { ...above, libraryInode: -1 } } as never;
  const hasBirthTime = (await stat(folder)).birthtimeMs > 0;
  expect(await isAway(source, testFileStats)).toBe(!hasBirthTime);
  await rm(folder, { recursive: true });
  await setTimeout(20);
  await mkdir(folder);
  expect(await isAway(source, testFileStats)).toBe(true);
});
