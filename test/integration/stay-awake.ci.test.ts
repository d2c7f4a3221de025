import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { isOnBattery } from '../../src-main/adapters/process/battery.ts';

const canRun = process.platform === 'linux' && (await isOnBattery()) !== true;

it.runIf(canRun)('a working node holds an idle inhibitor, which ends when the node is killed', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-awake-'));
  const log = join(folder, 'log');
  const fake = (name: string, script: string) =>
    writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  await fake('gnome-session-inhibit', 'exit 1');
  await fake(
    'systemd-inhibit',
    `[ "$1" = --what=idle ] || exit; shift 4; echo held >${log}; "$@"; echo released >${log}`,
  );
  const environment = { PATH: `${folder}:${process.env['PATH']}`, XDG_CURRENT_DESKTOP: '' };
  const node = new NodeProcess({ name: 'ada', home: join(folder, 'home'), environment });
  onTestFinished(async () => {
    await node.kill();
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  await node.start();
  await node.api.swarm.create({ name: 'home' });
  await node.api.tasks.submit({ argv: ['sleep', '60'], cwd: folder });
  await expect.poll(() => readFile(log, 'utf8'), { timeout: 30_000 }).toBe('held\n');

  await node.api.policy.set({ staysAwake: false });
  await node.kill();
  await expect.poll(() => readFile(log, 'utf8'), { timeout: 30_000 }).toBe('released\n');
  await node.start();
  expect((await node.api.policy.get()).staysAwake).toBe(false);
});
