import { link, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { nodeId } from '../../../../../shared/domain/ids.ts';
import type { StagedFile } from '../../../../../shared/domain/task.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';
import { Workspace } from '../../../../../src-main/services/files/workspaces/workspace.ts';

async function openWorkspace() {
  const root = await makeTemporaryFolder('links');
  const store = unwrapResult(await openContentStore(root));
  const record = { name: 'project', submitter: nodeId('anna'), usedAt: 0, installed: [] };
  const workspace = new Workspace(join(root, 'workspace'), store, systemClock, record);
  onTestFinished(async () => {
    await workspace.unload();
    await rm(root, { recursive: true, force: true });
  });
  const blob = unwrapResult(await store.putBytes(Buffer.from('monday')));
  const pathOf = (name: string): string => join(workspace.folder, name);
  /** Sends files of equal content, each with its link group. */
  const update = async (files: Record<string, string | undefined>): Promise<void> => {
    const shared = Object.entries(files).map(([path, linkGroup]): StagedFile => ({
      type: 'file',
      path,
      ...blob,
      at: 0,
      mode: 0o644,
      modifiedMs: 1e12,
      linkGroup,
    }));
    const ignore = { exclude: ['cache'], git: [] };
    await workspace.update({ shared, own: [] }, { ignore, fetch: async (entries) => entries });
    await workspace.close();
  };
  const linkCounts = (...names: string[]) => Promise.all(names.map(async (name) => (await stat(pathOf(name))).nlink));
  return { pathOf, update, linkCounts };
}

it('separates files that a command has linked, also to an ignored file', async () => {
  const { pathOf, update, linkCounts } = await openWorkspace();
  await update({ a: undefined, b: undefined });
  await mkdir(pathOf('cache'));
  await link(pathOf('a'), pathOf('snapshot'));
  await link(pathOf('b'), pathOf('cache/b'));
  await update({ a: undefined, b: undefined, snapshot: undefined });
  expect(await linkCounts('a', 'b', 'snapshot')).toEqual([1, 1, 1]);
});

it('links and separates files as the user does', async () => {
  const { pathOf, update, linkCounts } = await openWorkspace();
  await update({ a: undefined, b: undefined, c: undefined });
  await update({ a: '0', b: '0', c: undefined });
  expect(await linkCounts('a', 'b', 'c')).toEqual([2, 2, 1]);

  await writeFile(pathOf('a'), 'scribble');
  await update({ a: '0', b: '0', c: undefined });
  expect([await readFile(pathOf('b'), 'utf8'), await linkCounts('a', 'b')]).toEqual(['monday', [2, 2]]);

  await update({ a: undefined, b: '0', c: '0' });
  expect(await linkCounts('a', 'b', 'c')).toEqual([1, 2, 2]);
  await update({ a: undefined, b: undefined, c: undefined });
  expect(await linkCounts('a', 'b', 'c')).toEqual([1, 1, 1]);
});
