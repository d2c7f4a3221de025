import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { get } from 'node:http';
import { json } from 'node:stream/consumers';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connectToNode } from '../../../src-main/hosts/cli/connection/node-connection.ts';
import { controlRequest } from '../../../src-main/hosts/cli/connection/control-request.ts';
import { controlAddress, socketPathBytesMax } from '../../../src-main/hosts/control-address.ts';
import { homeFolder } from '../../../src-main/hosts/home-folder.ts';
import { isNodeAnswering } from '../../../src-main/hosts/node/control-socket.ts';
import { claimHome } from '../../../src-main/hosts/node/home-claim.ts';
import { startNodeHost, type NodeHost } from '../../../src-main/hosts/node/node-host.ts';
import { fakeServices, framed, overview, stayOpen } from '../../unit/api/fake-services.ts';
import { failingInEnglish } from '../../unit/failing-in-english.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-home-'));
});
afterEach(() => rm(home, { recursive: true, force: true }));

const silent = () => undefined;
const log = { debug: silent, info: silent, warn: silent, error: silent };
const startHost = (at: string, fakes = {}): Promise<NodeHost> =>
  startNodeHost({ home: at, services: fakeServices(fakes), webPort: 0, uiFolder: null, requestStop: silent, log });
const posix = process.platform !== 'win32';

describe('the home folder', () => {
  it.runIf(posix).each([
    [undefined, {}, 'linux', '/home/anna/.local/share/skein'],
    [undefined, { XDG_DATA_HOME: '/data' }, 'darwin', '/data/skein'],
    [undefined, {}, 'darwin', '/home/anna/Library/Application Support/skein'],
    [undefined, { SKEIN_HOME: '/elsewhere' }, 'linux', '/elsewhere'],
    ['/asked', { SKEIN_HOME: '/elsewhere' }, 'linux', '/asked'],
  ] as const)('for %s and %j on %s is %s', (asked, env, platform, expected) => {
    expect(homeFolder(asked, env, platform, '/home/anna')).toBe(expected);
  });
});

it.runIf(posix)('a copy of a running node’s home does not lead to that node', async () => {
  const host = await startHost(home);
  const copy = join(home, 'copy');
  await mkdir(copy);
  await copyFile(join(home, 'control.json'), join(copy, 'control.json'));
  await expect(controlRequest(copy, 'GET', '/control/status')).rejects.toMatchObject({
    failure: { code: 'not-running' },
  });
  expect(await controlRequest(home, 'GET', '/control/status')).toMatchObject({ home });
  await host.stop();
});

describe('claiming a home', () => {
  it.runIf(process.platform === 'linux')('is refused where the system does not allow creating a folder', async () => {
    const refused = await claimHome('/proc/skein-home', () => Promise.resolve(false)).catch((error: unknown) => error);
    expect(refused).toMatchObject({ message: expect.stringContaining('/proc/skein-home') as string });
  });

  it('creates the folder, accessible only to this user', async () => {
    const made = join(home, 'new', 'one');
    const claim = await claimHome(made, async () => false);
    if (posix) expect((await stat(made)).mode & 0o077).toBe(0);
    await claim.release();
  });

  it('fails while another process holds the home, and succeeds once that process has exited', async () => {
    const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    await writeFile(join(home, 'node.lock'), `${other.pid} abc\n`);
    await expect(failingInEnglish(claimHome(home, async () => false))).rejects.toMatchObject({
      failure: { code: 'already-exists', message: expect.stringContaining(String(other.pid)) },
    });
    other.kill('SIGKILL');
    await once(other, 'exit');
    const claim = await claimHome(home, async () => false);
    await claim.release();
    await expect(stat(join(home, 'node.lock'))).rejects.toMatchObject({ code: 'ENOENT' });
  });

  it('lets only one of several concurrent processes win after a crash', async () => {
    const gone = spawnSync(process.execPath, ['-e', '']);
    await writeFile(join(home, 'node.lock'), `${gone.pid} abc\n`);
    const module = new URL('../../../src-main/hosts/node/home-claim.ts', import.meta.url).href;
    // Each process stays alive until its stdin closes, so that a second one cannot win after the first has exited.
    const script = `const { claimHome } = await import(${JSON.stringify(module)});
      await claimHome(${JSON.stringify(home)}, async () => false).then(() => console.log('won'), (error) => console.log(error.failure.code));
      process.stdin.resume();`;
    const rivals = Array.from({ length: 4 }, () =>
      spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: ['pipe', 'pipe', 'inherit'] }),
    );
    const words = await Promise.all(rivals.map(async (rival) => String((await once(rival.stdout, 'data'))[0]).trim()));
    for (const rival of rivals) rival.stdin.end();
    await Promise.all(rivals.map((rival) => once(rival, 'exit')));
    expect(words.toSorted()).toEqual(['already-exists', 'already-exists', 'already-exists', 'won']);
  });

  it('leaves a stale claim to the process that is replacing it, unless that one has crashed too', async () => {
    const gone = spawnSync(process.execPath, ['-e', '']);
    await writeFile(join(home, 'node.lock'), `${gone.pid} abc\n`);
    await writeFile(join(home, 'node.lock.takeover'), `${process.ppid} def\n`);
    await expect(claimHome(home, async () => false)).rejects.toMatchObject({ failure: { code: 'already-exists' } });
    await writeFile(join(home, 'node.lock.takeover'), `${gone.pid} def\n`);
    await (await claimHome(home, async () => false)).release();
    expect(await readdir(home)).toEqual([]);
  });

  it('names a folder that cannot be written', async () => {
    await writeFile(join(home, 'file'), '');
    await expect(failingInEnglish(claimHome(join(home, 'file', 'below'), async () => false))).rejects.toMatchObject({
      failure: { code: 'disk-failed', hint: expect.stringContaining('--home') },
    });
  });
});

describe('the control socket', () => {
  it('is accessible only to this user and is removed when the node stops', async () => {
    const host = await startHost(home);
    if (posix) expect((await stat(host.control.path)).mode & 0o777).toBe(0o600);
    expect(await isNodeAnswering(home)).toBe(true);
    expect(await controlRequest(home, 'GET', '/control/status')).toMatchObject({ pid: process.pid, home });
    await host.stop();
    expect(await isNodeAnswering(home)).toBe(false);
    await expect(connectToNode(home)).rejects.toMatchObject({ failure: { code: 'not-running' } });
  });

  it('serves its OpenAPI description', async () => {
    const host = await startHost(home);
    const [answer] = await once(get({ socketPath: host.control.path, path: '/api/openapi.json' }), 'response');
    expect(await json(answer)).toMatchObject({ paths: { '/kv/get': { post: {} } } });
    await host.stop();
  });

  it('is not taken over from a running node', async () => {
    const host = await startHost(home);
    await expect(startHost(home)).rejects.toMatchObject({ failure: { code: 'already-exists' } });
    await host.stop();
  });

  it.runIf(posix)('replaces a stale socket left by a killed node', async () => {
    const path = controlAddress(home).path;
    const script = `require('net').createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, 'SIGKILL'))`;
    spawnSync(process.execPath, ['-e', script]);
    expect((await stat(path)).isSocket()).toBe(true);
    const host = await startHost(home);
    expect(await isNodeAnswering(home)).toBe(true);
    await host.stop();
  });

  it.runIf(posix)(
    'is created elsewhere when the home’s path is too long for a socket, and is found there',
    async () => {
      const deep = join(home, 'd'.repeat(socketPathBytesMax));
      await mkdir(deep);
      const host = await startHost(deep);
      expect(host.control.path.startsWith(deep)).toBe(false);
      expect(JSON.parse(await readFile(join(deep, 'control.json'), 'utf8'))).toMatchObject({ path: host.control.path });
      const node = await connectToNode(deep);
      expect((await node.client.swarm.overview()).view.state).toBe('healthy');
      node.close();
      await host.stop();
      await rm(controlAddress(deep).folder ?? '', { recursive: true, force: true });
    },
  );

  it('closes the subscriptions of a client that disconnects', async () => {
    const left = Promise.withResolvers<void>();
    const host = await startHost(home, {
      swarm: { watch: (call: { signal: AbortSignal }) => stayOpen([framed(overview)], call, () => left.resolve()) },
    });
    const node = await connectToNode(home);
    await (await node.client.swarm.watch()).next();
    node.close();
    await expect(left.promise).resolves.toBeUndefined();
    await host.stop();
  });

  it('does not mistake another server for a node', async () => {
    const path = controlAddress(home).path;
    const deaf = createServer((socket) => socket.end('what?\n'));
    await new Promise<void>((resolve) => deaf.listen(path, () => resolve()));
    await expect(connectToNode(home)).rejects.toMatchObject({ failure: { code: 'not-running' } });
    deaf.close();
  });
});
