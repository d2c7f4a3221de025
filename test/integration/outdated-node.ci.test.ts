/** What each client does when an update has left a node of an unsupported release running. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { failureError } from '../../shared/domain/failure.ts';
import { controlPath } from '../../src-main/hosts/cli/connection/control-socket-path.ts';
import { connectToNode } from '../../src-main/hosts/cli/connection/node-connection.ts';
import { connect } from '../../src-main/hosts/client/main.ts';
import { NodeSupervisor } from '../../src-main/hosts/electron/node/node-supervisor.ts';
import { homeFiles } from '../../src-main/hosts/home-folder.ts';
import { extractNodeFlags } from '../../src-main/hosts/node-flags.ts';
import { startNodeHost } from '../../src-main/hosts/node/node-host.ts';
import { fakeServices } from '../unit/api/fake-services.ts';
import { nodeProcess } from '../unit/api/sample-settings.ts';
import { cliHarness, type CliHarness } from '../unit/hosts/cli/cli-harness.ts';

const onLoopback = ['--listen=127.0.0.1', '--no-mdns', '--port=0'];
const refusal = 'The running node is older than Skein 0.9.';
const ignore = (): void => undefined;

let cli: CliHarness;
let stopStub: () => Promise<void>;
beforeEach(async () => void (cli = await cliHarness(null)));
afterEach(async () => {
  await stopStub();
  await cli.stop();
});

/** Starts a node that answers `host.process` so, and has this version in its record, or none. */
async function startStub(process: () => Promise<typeof nodeProcess>, version?: string): Promise<void> {
  let stopped: Promise<void> | undefined;
  stopStub = () => (stopped ??= host.stop().finally(() => rm(lock)));
  const host = await startNodeHost({
    home: cli.home,
    services: fakeServices({ host: { process } }),
    webPort: 0,
    uiFolder: null,
    requestStop: () => void stopStub(),
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
  });
  const lock = join(cli.home, homeFiles.lock);
  await writeFile(lock, '');
  const file = join(cli.home, homeFiles.control);
  const record = JSON.parse(await readFile(file, 'utf8')) as object;
  await writeFile(file, JSON.stringify({ ...record, version }));
}

const reporting = (version: string) => async () => ({ ...nodeProcess, version, args: onLoopback });

async function connectFromPython(): Promise<string> {
  const script = `import skein
try: skein.Skein().ask("tasks/list"); print("connected")
except skein.SkeinError as error: print(error.code, error)`;
  const env = { ...process.env, SKEIN_HOME: cli.home, PYTHONPATH: join(import.meta.dirname, '../../python') };
  return (await promisify(execFile)('python3', ['-B', '-c', script], { env })).stdout;
}

describe.for([
  ['0.8', reporting('0.8.0'), onLoopback],
  ['0.3, which cannot describe its process', () => Promise.reject(failureError('not-found', 'unknown')), ['--slots=1']],
] as const)('a node of Skein %s', ([, process, flagsOfSuccessor]) => {
  beforeEach(() => startStub(process));

  it('is refused by the command line and both libraries, with what to do', async () => {
    for (const command of [['ps'], ['daemon', 'restart', '--drain']])
      expect(await cli.skein(command)).toMatchObject({
        code: 1,
        err: expect.stringMatching(/older than Skein 0\.9.*skein daemon restart/s),
      });
    await expect(connect({ home: cli.home })).rejects.toMatchObject({
      code: 'unsupported-version',
      message: expect.stringContaining(refusal),
    });
    expect(await connectFromPython()).toContain(`unsupported-version ${refusal}`);
  });

  it('can be checked and stopped', async () => {
    expect((await cli.skein(['daemon', 'status'])).out).toContain('running as process');
    expect(await cli.skein(['daemon', 'stop'])).toMatchObject({ code: 0, err: expect.stringContaining('has stopped') });
    expect((await cli.skein(['daemon', 'status'])).err).toContain('no node runs');
  });

  it('is replaced by the desktop app, with its own flags if it reports them', async () => {
    const run = vi.fn(async (...args: readonly string[]) => {
      await (args[1] === 'stop' ? stopStub() : startStub(reporting('0.9.0'), '0.9.0'));
      return {};
    });
    const supervisor = new NodeSupervisor({
      home: cli.home,
      flags: ['--slots=1'],
      commandLine: { run },
      onState: ignore,
    });
    const supervising = supervisor.supervise();
    try {
      await expect.poll(() => supervisor.state.kind).toBe('outdated');
      await supervisor.restart();
      await expect.poll(() => supervisor.state.kind, { timeout: 20_000 }).toBe('running');
      expect(run.mock.calls).toEqual([
        ['daemon', 'stop'],
        ['daemon', 'start', ...flagsOfSuccessor],
      ]);
    } finally {
      supervisor.detach();
      await supervising;
    }
  });
});

it('skein daemon restart replaces an outdated node, and keeps its flags', { timeout: 120_000 }, async () => {
  await startStub(reporting('0.8.0'));
  try {
    expect(await cli.skein(['daemon', 'restart'])).toMatchObject({ code: 0 });
    const node = await connectToNode(cli.home);
    const { args, executable } = await node.client.host.process().finally(node.close);
    expect([extractNodeFlags(args).toSorted(), executable]).toEqual([onLoopback.toSorted(), process.execPath]);
  } finally {
    await cli.skein(['daemon', 'stop']);
  }
});

it.skipIf(process.platform === 'win32')(
  'a node that refuses the protocol, as Skein 0.1 does, is outdated',
  async () => {
    const server = createServer().on('upgrade', (_request, socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
    stopStub = async () => void server.close();
    await once(server.listen(await controlPath(cli.home)), 'listening');
    expect((await cli.skein(['ps'])).err).toContain('older than Skein 0.9');
  },
);

it.for(['0.9.0', '0.10.0'])('a node of %s is used without being asked for its version', async (version) => {
  const process = vi.fn(reporting(version));
  await startStub(process, version);
  expect(await cli.skein(['ps', '-o', 'name'])).toEqual({ code: 0, out: '81\n', err: '' });
  await (await connect({ home: cli.home })).close();
  expect(await connectFromPython()).toContain('connected');
  expect(process).not.toHaveBeenCalled();
});
