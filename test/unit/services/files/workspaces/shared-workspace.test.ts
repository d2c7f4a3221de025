import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';
import { InstalledLinks } from '../../../../../src-main/services/files/workspaces/installed-files.ts';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import { silentLogger } from '../../fakes.ts';
import { Workspaces } from '../../../../../src-main/services/files/workspaces/workspaces.ts';

it.each([-5_000, 0, 5_000])('tells a result from a set-up’s file if file times are %i ms behind', async (lagMs) => {
  const root = await makeTemporaryFolder('workspace');
  const now = vi.spyOn(Date, 'now').mockImplementation(() => new Date().getTime() + lagMs);
  onTestFinished(async () => {
    now.mockRestore();
    await rm(root, { recursive: true, force: true, maxRetries: 5 });
  });
  const store = unwrapResult(await openContentStore(root));
  const request = { submitter: 'anna' as NodeId, id: 'a', name: 'project', sharingKey: 'job' };
  const lease = new Workspaces(root, store, systemClock, silentLogger, () => 2).lease(request);
  const { folder } = lease.workspace;
  const task = await mkdtemp(join(root, 'task-'));

  await lease.prepare(async () => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'installed'), 'x');
  });
  writeFileSync(join(folder, 'result'), 'x');
  await lease.finish(async (since) => {
    expect(await new InstalledLinks(task).collect(folder, ['installed'], since, store.statReader)).toBe('added');
    return true;
  });
  expect(await readdir(task)).toEqual(['result']);
});
