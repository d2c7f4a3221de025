import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, createServer as createTcpServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline, type Duplex } from 'node:stream';
import { afterAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { testedMicromamba, testedVersions } from '../../../scripts/package/bundled-micromamba.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { ok } from '../../../shared/domain/failure.ts';
import { runTool } from '../../../src-main/adapters/process/local-tool.ts';
import { Channel } from '../../../src-main/services/environments/channel.ts';
import { installerFiles } from '../../../src-main/services/environments/micromamba-release.ts';
import { localChannel } from './local-channel.ts';

const root = mkdtempSync(join(tmpdir(), 'skein-channel-'));
const newFolder = () => mkdtempSync(join(root, 'f'));
const { signal } = new AbortController();
const served = await localChannel([
  { name: 'plain', files: { 'bin/plain': 'text' } },
  { name: 'linked', subdir: 'osx-arm64', depends: ['__osx >=11'], files: {}, cannotBeUnpacked: true },
  { name: 'needy', depends: ['plain >2'], files: {} },
]);
const mirror = served.address('all');
const configure = (alias: string, more = '') =>
  writeFileSync(join(root, '.condarc'), `channel_alias: ${alias}\n${more}`);

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const tunnel = (client: Duplex, to: string) =>
  pipeline(client, connect(Number(new URL(to).port), '127.0.0.1'), client, () => undefined);

beforeEach(() => {
  for (const name of Object.keys(process.env))
    if (/_proxy$|^(conda|mamba|xdg)|_CA_BUNDLE$/i.test(name)) vi.stubEnv(name, undefined);
  vi.stubEnv('HOME', root);
  served.answers.clear();
  configure(mirror);
});
afterAll(() => {
  vi.unstubAllEnvs();
  served.close();
  rmSync(root, { recursive: true, force: true });
});

it('every pinned version of micromamba is tested here', () => {
  const pinned = Object.values(installerFiles).map(([executable]) => executable?.from.file);
  expect(new Set(testedVersions.map(({ file }) => file))).toEqual(new Set(pinned));
});

it.each(['{"success": true, "actions": {"LINK": [{"sha256": 1}]}}', '{}', 'SHA256'])(
  'the report %s is neither a solution nor a wrong hash',
  async (output) => {
    const channel = new Channel({ program: '', folder: newFolder(), runTool: async () => ok(output) });
    await expect(channel.solve(['plain'], 'osx-arm64', signal)).rejects.toThrow('does not understand');
  },
);

it('says that the proxy wants a password', async () => {
  const message = 'Download error (7) Could not connect to server [https://x]\n    CONNECT tunnel failed, response 407';
  const output = JSON.stringify({ log_history: [{ level: 'critical', message }] });
  const channel = new Channel({ program: '', folder: newFolder(), runTool: async () => ok(output) });
  await expect(channel.solve(['plain'], 'osx-arm64', signal)).rejects.toThrow('the proxy asks for a valid password');
});

it('a report that omits the package is not a wrong hash', async () => {
  const channel = new Channel({ program: '', folder: newFolder(), runTool: async () => ok('{"success": true}') });
  const pin = {
    channel: 'conda-forge',
    subdir: 'noarch',
    file: 'plain-1.0-0.conda',
    sha256: 'a'.repeat(64),
    bytes: 1,
  } as const;
  await expect(channel.download([pin], 'osx-arm64', newFolder(), signal)).rejects.toThrow('something other than plain');
});

for (const version of testedVersions)
  describe.skipIf(testedMicromamba(version) === null)(`a channel with ${version.file}`, () => {
    const open = () => new Channel({ program: testedMicromamba(version) ?? '', folder: newFolder(), runTool });

    /** Returns what is in the download's folder afterwards. */
    async function download(name = 'linked'): Promise<string[]> {
      const channel = open();
      const into = newFolder();
      const { packages } = await channel.solve([name], 'osx-arm64', signal);
      const [path = ''] = await channel.download(packages, 'osx-arm64', into, signal);
      expect(readFileSync(path)).toEqual(served.archives.get(`${packages[0]?.subdir}/${name}-1.0-0.conda`));
      return readdirSync(into);
    }
    const onlyArchive = ['linked-1.0-0.conda'];

    it('downloads without unpacking, also after a broken connection and a redirect', async () => {
      served.answers.set('all', (first) => {
        const location = '/other/conda-forge/osx-arm64/linked-1.0-0.conda';
        served.answers.set('all', (second) => second.writeHead(302, { location }).end());
        first.write('PK', () => first.destroy());
      });
      expect(await download()).toEqual(onlyArchive);
    });

    it('unpacks a package that is known only by its pin, as the packaging scripts do', async () => {
      const { packages } = await open().solve(['plain'], 'osx-64', signal);
      const [folder = ''] = await Promise.all(packages.map((pin) => open().unpack(pin, 'osx-64', newFolder(), signal)));
      expect(readFileSync(join(folder, 'bin/plain'), 'utf8')).toBe('text');
    });

    it('solves for a platform to which none of the packages applies', async () => {
      expect(await open().solve([], 'win-64', signal)).toMatchObject({ packages: [] });
    });

    it.each([
      ['nosuch', 'has no package “nosuch” for macOS arm64'],
      ['needy', 'requires plain >2'],
      ['plain>=>1', 'Error parsing version'],
    ])('says why %s cannot be solved', async (spec, reason) => {
      const error = { failure: { code: 'bad-input' }, message: expect.stringContaining(reason) };
      await expect(download(spec)).rejects.toMatchObject(error);
    });

    it.each<[string, (response: ServerResponse, archive: Uint8Array) => unknown, string]>([
      ['a missing file', (response) => response.writeHead(404).end(), '404'],
      ['a login page', (response) => response.end('<html>'.repeat(50_000)), 'something other than linked-1.0-0.conda'],
      ['half a file', (response, archive) => response.end(archive.subarray(0, 99)), 'something other than'],
      ['a changed file', (response, archive) => response.end(archive.with(10, 7)), 'pinned SHA-256'],
      ['a longer file', (response, archive) => response.end(Buffer.concat([archive, archive])), 'pinned SHA-256'],
    ])('reports %s as what it is', async (_, answer, reason) => {
      served.answers.set('all', answer);
      await expect(download()).rejects.toThrow(reason);
    });

    it.each([
      [200, 'such as a login page'],
      [401, 'the mirror asks for a valid password'],
    ])('explains a page with status %i in place of the index', async (status, reason) => {
      configure(
        `http://${await listen(createServer((_, response) => response.writeHead(status).end('<html>Log in')))}`,
      );
      await expect(download()).rejects.toThrow(reason);
    });

    it('uses a mirror with a password and a token', async () => {
      const guarded: RequestListener = (request, response) =>
        request.headers.authorization === `Basic ${btoa('ada:secret')}` && request.url?.startsWith('/t/ab-12/')
          ? served.serve(Object.assign(request, { url: request.url.slice(2) }), response)
          : void response.writeHead(401).end();
      vi.stubEnv('PASSWORD', 'secret');
      configure(`http://ada:\${PASSWORD}@${await listen(createServer(guarded))}/t/ab-12`);
      expect(await download()).toEqual(onlyArchive);
    });

    it('uses a mirror in a folder', async () => {
      const folder = newFolder();
      for (const path of ['noarch/repodata.json', 'osx-arm64/repodata.json', 'osx-arm64/linked-1.0-0.conda']) {
        mkdirSync(join(folder, 'conda-forge', path, '..'), { recursive: true });
        writeFileSync(join(folder, 'conda-forge', path), await (await fetch(`${mirror}/conda-forge/${path}`)).bytes());
      }
      configure(mirror, `mirrored_channels: { conda-forge: ["file://${folder}/conda-forge"] }`);
      served.answers.set('all', (response) => response.writeHead(404).end());
      expect(await download()).toEqual(onlyArchive);
    });

    it.skipIf(findSystemTool('openssl') === null)('uses the user’s proxy and certificate', async () => {
      const key = join(root, 'key.pem');
      const cert = join(root, 'cert.pem');
      const request = 'req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=mirror';
      const files = ['-addext', 'subjectAltName=IP:127.0.0.1,DNS:localhost', '-keyout', key, '-out', cert];
      execFileSync('openssl', [...request.split(' '), ...files], { stdio: 'ignore' });
      const secure = `https://${await listen(createTlsServer({ key: readFileSync(key), cert: readFileSync(cert) }, served.serve))}/all`;
      const blocked = await listen(createTcpServer((socket) => socket.destroy()));
      const proxy = await listen(
        createServer().on('connect', (_, client) => {
          client.write('HTTP/1.1 200 OK\r\n\r\n');
          tunnel(client, secure);
        }),
      );
      configure(`https://${blocked}/all`, `ssl_verify: ${cert}\nproxy_servers: { https: "http://${proxy}" }`);
      expect(await download()).toEqual(onlyArchive);
      configure(`https://${blocked}/all`, 'ssl_verify: false');
      vi.stubEnv('HTTPS_PROXY', proxy);
      expect(await download()).toEqual(onlyArchive);
      configure(secure);
      vi.stubEnv('HTTPS_PROXY', blocked).stubEnv('NO_PROXY', 'other, 127.0.0.1').stubEnv('MAMBA_SSL_VERIFY', cert);
      expect(await download()).toEqual(onlyArchive);
    });

    it('leaves a SOCKS proxy to micromamba, and does not call a failure to unpack a wrong hash', async () => {
      const proxy = createTcpServer((client) =>
        client.once('data', () => {
          client.write(Buffer.from([0, 0x5a, 0, 0, 0, 0, 0, 0]));
          tunnel(client, mirror);
        }),
      );
      vi.stubEnv('ALL_PROXY', `socks4://${await listen(proxy)}`);
      expect(await download('plain')).toContain('pkgs');
      await expect(download()).rejects.toThrow('extracting');
    });
  });
