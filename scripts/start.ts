/**
 * `npm start [-- --home DIR …]`: opens the desktop app. Where no Electron program is found it says so, starts the node
 * process by itself and opens the same pages in the browser; they run until Ctrl+C.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createInterface } from 'node:readline';
import { askControl } from '../src-main/hosts/cli/control.ts';
import { hasDesktop, openInBrowser } from '../src-main/hosts/cli/open-browser.ts';
import { parseLaunch } from '../src-main/hosts/electron/launch.ts';
import { writeOpeningPage } from '../src-main/hosts/opening-page.ts';
import { buildDesktop } from './build-desktop.ts';
import { buildRenderer } from './build-renderer.ts';
import { findElectron } from './electron-binary.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const say = (line: string): void => void process.stderr.write(`${line}\n`);

/** Runs a program with our signals until it ends; answers with its exit code. */
function follow(child: ReturnType<typeof spawn>): Promise<number> {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      // A terminal gives Ctrl+C to both; other ways of asking reach only us.
      if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
    });
  }
  return new Promise((resolve) => {
    child.once('error', (error) => {
      say(`skein: ${child.spawnfile} could not be started: ${error.message}`);
      resolve(1);
    });
    child.once('exit', (code, signal) => resolve(signal === null ? (code ?? 1) : 128));
  });
}

async function startDesktop(electron: string, args: readonly string[]): Promise<number> {
  await buildRenderer();
  await buildDesktop();
  return follow(spawn(electron, [root, ...args], { stdio: 'inherit' }));
}

async function startInBrowser(args: readonly string[]): Promise<number> {
  say('skein: no Electron program was found, so the same pages open in the browser.');
  say('       For a window of its own: npx install-electron, or set ELECTRON_PATH to the program.');
  const ui = await buildRenderer();
  const { home } = parseLaunch(args, process.env);
  // The command line shows the window of a node that is already running.
  if ((await askControl(home, 'GET', '/control/status').catch(() => null)) !== null)
    return follow(
      spawn(process.execPath, [join(root, 'scripts', 'skein.cjs'), '--home', home, 'daemon', 'open'], {
        stdio: 'inherit',
      }),
    );
  const program = join(root, 'src-main', 'hosts', 'node', 'main.ts');
  const child = spawn(process.execPath, [program, '--json', '--ui', ui, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    const address = addressIn(line);
    if (address === null) {
      process.stdout.write(`${line}\n`);
      return;
    }
    process.stdout.write(`Skein is ready: ${address}\n`);
    openBrowser(address).catch((error: unknown) => say(`(no browser could be opened: ${String(error)})`));
    say('Press Ctrl+C to stop.');
  });
  return follow(child);
}

/** The address in the line by which the node says that it is ready; null for any other line. */
function addressIn(line: string): string | null {
  try {
    const parsed = JSON.parse(line) as { kind?: unknown; address?: unknown };
    return parsed.kind === 'Ready' && typeof parsed.address === 'string' ? parsed.address : null;
  } catch {
    return null;
  }
}

/** Opens the address where there is a screen to open it on; it is printed in any case. */
async function openBrowser(address: string): Promise<void> {
  if (!hasDesktop(process.env) || process.env['SKEIN_NO_BROWSER'] !== undefined) return;
  const opened = await openInBrowser(await writeOpeningPage(address), process.env);
  if (!opened) say('(no browser could be opened: open the address yourself)');
}

// npm runs scripts in the package's folder, but a relative `--home` means the user's.
process.chdir(process.env['INIT_CWD'] ?? '.');
const args = process.argv.slice(2);
const electron = findElectron();
process.exitCode = electron === null ? await startInBrowser(args) : await startDesktop(electron, args);
