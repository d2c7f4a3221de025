import { mkdir, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../../shared/domain/ids.ts';
import {
  AttemptFolderRetention,
  pruneAttemptFolders,
  pruneAttemptFoldersToSize,
  removeStaleWorkFolders,
} from '../../../../../src-main/services/files/task-folders/attempt-folder-retention.ts';
import {
  deletedBytes,
  withDeletionRecord,
} from '../../../../../src-main/services/files/task-folders/deleted-output.ts';
import { silentLogger } from '../../fakes.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';

it('prunes output logs above the limit, oldest first, but never those of a running attempt', async () => {
  const home = await makeTemporaryFolder('texts');
  for (const [age, name] of ['3.0.1', '2.0.1', '1.0.1', '0.0.1'].entries()) {
    await mkdir(join(home, name));
    await writeFile(join(home, name, 'stdout'), Buffer.alloc(100_000, 'x'), { flush: true });
    await utimes(join(home, name), 1_000 - age, 1_000 - age);
  }
  const isLive = (name: string): boolean => name === '0.0.1';
  const ownerOf = (): NodeId => nodeId('a');
  await pruneAttemptFoldersToSize(home, isLive, ownerOf, 400_000);
  expect(await readdir(home)).toHaveLength(4);
  await pruneAttemptFoldersToSize(home, isLive, ownerOf, 250_000);
  expect((await readdir(home)).sort()).toEqual(['0.0.1', '1.0.deleted.json', '2.0.1', '3.0.1']);
  await pruneAttemptFoldersToSize(home, isLive, ownerOf, 0);
  expect(await deletedBytes(home, '1.0.1', 'stdout')).toBe(100_000);
  await rm(home, { recursive: true, force: true });
});

it('keeps short output on a full disk, and a note in place of long output', async () => {
  const home = await makeTemporaryFolder('full');
  for (const [name, bytes] of [
    ['1.0.1', 10],
    ['2.0.1', 100_000],
  ] as const) {
    await mkdir(join(home, name));
    await writeFile(join(home, name, 'stdout'), Buffer.alloc(bytes, 'x'), { flush: true });
  }
  expect(await pruneAttemptFolders(home, () => false, Infinity)).toBeGreaterThan(0);
  expect(await pruneAttemptFolders(home, () => false, Infinity)).toBe(0);
  expect((await readdir(home)).sort()).toEqual(['1.0.1', '2.0.deleted.json']);
  await rm(home, { recursive: true, force: true });
});

it('tells deleted output from silence after overlapping clean-ups, even if the note fails at first', async () => {
  const home = await makeTemporaryFolder('notes');
  const names = ['1.0.1', '1.0.2', '1.1024.1'];
  for (const name of names) {
    await mkdir(join(home, name));
    for (const file of ['stderr', 'stderr.100', 'stdout.order']) await writeFile(join(home, name, file), 'x');
  }
  const obstacle = join(home, '1.1.deleted.json');
  await mkdir(obstacle);
  await Promise.all(
    names.map((name) =>
      withDeletionRecord(home, [name], async () => {
        await rm(join(home, name), { recursive: true });
        if (name === '1.1024.1') await rm(obstacle, { recursive: true });
      }),
    ),
  );
  const sizes = await Promise.all([...names, '1.1.1'].map((name) => deletedBytes(home, name, 'stderr')));
  expect(sizes).toEqual([101, 101, 101, 0]);
  expect(await deletedBytes(home, '1.0.1', 'stdout')).toBe(0);
  await rm(home, { recursive: true, force: true });
});

it('removes the work folders left by a killed node and keeps their output logs', async () => {
  const home = await makeTemporaryFolder('killed');
  await mkdir(join(home, '1.0.1', 'work', 'in'), { recursive: true });
  await mkdir(join(home, '1.1.1'));
  for (const path of ['1.0.1/stdout', '1.0.1/work/in/file', '1.1.1/stdout']) await writeFile(join(home, path), 'x');
  await removeStaleWorkFolders(home, silentLogger);
  await mkdir(join(home, '2.0.1', 'work'), { recursive: true });
  await expect.poll(() => readdir(join(home, '1.0.1'))).toEqual(['stdout']);
  expect([await readdir(join(home, '1.1.1')), await readdir(join(home, '2.0.1'))]).toEqual([['stdout'], ['work']]);
  await rm(home, { recursive: true, force: true });
});

it('limits the number of folders of finished attempts, removing the oldest first regardless of content', async () => {
  const home = await makeTemporaryFolder('folders');
  const folder = async (name: string, ...files: string[]): Promise<string> => {
    await mkdir(join(home, name));
    for (const file of files) await writeFile(join(home, name, file), '');
    return name;
  };
  for (const [age, name] of ['1.0.1', '1.1.1', '1.2.1'].entries()) {
    await folder(name, 'stdout', 'stderr', 'dropped.json');
    await utimes(join(home, name), 1_000 + age, 1_000 + age);
  }
  const ended = new AttemptFolderRetention(
    home,
    (name) => name === '1.0.1',
    () => nodeId('a'),
    3,
  );
  await ended.ended(await folder('2.0.1', 'stdout', 'stderr'));
  expect(await readdir(home)).toHaveLength(4);
  await ended.ended(await folder('2.1.1'));
  expect((await readdir(home)).sort()).toEqual(['1.0.1', '1.2.1', '2.0.1', '2.1.1']);
  await ended.ended('1.0.1');
  expect((await readdir(home)).sort()).toEqual(['1.0.1', '2.0.1', '2.1.1']);
  await rm(home, { recursive: true, force: true });
});

it('prunes the logs of unknown jobs first, then those of the submitter with the most', async () => {
  const home = await makeTemporaryFolder('owners');
  const ownerOf = (name: string): NodeId | null => (name === '9.0.1' ? null : nodeId(name.startsWith('1') ? 'a' : 'b'));
  const ended = new AttemptFolderRetention(home, () => false, ownerOf, 4);
  for (const [age, name] of ['1.0.1', '1.1.1', '2.0.1', '2.1.1', '2.2.1', '2.3.1', '9.0.1'].entries()) {
    await mkdir(join(home, name));
    await writeFile(join(home, name, 'stdout'), Buffer.alloc(100_000, 'x'), { flush: true });
    await utimes(join(home, name), 1_000 + age, 1_000 + age);
  }
  await pruneAttemptFoldersToSize(home, () => false, ownerOf, 650_000);
  expect((await readdir(home)).sort()).toEqual(['1.0.1', '1.1.1', '2.0.1', '2.1.1', '2.2.1', '2.3.1']);
  await ended.ended('2.3.1');
  expect((await readdir(home)).sort()).toEqual(['1.0.1', '1.1.1', '2.0.deleted.json', '2.2.1', '2.3.1']);
  expect(await deletedBytes(home, '2.1.1', 'stdout')).toBe(100_000);
  await rm(home, { recursive: true, force: true });
});
