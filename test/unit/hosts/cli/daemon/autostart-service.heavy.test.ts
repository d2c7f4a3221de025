import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { findSystemTool } from '../../../../../scripts/tools/system-tools.ts';
import { launchAgent } from '../../../../../src-main/hosts/cli/daemon/autostart.ts';
import { nodeEntryPoint } from '../../../../../src-main/hosts/cli/daemon/node-process.ts';
import { nodeProcess } from '../../../api/sample-settings.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let folder: string;
let cli: CliHarness;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-login-'));
  const args = ['--listen', '127.0.0.1', '--no-mdns'];
  cli = await cliHarness({ host: { process: async () => ({ ...nodeProcess, args }) } });
});
afterAll(async () => {
  await cli.stop();
  await rm(folder, { recursive: true, force: true });
});

it.skipIf(process.platform !== 'linux')(
  "skein service on installs a systemd unit for this home with the shell's PATH, and off removes it",
  async () => {
    // The fake systemctl always succeeds, except that `is-enabled` depends on whether the unit file exists.
    const unit = join(folder, 'systemd', 'user', 'skein.service');
    const manager = join(folder, 'systemctl');
    await writeFile(manager, `#!/bin/sh\n[ "$2" != is-enabled ] || [ -e '${unit}' ]\n`);
    await chmod(manager, 0o700);
    const service = (verb: string) =>
      cli.start(['service', verb], undefined, { XDG_CONFIG_HOME: folder, PATH: `${folder}:/50% "more"` }).result;

    expect(await service('status')).toMatchObject({ code: 0, out: 'off\n' });
    expect(await service('on')).toMatchObject({
      code: 0,
      out: '',
      err: expect.stringContaining('keeps --listen=127.0.0.1 --no-mdns'),
    });
    expect(await service('status')).toMatchObject({ code: 0, out: 'on\n' });
    const text = await readFile(unit, 'utf8');
    expect(text).toContain(`"--home" "${cli.home}" "--listen=127.0.0.1" "--no-mdns"\n`);
    expect(text).toContain(`Environment="PATH=${folder}:/50%% \\"more\\""\n`);
    expect(text).toContain('\nOOMPolicy=continue\n');
    expect(await service('off')).toMatchObject({ code: 0, out: '' });
    expect(await service('status')).toMatchObject({ code: 0, out: 'off\n' });
  },
);

it.skipIf(process.platform !== 'linux')(
  'skein service on suggests an alternative when systemd is missing',
  async () => {
    const nowhere = { XDG_CONFIG_HOME: folder, PATH: cli.home };
    const { code, err } = await cli.start(['service', 'on'], undefined, nowhere).result;
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(/could not register Skein to start at login: systemctl .*\n.*skein daemon start/),
    ]);
  },
);

describe.skipIf(findSystemTool('python3') === null)('the launchd agent', () => {
  function agentFor(argv: readonly string[]): { readonly ProgramArguments: readonly string[] } {
    const read = 'import json, plistlib, sys; print(json.dumps(plistlib.loads(sys.stdin.buffer.read())))';
    const input = launchAgent('net.skein.node', argv, { PATH: '/bin' }, '/log');
    return JSON.parse(execFileSync('python3', ['-c', read], { input, encoding: 'utf8' })) as ReturnType<
      typeof agentFor
    >;
  }

  function runAgent(...args: readonly string[]): SpawnSyncReturns<string> {
    const [node = '', ...rest] = agentFor([process.execPath, ...args]).ProgramArguments;
    return spawnSync(node, rest, { encoding: 'utf8' });
  }

  it('is a valid property list even with special characters in paths', () => {
    expect(agentFor(['/R&D/<node>', '--home', '/a "b"'])).toMatchObject({
      ProgramArguments: ['/R&D/<node>', expect.any(String), '--home', '/a "b"'],
      EnvironmentVariables: { PATH: '/bin' },
      KeepAlive: { SuccessfulExit: false },
    });
  });

  it('is associated with the desktop app only if it runs the Node inside it', async () => {
    const { appId } = parse(await readFile('electron-builder.yml', 'utf8')) as { appId: string };
    const key = 'AssociatedBundleIdentifiers';
    expect(agentFor(['/Applications/Skein.app/Contents/Resources/skein/lib/node'])).toHaveProperty(key, [appId]);
    expect(agentFor(['/opt/skein/lib/node'])).not.toHaveProperty(key);
  });

  it('exits with 0 when the node cannot start, so that launchd does not retry', async () => {
    const notAFolder = join(folder, 'file');
    await writeFile(notAFolder, '');
    for (const args of [['--no-such-flag'], ['--home', notAFolder]])
      expect(runAgent(nodeEntryPoint(), ...args)).toMatchObject({
        status: 0,
        stderr: expect.stringMatching(/^skein: /),
      });
  }, 120_000);

  it('keeps the exit code of a crash, so that launchd restarts the node', () => {
    expect(runAgent('--eval', 'process.exit(70)').status).toBe(70);
  });
});
