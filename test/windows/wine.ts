/** Runs Windows programs under the Wine that `scripts/test/test-windows.ts` has set up. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { wineCache } from '../../scripts/tools/wine.ts';

/** Wine's drive Z: is the root of the Linux file system. */
export const windowsPath = (path: string): string => `Z:${path.replaceAll('/', '\\')}`;

/** The unpacked archive for Windows. */
export const windowsPackage = join(wineCache, 'skein');
export const windowsModules = join(wineCache, 'modules');
export const windowsNode = windowsPath(join(windowsPackage, 'lib', 'node.exe'));
export const windowsCli = windowsPath(join(windowsPackage, 'lib', 'out', 'cli', 'main.cjs'));

export const wineEnvironment = {
  PATH: process.env['PATH'],
  HOME: wineCache,
  LANG: 'C.UTF-8',
  WINEPREFIX: join(wineCache, 'prefix'),
  WINEDEBUG: '-all',
  // No offers to download .NET and a browser engine, and no menu entries.
  WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
  WINEPATH: windowsPath(join(windowsPackage, 'lib')),
  NODE_OPTIONS: `--import file:///Z:${new URL('no-birth-time.ts', import.meta.url).pathname}`,
};

export interface CommandOutput {
  readonly code: number | null;
  readonly stdout: Buffer;
  /** Standard output, then standard error, with line feeds only. */
  readonly output: string;
}

export interface RunOptions {
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly timeoutMs?: number;
}

/** Runs a Linux program. Its output goes to files, because Node under Wine cannot use the pipes of Linux. */
export async function runLinux([file = '', ...args]: readonly string[], options: RunOptions): Promise<CommandOutput> {
  const folder = await mkdtemp(join(tmpdir(), 'skein-output-'));
  try {
    await using out = await open(join(folder, 'out'), 'a');
    await using err = await open(join(folder, 'err'), 'a');
    const { cwd, env, timeoutMs: timeout = 120_000 } = options;
    const child = spawn(file, args, { cwd, env, timeout, stdio: ['ignore', out.fd, err.fd] });
    const [code] = (await once(child, 'exit')) as [number | null];
    const stdout = await readFile(join(folder, 'out'));
    const stderr = await readFile(join(folder, 'err'));
    return { code, stdout, output: `${stdout.toString()}${stderr.toString()}`.replaceAll('\r\n', '\n') };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

export const runWindows = (argv: readonly string[], options: RunOptions): Promise<CommandOutput> =>
  runLinux(['wine', ...argv], { ...options, env: { ...wineEnvironment, ...options.env } });
