/** A clone as Git for Windows makes it, on drive D: as on GitHub's runners, with only Node, npm and micromamba on the PATH. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, realpath, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { findSystemTool } from '../../scripts/tools/system-tools.ts';
import { wineCache } from '../../scripts/tools/wine.ts';
import { runWindows, windowsPackage, windowsPath, wineEnvironment, type CommandOutput } from './wine.ts';

const root = join(import.meta.dirname, '../..');
const drive = join(wineCache, 'd');
export const clone = join(drive, 'my skein');

/** Runs before Wine starts. The clone keeps its `node_modules` from the last run. */
export async function prepareClone(): Promise<void> {
  await mkdir(clone, { recursive: true });
  for (const name of await readdir(clone))
    if (name !== 'node_modules') await rm(join(clone, name), { recursive: true });
  const env = { ...process.env, GIT_DIR: join(drive, 'git'), GIT_WORK_TREE: root };
  const git = (...args: readonly string[]): unknown => execFileSync('git', args, { cwd: root, env });
  git('init', '--quiet');
  git('add', '--all');
  git('-c', 'core.autocrlf=true', '-c', 'core.symlinks=false', 'checkout-index', '--all', `--prefix=${clone}/`);

  // Under Wine, npm needs many minutes to unpack everything. This leaves it the packages that differ on Windows.
  const modules = join(clone, 'node_modules');
  if (!existsSync(modules)) {
    await mkdir(modules);
    const cwd = join(root, 'node_modules');
    const portable = (await readdir(cwd)).filter((name) => !/^\.|linux/.test(name));
    execFileSync('cp', ['--archive', '--link', ...portable, modules], { cwd });
  }

  // The layout of Node's installer.
  const npm = join(await realpath(process.env['npm_execpath'] ?? findSystemTool('npm') ?? 'npm'), '../..');
  const nodejs = join(drive, 'nodejs');
  await rm(nodejs, { recursive: true, force: true });
  await cp(npm, join(nodejs, 'node_modules', 'npm'), { recursive: true, dereference: true });
  await cp(join(npm, 'bin', 'npm.cmd'), join(nodejs, 'npm.cmd'));
  await cp(join(windowsPackage, 'lib', 'node.exe'), join(nodejs, 'node.exe'));
}

export async function mountClone(): Promise<void> {
  const link = join(wineEnvironment.WINEPREFIX, 'dosdevices', 'd:');
  await rm(link, { force: true });
  await symlink(drive, link);
}

/** Runs a command as cmd.exe does in the clone. */
export const inClone = (argv: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<CommandOutput> =>
  runWindows(['cmd', '/c', ...argv], {
    cwd: clone,
    timeoutMs: 20 * 60_000,
    env: {
      WINEPATH: `D:\\nodejs;${windowsPath(join(windowsPackage, 'lib/out/node/micromamba'))}`,
      NODE_EXTRA_CA_CERTS: windowsPath('/etc/ssl/certs/ca-certificates.crt'),
      ...env,
    },
  });
