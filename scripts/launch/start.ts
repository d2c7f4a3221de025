/**
 * `npm start [-- --home DIR …]`: opens the desktop app. If Electron cannot be downloaded or started, it says why,
 * starts the node process directly and opens the same UI in the browser, until Ctrl+C.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createInterface } from 'node:readline';
import { finished } from 'node:stream/promises';
import { english } from '../../shared/language/message.ts';
import { controlRequest } from '../../src-main/hosts/cli/connection/control-request.ts';
import { hasDesktop, openInBrowser } from '../../src-main/hosts/cli/daemon/open-browser.ts';
import { parseLaunchOptions } from '../../src-main/hosts/electron/launch/launch-options.ts';
import { writeSignInRedirectPage } from '../../src-main/hosts/sign-in-redirect-page.ts';
import { buildApp } from '../build/build-desktop.ts';
import { buildRenderer } from '../build/build-renderer.ts';
import { explainFailedStart, provideElectron } from '../tools/electron-binary.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const log = (line: string): void => void process.stderr.write(`${line}\n`);
/** An app that fails later than this had started, so the browser is no remedy. */
const startMsMax = 20_000;
const stderrCharsKept = 8_192;
let isInterrupted = false;

/** Forwards signals to `child` until it exits, and returns its exit code. */
function superviseChild(child: ReturnType<typeof spawn>): Promise<number> {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      isInterrupted = true;
      // A terminal sends Ctrl+C to both processes; all other signals reach only this one.
      if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
    });
  }
  return new Promise((resolve) => {
    child.once('error', (error) => {
      log(`skein: ${child.spawnfile} could not be started: ${error.message}`);
      resolve(1);
    });
    child.once('exit', (code, signal) => resolve(signal === null ? (code ?? 1) : 128));
  });
}

async function startDesktop(args: readonly string[]): Promise<number> {
  if (!hasDesktop(process.env)) return startInBrowser('there is no display', args);
  const electron = provideElectron();
  if (!electron.ok) return startInBrowser(english(electron.failure.message), args);
  await buildRenderer();
  await buildApp();
  const startedAt = performance.now();
  let child;
  try {
    child = spawn(electron.value, [root, ...args], { stdio: ['inherit', 'inherit', 'pipe'] });
  } catch (error) {
    // Node reports only a few errors as events, and throws the others.
    return startInBrowser(explainFailedStart(String(error), 1), args);
  }
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    process.stderr.write(text);
    stderr = (stderr + text).slice(-stderrCharsKept);
  });
  const exitCode = await superviseChild(child);
  // Electron's helper processes may keep the pipe open.
  await finished(child.stderr, { signal: AbortSignal.timeout(500) }).catch(() => child.stderr.destroy());
  if (exitCode === 0 || isInterrupted || performance.now() - startedAt > startMsMax) return exitCode;
  return startInBrowser(explainFailedStart(stderr, exitCode), args);
}

async function startInBrowser(reason: string, args: readonly string[]): Promise<number> {
  log(`skein: ${reason}, so the same pages open in a browser.`);
  const ui = await buildRenderer();
  const { home } = parseLaunchOptions(args, process.env);
  // If a node is already running, let the CLI open its UI.
  if ((await controlRequest(home, 'GET', '/control/status').catch(() => null)) !== null)
    return superviseChild(
      spawn(process.execPath, [join(root, 'scripts', 'skein.cjs'), '--home', home, 'daemon', 'open'], {
        stdio: 'inherit',
      }),
    );
  const program = join(root, 'src-main', 'hosts', 'node', 'main.ts');
  const child = spawn(process.execPath, [program, '--json', '--ui', ui, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    const address = parseReadyAddress(line);
    if (address === null) {
      process.stdout.write(`${line}\n`);
      return;
    }
    process.stdout.write(`Skein is ready: ${address}\n`);
    openBrowser(address).catch((error: unknown) => log(`(no browser could be opened: ${String(error)})`));
    log('Press Ctrl+C to stop.');
  });
  return superviseChild(child);
}

/** Returns the address from the node's `Ready` line, or null for any other line. */
function parseReadyAddress(line: string): string | null {
  try {
    const parsed = JSON.parse(line) as { kind?: unknown; address?: unknown };
    return parsed.kind === 'Ready' && typeof parsed.address === 'string' ? parsed.address : null;
  } catch {
    return null;
  }
}

/** Opens the address in a browser if there is a desktop session. The caller prints it in any case. */
async function openBrowser(address: string): Promise<void> {
  if (!hasDesktop(process.env) || process.env['SKEIN_NO_BROWSER'] !== undefined) return;
  const opened = await openInBrowser(await writeSignInRedirectPage(address), process.env);
  if (!opened) log('(no browser could be opened: open the address yourself)');
}

// npm runs scripts in the package's folder, but a relative `--home` means the user's.
process.chdir(process.env['INIT_CWD'] ?? '.');
process.exitCode = await startDesktop(process.argv.slice(2));
