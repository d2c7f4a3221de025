import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AttemptFolder } from '../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { moveStdoutTo } from '../../../../../src-main/services/files/task-folders/paths-inside.ts';
import { temporaryStore } from '../../temporary-store.ts';

it('saves standard output in a new subfolder of the task, and nowhere outside it', async () => {
  const { root } = await temporaryStore();
  const folder = { work: join(root, 'work'), stdout: join(root, 'stdout') } as AttemptFolder;
  for (const name of ['work', 'other']) await mkdir(join(root, name));
  await symlink('../other', join(folder.work, 'link'));
  await writeFile(folder.stdout, 'printed');
  for (const path of ['../other/out', 'link/out', join(root, 'other', 'out')])
    await expect(moveStdoutTo(folder, path)).rejects.toMatchObject({ failure: { code: 'bad-input' } });
  expect(await readdir(join(root, 'other'))).toEqual([]);
  await moveStdoutTo(folder, 'new/out');
  expect(await readFile(join(folder.work, 'new', 'out'), 'utf8')).toBe('printed');
});
