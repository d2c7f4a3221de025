import { open } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { finalPathOf } from '../../../src-main/windows/final-path.ts';
import { submitterDisk } from '../../unit/services/files/view/submitter-disk.ts';

it('an open file tells its path', async () => {
  const disk = await submitterDisk({ 'project/Bär.txt': '' });
  await using file = await open(disk.local('project/Bär.txt'));
  expect(finalPathOf(file.fd)).toBe(disk.local('project/Bär.txt'));
});

it('a source serves a drive’s files with POSIX modes, and by no other name than the listed one', async () => {
  const disk = await submitterDisk({ 'project/private letter.txt': 'a', 'project/configure': '#!/bin/sh\n' });
  const { source, cat } = await disk.run();
  const project = disk.path('project');
  expect([project, await cat('project/private letter.txt')]).toEqual([expect.stringMatching(/^[A-Z]\//), 'a']);
  const modes = (await source.listAhead(project))?.map(({ name, entry }) => [name, entry.mode]);
  expect(Object.fromEntries(modes ?? [])).toEqual({ 'private letter.txt': 0o644, configure: 0o755 });
  for (const name of ['CONFIGURE', 'configure.', 'configure::$DATA', 'PRIVAT~1.TXT', 'NUL', '..\\project'])
    expect(await source.lookUp(`${project}/${name}`), name).toBeNull();
});
