/**
 * Reads the platform-specific packages that Skein ships (Node.js and koffi), which are the optional dependencies in
 * package-lock.json.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readFromTarGzip } from './package-archives.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const cache = join(root, '.cache', 'node-packages');
const fetchMsMax = 10 * 60_000;

interface SystemPackage {
  readonly name: string;
  readonly version: string;
  readonly integrity: string;
}

export interface NodePackage extends SystemPackage {
  readonly os: string;
  readonly cpu: string;
  readonly bin: { readonly node: string };
}

interface Lock {
  readonly packages: Readonly<
    Record<string, SystemPackage & { readonly optionalDependencies?: Readonly<Record<string, string>> }>
  >;
}

async function systemPackages(): Promise<readonly SystemPackage[]> {
  const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8')) as Lock;
  return Object.keys(packages['']?.optionalDependencies ?? {}).flatMap((name) => {
    const found = packages[`node_modules/${name}`];
    return found === undefined ? [] : [{ ...found, name }];
  });
}

/** Returns the packages that contain a Node.js executable, one per platform. */
export const nodePackages = async (): Promise<readonly NodePackage[]> =>
  (await systemPackages()).filter((each): each is NodePackage => 'bin' in each);

/** The native module koffi for this Node's system, by file path below `node_modules`. */
export async function koffiFiles({ os, cpu }: NodePackage): Promise<ReadonlyMap<string, Buffer>> {
  const found = (await systemPackages()).find(({ name }) => name === `@koromix/koffi-${os}-${cpu}`);
  const files = new Map<string, Buffer>();
  if (found !== undefined)
    for (const path of ['package.json', 'index.js', `${os}_${cpu}/koffi.node`])
      files.set(`${found.name}/${path}`, await readPackaged(found, path));
  return files;
}

/** Reads a file from a package: from `node_modules` if it is installed, otherwise from the tarball that npm fetches. */
export async function readPackaged(from: SystemPackage, path: string): Promise<Buffer> {
  const installed = join(root, 'node_modules', from.name, path);
  if (existsSync(installed)) return readFile(installed);
  const bytes = await readFromTarGzip(await readFile(await fetchPackage(from)), `package/${path}`);
  if (bytes === null) throw new Error(`${from.name} ${from.version} has no ${path}`);
  return bytes;
}

/** Returns the path of a package's tarball, which npm fetches the first time. */
export async function fetchPackage({ name, version, integrity }: SystemPackage): Promise<string> {
  const archive = join(cache, `${name.replace('@', '').replace('/', '-')}-${version}.tgz`);
  await mkdir(cache, { recursive: true });
  if (!existsSync(archive)) {
    // Under `npm pack` or `npm install --global`, the options of that command would be inherited.
    const options = '--loglevel=error --pack-destination=. --no-dry-run --no-global';
    // On Windows npm is a batch file, which needs a shell.
    const fetched = spawnSync(`npm pack ${options} ${name}@${version}`, {
      cwd: cache,
      encoding: 'utf8',
      shell: true,
      timeout: fetchMsMax,
    });
    if (fetched.status !== 0)
      throw new Error(`npm could not fetch ${name} ${version}: ${fetched.error?.message ?? fetched.stderr}`);
  }
  const found = createHash('sha512')
    .update(await readFile(archive))
    .digest('base64');
  if (`sha512-${found}` === integrity) return archive;
  await rm(archive);
  throw new Error(`what was fetched as ${name} ${version} is not what package-lock.json names; run it again`);
}
