import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { explainFailedStart, findElectron } from '../../scripts/tools/electron-binary.ts';

const provider = new URL('../../scripts/tools/electron-binary.ts', import.meta.url);

it.skipIf(findElectron() !== null).each([
  [404, /could not be downloaded.*404/],
  [200, /could not be downloaded.*checksum/],
])('a mirror that answers %i without Electron is reported, and nothing is installed', async (status, reason) => {
  await using mirror = createServer((_, response) => response.writeHead(status).end('no archive'));
  await once(mirror.listen(0, '127.0.0.1'), 'listening');
  const ELECTRON_MIRROR = `http://127.0.0.1:${(mirror.address() as AddressInfo).port}/`;
  const script = `import('${provider.href}').then((module) => console.log(module.provideElectron().failure.message))`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', script], { env: { ELECTRON_MIRROR } });
  expect(stdout).toMatch(reason);
  expect(findElectron()).toBeNull();
});

it.each([
  ['[1:FATAL] The SUID sandbox helper binary was found, but is not configured correctly.', 'Ubuntu 24.04'],
  ['[1:ERROR] Missing X server or $DISPLAY', 'display'],
  ['electron: error while loading shared libraries: libnss3.so\n', 'libnss3.so'],
  ['Error: spawn UNKNOWN', 'Smart App Control'],
  ['', 'exit code 127'],
])('a failed start is explained: %s', (stderr, reason) => {
  expect(explainFailedStart(stderr, 127)).toContain(reason);
});
