import type * as fs from 'node:fs/promises';
import { rename, symlink } from 'node:fs/promises';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { never, submitterDisk } from './submitter-disk.ts';

const platform = vi.hoisted(() => {
  const real = process.platform;
  if (real === 'linux') Object.defineProperty(process, 'platform', { value: 'darwin' });
  return real;
});
afterAll(() => void Object.defineProperty(process, 'platform', { value: platform }));

// A disk that ignores the case of the last name.
vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof fs>();
  const lstat = (path: string, options: { bigint: true }) =>
    real.lstat(path, options).catch(() =>
      real.lstat(
        path.replace(/[^/]+$/, (name) => name.toLowerCase()),
        options,
      ),
    );
  return { ...real, lstat };
});

describe.runIf(platform === 'linux')('a source on macOS', () => {
  it('shows a decomposed name composed, and only so', async () => {
    const disk = await submitterDisk({ 'project/Ba\u0308r/mu\u0308de': 'a' });
    const task = await disk.run();
    expect([await task.cat('project/Bär/müde'), await task.ls('project/Bär')]).toEqual(['a', ['müde']]);
    expect(await task.source.lookUp(`${disk.path('project')}/Ba\u0308r`)).toBeNull();
  });

  it('knows a file only by the case in which it is listed', async () => {
    const disk = await submitterDisk({ 'project/letter': '' });
    const task = await disk.run();
    expect([await task.exists('project/LETTER'), await task.exists('project/letter')]).toEqual([false, true]);
  });

  it('does not follow a link that has replaced a folder', async () => {
    const disk = await submitterDisk({ 'project/sub/a.txt': 'a' });
    const task = await disk.run();
    const opened = await task.file('project/sub/a.txt');
    await task.source.open(opened, 'cat', never);
    await rename(disk.local('project/sub'), disk.local('moved'));
    await symlink('../moved', disk.local('project/sub'));
    await expect(task.source.read(opened, 0, 1, never)).rejects.toThrow('has changed');
    await expect(task.ls('project/sub')).rejects.toThrow('was deleted or renamed');
  });
});
