import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findProgram } from '../../../scripts/programs.ts';
import { launchAgent } from '../../../src-main/hosts/cli/login-service.ts';
import { cliHarness, type CliHarness } from './cli-harness.ts';

let folder: string;
let cli: CliHarness;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-login-'));
  cli = await cliHarness({});
});
afterAll(async () => {
  await cli.stop();
  await rm(folder, { recursive: true, force: true });
});

it.skipIf(process.platform !== 'linux')(
  'skein service on leaves a unit for this home, with the programs that a shell finds, and off takes it away',
  async () => {
    // Says yes to everything but the question whether it is on, which the unit's file answers.
    const unit = join(folder, 'systemd', 'user', 'skein.service');
    const manager = join(folder, 'systemctl');
    await writeFile(manager, `#!/bin/sh\n[ "$2" != is-enabled ] || [ -e '${unit}' ]\n`);
    await chmod(manager, 0o700);
    const service = (verb: string) =>
      cli.start(['service', verb], undefined, { XDG_CONFIG_HOME: folder, PATH: `${folder}:/50% "more"` }).result;

    expect(await service('status')).toMatchObject({ code: 0, out: 'off\n' });
    expect(await service('on')).toMatchObject({ code: 0, out: '' });
    expect(await service('status')).toMatchObject({ code: 0, out: 'on\n' });
    const text = await readFile(unit, 'utf8');
    expect(text).toContain(`"--home" "${cli.home}"\n`);
    expect(text).toContain(`Environment="PATH=${folder}:/50%% \\"more\\""\n`);
    expect(text).toContain('Environment="MALLOC_ARENA_MAX=1"\n');
    expect(text).toContain('\nOOMPolicy=continue\n');
    expect(await service('off')).toMatchObject({ code: 0, out: '' });
    expect(await service('status')).toMatchObject({ code: 0, out: 'off\n' });
  },
);

it.skipIf(process.platform !== 'linux')(
  'skein service on says how to do without, where there is no systemd',
  async () => {
    const nowhere = { XDG_CONFIG_HOME: folder, PATH: cli.home };
    const { code, err } = await cli.start(['service', 'on'], undefined, nowhere).result;
    expect([code, err]).toEqual([1, expect.stringMatching(/did not take it: systemctl .*\n.*skein daemon start/)]);
  },
);

it.skipIf(findProgram('python3') === null)(
  'an agent for macOS is a property list, whatever its folders are called',
  () => {
    const agent = launchAgent('net.skein.node', ['/R&D/<node>', '--home', '/a "b"'], '/bin', '/log');
    const read = 'import json, plistlib, sys; print(json.dumps(plistlib.loads(sys.stdin.buffer.read())))';
    expect(JSON.parse(execFileSync('python3', ['-c', read], { input: agent, encoding: 'utf8' }))).toMatchObject({
      ProgramArguments: ['/R&D/<node>', '--home', '/a "b"'],
      EnvironmentVariables: { PATH: '/bin' },
      KeepAlive: { SuccessfulExit: false },
    });
  },
);
