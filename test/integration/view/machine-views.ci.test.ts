import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { nodeId } from '../../../shared/domain/ids.ts';
import { codeOf } from '../../../shared/language/message-codes.ts';
import { createViewDriver } from '../../../src-main/compose/view-driver.ts';
import { makeTemporaryFolder, removeTree } from '../../../src-main/os/own-folders.ts';
import type { ViewDriver, ViewFlaw, ViewRequest } from '../../../src-main/ports/file-view.ts';
import { MachineViews } from '../../../src-main/services/files/view/machine-views.ts';
import { MountFolder } from '../../../src-main/services/files/view/mount-folder.ts';
import { ManualClock } from '../../unit/services/fakes.ts';

const cleanUps: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function machineWith(createDriver: (mountPoint: string) => ViewDriver) {
  const root = await makeTemporaryFolder('test');
  const folder = new MountFolder('/home/anna/.skein', root);
  const clock = new ManualClock();
  const views = new MachineViews({ ruledOut: null, folder, createDriver, clock, tested: () => undefined });
  cleanUps.push(
    () => removeTree(root),
    () => views.stop(),
  );
  return { views, folder, clock };
}

/** Its tests have these results in turn, and then succeed. */
function fakeDrivers(...flaws: ViewFlaw[]) {
  const calls: string[] = [];
  const create = (): ViewDriver => ({
    flaw: async () => flaws.shift() ?? null,
    open: async () => ({ ok: false, failure: { code: 'cancelled', message: 'a fake has no views' } }),
    endWaiting: async ({ code }) => void calls.push(code),
    resume: () => void calls.push('resume'),
    stop: async () => undefined,
  });
  return { create, calls };
}

describe.skipIf(process.platform !== 'linux')('the views of a machine', () => {
  it('are tested again by themselves only if the cause may pass', async () => {
    const drivers = fakeDrivers({ reason: 'busy', isAbsent: false }, { reason: 'no FUSE', isAbsent: true });
    const { views, clock } = await machineWith(drivers.create);
    expect(await views.isAvailable()).toBe(false);
    await clock.advance(10_000);
    await expect.poll(() => views.flaw?.reason).toBe('no FUSE');
    await clock.advance(3_600_000);
    expect(await views.isAvailable()).toBe(false);
    await views.test();
    expect(await views.isAvailable()).toBe(true);
  });

  it('are not mounted in a folder that other users can write to', async () => {
    const { views, folder } = await machineWith(fakeDrivers().create);
    mkdirSync(folder.path);
    chmodSync(folder.path, 0o777);
    expect(codeOf((await views.test())?.reason ?? '')).toBe('fuse.folderNotOwn');
  });

  it('stop waiting during sleep, also for a submitter whose first task arrives then', async () => {
    const { create, calls } = fakeDrivers();
    const { views } = await machineWith(create);
    await views.driverFor(nodeId('anna')).open({} as ViewRequest);
    await views.reportSleep(true);
    await views.driverFor(nodeId('ben')).open({} as ViewRequest);
    await views.reportSleep(false);
    expect(calls).toEqual(['peer-unreachable', 'peer-unreachable', 'resume', 'resume']);
  });

  it.skipIf(!existsSync('/dev/fuse'))('remove the mount of a killed server, and their folder at the end', async () => {
    const { views, folder } = await machineWith(createViewDriver);
    await folder.prepare();
    const stale = folder.pointFor('ben');
    const script = join(import.meta.dirname, '../../../src-main/compose/view-server.ts');
    const server = spawn(process.execPath, [script, stale], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
    await once(server, 'message');
    server.kill('SIGKILL');
    await once(server, 'exit');
    expect(folder.mounted()).toEqual([stale]);

    expect(await views.isAvailable()).toBe(true);
    expect(folder.mounted()).toEqual([]);
    await views.stop();
    expect(existsSync(folder.path)).toBe(false);
  });
});
