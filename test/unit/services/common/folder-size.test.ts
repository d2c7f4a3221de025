import { chmod, mkdir, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { folderDiskUsage, removeFolder } from '../../../../src-main/services/common/folder-size.ts';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';

/** Only Linux stores names that are not valid Unicode. */
const oddName = Buffer.from('é', process.platform === 'linux' ? 'latin1' : 'utf8');

it('removes read-only folders and leaves symlink targets untouched', async () => {
  const root = await makeTemporaryFolder('remove');
  const work = join(root, 'work');
  const kept = join(root, 'kept');
  await mkdir(join(work, 'mod', 'deep'), { recursive: true });
  await mkdir(kept);
  await writeFile(join(work, 'mod', 'deep', 'go.mod'), 'x'.repeat(10_000));
  await writeFile(Buffer.concat([Buffer.from(`${work}/mod/`), oddName]), 'x');
  await symlink(kept, join(work, 'mod', 'out'));
  await chmod(kept, 0o500);
  for (const folder of ['mod/deep', 'mod']) await chmod(join(work, folder), 0o500);
  expect(await removeFolder(work)).toBeGreaterThanOrEqual(10_000);
  expect(await readdir(root)).toEqual(['kept']);
  await chmod(kept, 0o700);
  await rm(root, { recursive: true });
});

it('counts the size of a folder once, despite symlink loops and non-UTF-8 names', async () => {
  const root = await makeTemporaryFolder('count');
  const inner = Buffer.concat([Buffer.from(`${root}/work-`), oddName]);
  await mkdir(inner);
  await writeFile(Buffer.concat([inner, Buffer.from('/file')]), 'x'.repeat(10_000));
  const bytes = await folderDiskUsage(root);
  expect(bytes).toBeGreaterThanOrEqual(10_000);
  for (const name of ['up', 'also', 'and']) await symlink('..', Buffer.concat([inner, Buffer.from(`/${name}`)]));
  expect(await folderDiskUsage(root)).toBeLessThan(2 * bytes);
  await rm(root, { recursive: true });
});
