/**
 * `npm run package -- [--dir | --target tar.gz] [--output DIR] [--electron-dist DIR [--linux|--win|--mac] [--arch CPU]]`:
 * builds everything and packages the desktop app with electron-builder. If Electron cannot be had, `--dir` on Linux uses a stub
 * folder: the resources are real, the executable is not, and the output says so.
 *
 * `npm run package -- --headless [--platform linux-arm64 … | all] [--deb]` packages the parts that need no Electron, by
 * default for this machine. `--deb` adds a Debian package for Linux.
 */
import { chmod, glob, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { english } from '../../shared/language/message.ts';
import { listAsar, type PackedFile } from './asar-listing.ts';
import { buildDesktop } from '../build/build-desktop.ts';
import { buildRenderer } from '../build/build-renderer.ts';
import { electronDistFolder, electronExecutableName, provideElectron } from '../tools/electron-binary.ts';
import { packDesktop } from './package-desktop.ts';
import { packageHeadless } from './package-headless.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const log = (line: string): void => void process.stdout.write(`${line}\n`);
const mebibyte = 1024 * 1024;
/** Size limit of `app.asar`. A larger archive contains something that should not have been packed. */
const asarBytesMax = 12 * mebibyte;
const neededFiles = ['package.json', 'out/main/main.js', 'out/preload/preload.cjs', 'out/renderer/index.html'];

interface Dist {
  readonly folder: string;
  readonly isStandIn: boolean;
}

/** Chooses the Electron distribution: the requested one, the installed one, or a stub without Electron. */
async function chooseDist(requested: string | undefined, platform: NodeJS.Platform): Promise<Dist> {
  if (requested !== undefined) {
    const program = join(requested, electronExecutableName(platform));
    if (!existsSync(program)) throw new Error(`--electron-dist ${requested} holds no Electron: ${program} is missing`);
    return { folder: requested, isStandIn: (await stat(program)).size < mebibyte };
  }
  const found = provideElectron();
  if (found.ok) return { folder: electronDistFolder(found.value), isStandIn: false };
  // For other systems, electron-builder edits the executable or its bundle.
  if (platform !== 'linux') throw new Error(english(found.failure.message));
  log(english(found.failure.message));
  const folder = join(root, 'out', 'electron-stand-in');
  await rm(folder, { recursive: true, force: true });
  // electron-builder fails without this folder, from which it removes unused languages, and does not copy empty ones.
  await mkdir(join(folder, 'locales'), { recursive: true });
  for (const locale of ['de', 'en-US', 'fr']) await writeFile(join(folder, 'locales', `${locale}.pak`), '');
  await writeFile(
    join(folder, 'electron'),
    '#!/bin/sh\necho "This is a stand-in for Electron. The app was packed without its program." >&2\nexit 1\n',
  );
  await chmod(join(folder, 'electron'), 0o755);
  return { folder, isStandIn: true };
}

/** Inspects the packaged app and throws if files are missing or should not be there. */
async function verify(output: string): Promise<void> {
  const archives: string[] = [];
  for await (const found of glob('**/app.asar', { cwd: output })) archives.push(join(output, found));
  if (archives.length === 0) throw new Error(`no app.asar was packed under ${output}`);
  for (const archive of archives) {
    const files = listAsar(archive);
    const bytes = (await stat(archive)).size;
    const problems = [...problemsOf(files, bytes)];
    if (!existsSync(join(dirname(archive), 'skein/lib/out/node/main.js')))
      problems.push('the headless package is missing');
    log(`\n${archive}: ${String(files.length)} files, ${(bytes / mebibyte).toFixed(2)} MiB`);
    for (const file of files.toSorted((left, right) => right.bytes - left.bytes).slice(0, 12))
      log(`  ${String(file.bytes).padStart(9)}  ${file.path}`);
    if (problems.length > 0) throw new Error(`the package is not right: ${problems.join('; ')}`);
  }
}

/** Returns a message for each problem with an archive of these files. */
function problemsOf(files: readonly PackedFile[], bytes: number): readonly string[] {
  const paths = new Set(files.map((file) => file.path));
  return [
    ...neededFiles.filter((path) => !paths.has(path)).map((path) => `${path} is missing`),
    ...files
      .filter(({ path }) => /(^|\/)node_modules\/|\.toolchain\/|\.(ts|map|env|pem|key)$/.test(path))
      .map(({ path }) => `${path} must not be packed`),
    ...(bytes > asarBytesMax
      ? [`the archive has ${(bytes / mebibyte).toFixed(1)} MiB, more than ${String(asarBytesMax / mebibyte)}`]
      : []),
  ];
}

async function main(): Promise<void> {
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({
    options: {
      dir: flag,
      linux: flag,
      win: flag,
      mac: flag,
      'electron-dist': { type: 'string' },
      arch: { type: 'string', default: process.arch },
      output: { type: 'string' },
      target: { type: 'string', multiple: true, default: [] },
      headless: flag,
      deb: flag,
      platform: { type: 'string', multiple: true },
    },
  });
  if (values.headless === true)
    return packageHeadless({ platforms: values.platform ?? [], withDeb: values.deb === true });
  const own = process.platform === 'win32' ? 'win' : process.platform === 'darwin' ? 'mac' : 'linux';
  const system = values.win === true ? 'win' : values.mac === true ? 'mac' : values.linux === true ? 'linux' : own;
  const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as { version: string };
  // The installed Electron is this machine's, and would be packed beside a Node for another one.
  if (values['electron-dist'] === undefined && (system !== own || values.arch !== process.arch))
    throw new Error('another system or CPU needs its own Electron: give its folder with --electron-dist DIR');
  const dist = await chooseDist(
    values['electron-dist'],
    ({ linux: 'linux', win: 'win32', mac: 'darwin' } as const)[system],
  );
  if (dist.isStandIn && values.dir !== true) {
    throw new Error(
      'installers need a real Electron: give its folder with --electron-dist DIR, or pack a folder only with --dir',
    );
  }
  log(`packing Skein ${version} for ${system}`);
  await buildRenderer();
  await buildDesktop();
  const output = resolve(values.output ?? join(root, 'dist'));
  if (values.output === undefined) await rm(output, { recursive: true, force: true });
  await packDesktop({
    system,
    arch: values.arch,
    electronDist: dist.folder,
    isStandIn: dist.isStandIn,
    targets: values.dir === true ? ['dir'] : values.target,
    output,
  });
  await verify(output);
  log(
    dist.isStandIn
      ? '\nNOT RUNNABLE: no Electron binary was found, so a stand-in lies where its program belongs and no fuses were set. The resources are the real ones.'
      : '\nPacked with a real Electron; fuses are set as electron-builder.yml says.',
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    await main();
  } catch (error) {
    process.stderr.write(`package: ${error instanceof Error ? error.message : String(error)}\n`);
    // electron-builder's clean-up hook would replace `process.exitCode` with 0.
    process.exit(1);
  }
}
