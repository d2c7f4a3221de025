import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { logProgress } from '../measure.ts';

/** Installed outside the app's own packages, because building and running the app does not need them. */
const folder = fileURLToPath(new URL('../../../.cache/bench-clients', import.meta.url));

/** The competitors' public client libraries for Node.js. */
const versions = {
  etcd3: '1.1.2',
  '@nats-io/transport-node': '3.4.0',
  '@nats-io/jetstream': '3.4.0',
  'node-zookeeper-client': '1.1.3',
} as const;

export type ClientPackage = keyof typeof versions;

export const clientName = (name: ClientPackage): string => `npm ${name} ${versions[name]}`;

/**
 * Installs the client libraries from the configured npm registry, unless already installed. Throws with npm's output on
 * failure.
 */
export async function installClients(): Promise<void> {
  const manifest = JSON.stringify({ private: true, dependencies: versions });
  const stamp = join(folder, 'installed.json');
  if (existsSync(stamp) && (await readFile(stamp, 'utf8')) === manifest) return;
  logProgress('bench: installing the rivals’ clients');
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'package.json'), manifest);
  const result = spawnSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: folder,
    encoding: 'utf8',
    shell: process.platform === 'win32',
    timeout: 180_000,
  });
  if (result.status !== 0)
    throw new Error(`the rivals’ clients could not be installed in ${folder}: ${(result.stderr ?? '').slice(0, 400)}`);
  await writeFile(stamp, manifest);
}

/** Loads a client library. `Shape` declares the few members that the caller uses. */
export function loadClient<Shape>(name: string): Shape {
  return createRequire(join(folder, 'package.json'))(name) as Shape;
}
