import { chmod, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { watchSleep } from '../../../../src-main/adapters/process/sleep-watch.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-sleep-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const program = async (name: string, script: string): Promise<void> => {
  await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`);
  await chmod(join(folder, name), 0o755);
};
const noted = (): Promise<string> => readFile(join(folder, 'notes'), 'utf8').catch(() => '');

describe.skipIf(process.platform !== 'linux')('a machine that systemd puts to sleep', () => {
  it('delays sleep until the swarm is notified, and takes the inhibitor lock again after waking', async () => {
    const notes = join(folder, 'notes');
    await program('systemd-inhibit', `echo locked >> ${notes}; cat; echo released >> ${notes}`);
    // The signals as gdbus 2.74 prints them. Each is printed once its trigger file exists.
    const signal = (is: boolean): string =>
      `until [ -e ${folder}/${is} ]; do sleep 0.01; done; echo '/org/freedesktop/login1: org.freedesktop.login1.Manager.PrepareForSleep (${is},)'`;
    await program('gdbus', `echo 'Monitoring signals'; ${signal(true)}; ${signal(false)}; exec sleep 60`);
    const told = Promise.withResolvers<void>();
    const heard: string[] = [];
    const end = watchSleep({
      beforeSleep: () => {
        heard.push('sleep');
        return told.promise;
      },
      awake: () => heard.push('awake'),
      failed: (reason) => heard.push(String(reason)),
      path: `${folder}:/usr/bin:/bin`,
    });
    await expect.poll(noted).toBe('locked\n');
    await writeFile(join(folder, 'true'), '');
    await expect.poll(() => heard).toEqual(['sleep']);
    expect(await noted()).toBe('locked\n');
    told.resolve();
    await expect.poll(noted).toBe('locked\nreleased\n');
    await writeFile(join(folder, 'false'), '');
    await expect.poll(noted).toBe('locked\nreleased\nlocked\n');
    expect(heard).toEqual(['sleep', 'awake']);
    end();
    await expect.poll(noted).toBe('locked\nreleased\nlocked\nreleased\n');
  });

  it('reports missing system tools and carries on', async () => {
    await symlink('/bin/sh', join(folder, 'sh'));
    const heard: string[] = [];
    const end = watchSleep({
      beforeSleep: () => Promise.resolve(),
      awake: () => undefined,
      failed: (reason) => heard.push(String(reason)),
      path: folder,
    });
    await expect.poll(() => heard.toSorted()).toEqual(['Error: spawn systemd-inhibit ENOENT', 'gdbus is missing']);
    expect(end).not.toThrow();
  });

  it('lets the machine sleep even if the swarm could not be notified', async () => {
    await program('systemd-inhibit', `cat; echo released >> ${folder}/notes`);
    await program('gdbus', "echo 'Manager.PrepareForSleep (true,)'; exec sleep 60");
    const heard: string[] = [];
    const end = watchSleep({
      beforeSleep: () => Promise.reject(new Error('nobody hears')),
      awake: () => undefined,
      failed: (reason) => heard.push(String(reason)),
      path: `${folder}:/usr/bin:/bin`,
    });
    await expect.poll(noted).toBe('released\n');
    expect(heard).toEqual(['Error: nobody hears']);
    end();
  });
});
