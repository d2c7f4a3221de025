/** Packages the CLI, the node process and the UI with a bundled Node.js, for machines that have none. */
import { createHash } from 'node:crypto';
import { chmod, glob, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildHeadless, builtFolder } from '../build/build-desktop.ts';
import { platformOf as condaPlatformOf } from '../../shared/domain/environment.ts';
import { micromambaFiles } from './bundled-micromamba.ts';
import { buildRenderer } from '../build/build-renderer.ts';
import { tarGzip, zip, type ArchiveFile } from './package-archives.ts';
import { writeDeb } from './package-deb.ts';
import { nodePackages, koffiFiles, readPackaged, type NodePackage } from './platform-packages.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const into = join(root, 'dist', 'headless');
const systems: Readonly<Record<string, string>> = { darwin: 'macos', win32: 'windows' };

/** The fields of package.json that are shipped in the package. */
interface PackageInfo {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly type: string;
}

const readPackageInfo = async (): Promise<PackageInfo> =>
  JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as PackageInfo;

/** Returns a platform name such as `macos-arm64` from Node's names for the operating system and CPU. */
export const platformOf = ({ os, cpu }: Pick<NodePackage, 'os' | 'cpu'>): string => `${systems[os] ?? os}-${cpu}`;

export interface HeadlessOptions {
  /** Platform names such as `linux-arm64`, or `all`. Empty means this machine's platform. */
  readonly platforms: readonly string[];
  /** Also build a Debian package for each Linux platform. */
  readonly withDeb: boolean;
}

/** Writes an archive for each requested platform, and a checksum file for all of them. */
export async function packageHeadless({ platforms, withDeb }: HeadlessOptions): Promise<void> {
  const nodes = await nodePackages();
  const chosen = choose(nodes, platforms);
  await buildRenderer();
  await buildHeadless();
  await rm(into, { recursive: true, force: true });
  await mkdir(into, { recursive: true });
  const info = await readPackageInfo();
  for (const node of chosen) {
    const program = await programFiles(info, node, nodes);
    const name = `skein-${info.version}-${platformOf(node)}`;
    const files = program.map((file) => ({ ...file, path: `${name}/${file.path}` }));
    if (node.os === 'win32') await writeFile(join(into, `${name}.zip`), await zip(files));
    else await writeFile(join(into, `${name}.tar.gz`), await tarGzip(files));
    if (withDeb && node.os === 'linux') await writeDeb(into, { version: info.version, cpu: node.cpu, program });
  }
  await writeSums();
}

/**
 * Writes the unpacked headless package into `folder`, from the existing build in `out/`. The platform is a name such as
 * `linux-arm64` or `windows-x64`, and defaults to this machine's.
 */
export async function stageHeadless(folder: string, platform?: string): Promise<void> {
  const nodes = await nodePackages();
  const [node, ...others] = choose(nodes, platform === undefined ? [] : [platform]);
  if (node === undefined || others.length > 0) throw new Error('a folder holds the package of exactly one platform');
  for (const { path, bytes, isProgram = false } of await programFiles(await readPackageInfo(), node, nodes)) {
    const file = join(folder, path);
    await mkdir(dirname(file), { recursive: true });
    // Unlink first: Linux refuses to overwrite an executable that is running.
    await rm(file, { force: true });
    await writeFile(file, bytes);
    // Not left to the umask: installers keep these modes, and every user must be able to run the result.
    await chmod(file, isProgram ? 0o755 : 0o644);
  }
}

async function writeSums(): Promise<void> {
  let sums = '';
  for (const name of (await readdir(into)).toSorted()) {
    const bytes = await readFile(join(into, name));
    sums += `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`;
    process.stdout.write(`${join(into, name)}: ${(bytes.length / 1_048_576).toFixed(1)} MiB\n`);
  }
  await writeFile(join(into, 'SHA256SUMS'), sums);
}

function choose(nodes: readonly NodePackage[], requested: readonly string[]): readonly NodePackage[] {
  if (requested.includes('all')) return nodes;
  const known = nodes.map(platformOf);
  const unknown = requested.find((platform) => !known.includes(platform));
  if (unknown !== undefined) throw new Error(`--platform cannot be ${unknown}; give ${known.join(', ')} or all`);
  const chosen = nodes.filter((node) =>
    requested.length > 0
      ? requested.includes(platformOf(node))
      : node.os === process.platform && node.cpu === process.arch,
  );
  if (chosen.length === 0)
    throw new Error(`there is no Node for this machine; give --platform ${known.join(', ')} or all`);
  return chosen;
}

/** Returns all files of an installation: the `skein` launcher, and everything else under `lib`. */
async function programFiles(
  { name, version, license, type }: PackageInfo,
  node: NodePackage,
  nodes: readonly NodePackage[],
): Promise<readonly ArchiveFile[]> {
  const isWindows = node.os === 'win32';
  // The Windows package of Node.js lacks the licence file, which is the same on all platforms.
  const licensed = isWindows ? (nodes.find(({ os }) => os === 'linux') ?? node) : node;
  const built: ArchiveFile[] = [];
  for await (const file of glob(['{cli,node,renderer}/**/*.*', 'node/node-pty/**/{LICENSE,spawn-helper}'], {
    cwd: builtFolder,
  }))
    built.push({
      path: `lib/out/${file.replaceAll(sep, '/')}`,
      bytes: await readFile(join(builtFolder, file)),
      isProgram: file.endsWith('spawn-helper'),
    });
  for await (const file of glob(['python/pyproject.toml', 'python/skein/{*.py,py.typed}'], { cwd: root }))
    built.push({ path: file.replaceAll(sep, '/'), bytes: await readFile(join(root, file)) });
  const platform = condaPlatformOf({ os: node.os, arch: node.cpu });
  if (platform !== null) built.push(...(await micromambaFiles(platform, 'lib/out/node/micromamba')));
  const koffi = await koffiFiles(node);
  for (const [path, bytes] of koffi) built.push({ path: `lib/node_modules/${path}`, bytes });
  if (koffi.size > 0)
    built.push({ path: 'lib/LICENSE-koffi', bytes: await readFile(join(root, 'assets', 'LICENSE-koffi')) });
  return [
    isWindows
      ? { path: 'skein.cmd', bytes: Buffer.from('@"%~dp0lib\\node.exe" "%~dp0lib\\out\\cli\\main.cjs" %*\r\n') }
      : { path: 'skein', bytes: await readFile(join(root, 'scripts', 'package', 'package-skein.sh')), isProgram: true },
    { path: 'LICENSE', bytes: await readFile(join(root, 'LICENSE')) },
    { path: 'lib/LICENSE-node', bytes: await readPackaged(licensed, 'LICENSE') },
    { path: isWindows ? 'lib/node.exe' : 'lib/node', bytes: await readPackaged(node, node.bin.node), isProgram: true },
    { path: 'lib/package.json', bytes: Buffer.from(`${JSON.stringify({ name, version, license, type })}\n`) },
    ...built,
  ];
}
