import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { NodeProcess, sourceProgram } from '../../scripts/swarm/node-process.ts';

it.skipIf(process.platform !== 'linux')(
  'a schedule and the API switch autostart without restarting the running node',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'skein-startup-'));
    const unit = join(folder, 'systemd', 'user', 'skein.service');
    // A fake systemctl that always succeeds, except that `is-enabled` checks whether the unit file exists.
    await writeFile(join(folder, 'systemctl'), `#!/bin/sh\n[ "$2" != is-enabled ] || [ -e '${unit}' ]\n`);
    await chmod(join(folder, 'systemctl'), 0o700);
    const environment = {
      SKEIN_AUTOSTART: '',
      XDG_CONFIG_HOME: folder,
      PATH: `${folder}:${process.env['PATH'] ?? ''}`,
    };
    // The node needs the command line beside it, which the test bundle lacks.
    const node = new NodeProcess({ name: 'ada', home: join(folder, 'home'), environment, program: sourceProgram });
    try {
      await node.start();
      const { pid } = node;
      expect(await node.api.startup.get()).toEqual({ on: false });
      await node.api.swarm.create({ name: 'home' });
      const schedule = async (text: string): Promise<string> => {
        const when = { type: 'every', text, timeZone: 'UTC' } as const;
        return (await node.api.plans.add({ submission: { argv: ['true'], cwd: folder }, when })).warnings.join(' ');
      };
      expect(await schedule('month')).toContain('Skein now starts when you log in');
      expect(await readFile(unit, 'utf8')).toContain(`"--home" "${node.home}"`);
      expect(await node.api.startup.set({ on: false })).toEqual({ on: false });
      expect(await schedule('week')).toContain('Start at login was turned off');
      expect(await node.api.startup.set({ on: true })).toEqual({ on: true });
      await writeFile(join(folder, 'systemctl'), '#!/bin/sh\necho no manager here >&2\nexit 1\n');
      await expect(node.api.startup.set({ on: true })).rejects.toThrow('no manager here');
      expect([node.running, node.pid]).toEqual([true, pid]);
    } finally {
      await node.stop();
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    }
  },
  60_000,
);
