import { spawn, spawnSync } from 'node:child_process';
import { mkdtemp, readdir, readlink, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultProgram } from '../../scripts/swarm/node-process.ts';
import { waitFor } from '../wait-for.ts';
import { launcher } from '../launcher.ts';

/** Node itself protects the descriptors up to the first gap above 15, so there are some on each side of one. */
const openDescriptors = 'exec 5>>private 16>>private 17<private 40>>private 200<private 999< <(true)';

describe.runIf(process.platform === 'linux').each([
  { how: 'in the background', start: [launcher, 'daemon', 'start'], isByCli: true },
  { how: 'in the foreground', start: [launcher, 'daemon', 'run'], isByCli: true },
  { how: 'directly, as by a service manager', start: [defaultProgram], isByCli: false },
])('a node that was started $how with open files', ({ start, isByCli }) => {
  let folder: string;
  const options = () => ({ cwd: folder, env: { ...process.env, SKEIN_HOME: join(folder, 'home') } });
  const skein = (...args: string[]) =>
    spawnSync(process.execPath, [launcher, ...args], { ...options(), encoding: 'utf8', timeout: 60_000 });

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-descriptors-'));
    const command = [process.execPath, ...start, '--listen', '127.0.0.1', '--no-mdns'];
    spawn('bash', ['-c', `${openDescriptors}; exec "$@"`, 'bash', ...command], { ...options(), stdio: 'ignore' });
    await waitFor(() => expect(skein('daemon', 'status').status).toBe(0));
    expect(skein('init', 'home').status).toBe(0);
  });
  afterAll(async () => {
    skein('daemon', 'stop');
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  it.each([[[]], [['--tty']], [['--lock', 'printer']]])('gives a task with %j only its standard streams', (flags) => {
    const { stdout, stderr } = skein('run', '--only-named', ...flags, '--', 'ls', '-1', '/proc/self/fd');
    // The last one is the folder that ls reads.
    expect(stdout.trim().split(/\s+/), stderr).toEqual(['0', '1', '2', '3']);
  });

  // Started directly, it cannot tell the low descriptors from Node's own, since both are close-on-exec.
  if (isByCli)
    it('keeps none of them', async () => {
      const { pid } = JSON.parse(skein('daemon', 'status', '--json').stdout) as { pid: number };
      const fds = await readdir(`/proc/${pid}/fd`);
      const targets = await Promise.all(fds.map((fd) => readlink(`/proc/${pid}/fd/${fd}`).catch(() => 'closed')));
      expect(targets).not.toContain(join(folder, 'private'));
      expect(fds).not.toContain('999');
    });
});
