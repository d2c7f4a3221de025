/** Windows as the machine that solves and downloads. */
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { localChannel } from '../../integration/environments/local-channel.ts';
import { runWindows, windowsNode, windowsPath } from '../wine.ts';
import { eventually, succeed, useMixedSwarm, writeFiles } from './mixed-swarm.ts';

const swarm = useMixedSwarm('Jürgen Groß');
const onLinux = (name: string) => ({
  name,
  subdir: 'linux-64',
  files: { [`bin/${name}`]: `#!/bin/sh\necho ${name} on Linux\n` },
});
const onWindows = (name: string, exitCode = 0) => ({
  name,
  subdir: 'win-64',
  files: {
    [`Scripts/${name}.bat`]: `@if "%~1"=="--version" exit ${exitCode | 0}\r\n@echo ${name} on %SYSTEM_NAME%\r\n`,
    'etc/conda/activate.d/name.bat': '@set SYSTEM_NAME=Windows\r\n',
  },
});
const channel = await localChannel([
  ...['greet', 'relayed', 'retried'].flatMap((name) => [onLinux(name), onWindows(name)]),
  ...[{ ...onLinux('linked'), cannotBeUnpacked: true }, onWindows('linked')],
  ...[onWindows('strict', 2_880_417_800), onWindows('unloadable', 0xc000_0135)],
]);
const run = (name: string, on: string) => ['run', '--only-named', '--on', on, '--with', name, '--', name];
const downloadersOf = (name: string) =>
  new Set(channel.downloads.filter((line) => line.includes(` ${name}-`)).map((line) => line.split(' ')[0]));

beforeAll(async () => {
  const settings = (name: string) => `channel_alias: ${channel.address(name)}\r\n`;
  await writeFiles(swarm.root, { '.condarc': settings('lin'), 'ü x/.condarc': settings('win') });
  await succeed(swarm.win('daemon', 'stop'));
  const start = [windowsNode, ...swarm.winArgs, 'daemon', 'start', '--listen', '127.0.0.1', '--no-mdns'];
  await succeed(
    runWindows(start, { cwd: swarm.root, env: { CONDARC: windowsPath(join(swarm.root, 'ü x/.condarc')) } }),
  );
  await eventually('the connection', async () => (await swarm.win('run', '--on', 'lin', '--', 'true')).code === 0);
});
beforeEach(() => channel.offline.clear());
afterAll(() => channel.close());

it('Windows downloads packages for itself and for Linux', async () => {
  channel.offline.add('lin');
  expect(await succeed(swarm.win(...run('greet', 'lin')))).toBe('greet on Linux');
  expect(await succeed(swarm.win(...run('greet', 'win')))).toBe('greet on Windows');
  expect((await swarm.win(...run('nosuch', 'win'))).output).toContain('has no package “nosuch”');
});

it('Windows downloads a package that it could not unpack', async () => {
  channel.offline.add('lin');
  expect((await swarm.win(...run('linked', 'lin'))).output).toContain('could not install linked');
  expect(await succeed(swarm.win(...run('linked', 'win')))).toBe('linked on Windows');
});

it('Windows accepts FFmpeg’s exit code for --version, but not that of a missing DLL', async () => {
  expect(await succeed(swarm.win(...run('strict', 'win')))).toBe('strict on Windows');
  expect((await swarm.win(...run('unloadable', 'win'))).output).toContain('could not install unloadable');
});

it('Windows downloads for a Linux member that has no internet', async () => {
  channel.offline.add('lin');
  expect(await succeed(swarm.lin(...run('relayed', 'lin')))).toBe('relayed on Linux');
  expect(downloadersOf('relayed')).toEqual(new Set(['win']));
});

it('Windows asks a Linux member when its own download fails', async () => {
  channel.answers.set('win', (response) => response.writeHead(404).end());
  expect(await succeed(swarm.win(...run('retried', 'win')))).toBe('retried on Windows');
  expect(downloadersOf('retried')).toEqual(new Set(['lin']));
});
