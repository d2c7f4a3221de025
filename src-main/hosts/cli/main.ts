import { constants, fstatSync } from 'node:fs';
import { exitCodes } from './exit-codes.ts';
import type { CliEnvironment } from './cli-context.ts';
import { runCli } from './run-cli.ts';
import { rawCwd, rawArgv } from './arguments/raw-argv.ts';

/** Ctrl+C, a termination request and a closed terminal all mean that the command should stop. */
const interrupts = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** How long output that nobody reads may keep an interrupted command alive. */
const lastOutputMs = 2_000;
let wasInterrupted = false;

function onInterrupt(handle: (signal: NodeJS.Signals) => void): () => void {
  const listener = (signal: NodeJS.Signals): void => {
    wasInterrupted = true;
    handle(signal);
  };
  for (const signal of interrupts) process.on(signal, listener);
  return () => {
    for (const signal of interrupts) process.off(signal, listener);
  };
}

const readerGoneListeners = new Set<() => void>();
/** The delay before watching for a closed pipe; most commands finish sooner and never need the watcher. */
const watchAfterMs = 1_000;

function onReaderGone(listener: () => void): () => void {
  readerGoneListeners.add(listener);
  let unwatch = (): void => undefined;
  const watch = async (): Promise<void> => {
    const { watchForClosedPipe: watchReader } = await import('./terminal/closed-pipe-watcher.ts');
    if (readerGoneListeners.has(listener)) unwatch = watchReader(process.stdout.fd, listener);
  };
  const isPipe = process.platform === 'linux' && fstatSync(process.stdout.fd).isFIFO();
  const later = isPipe ? setTimeout(() => void watch(), watchAfterMs).unref() : undefined;
  return () => {
    readerGoneListeners.delete(listener);
    clearTimeout(later);
    unwatch();
  };
}

let isUnwritable = false;

// A reader that closes the pipe early, as head does, is no error; a full disk is.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && !isUnwritable) {
      isUnwritable = true;
      if (stream === process.stdout) process.stderr.write(`skein: the output cannot be written: ${error.message}\n`);
    }
    if (readerGoneListeners.size === 0) process.exit(isUnwritable ? exitCodes.runBroken : 0);
    for (const listener of readerGoneListeners) listener();
  });
}

function stdinKind(): CliEnvironment['stdinKind'] {
  try {
    const input = fstatSync(0);
    // `isFIFO` is always false on Windows.
    if ((input.mode & constants.S_IFMT) === constants.S_IFIFO) return 'pipe';
    return input.isSocket() ? 'socket' : input.isFile() ? 'file' : 'none';
  } catch {
    return 'none'; // The parent process closed standard input.
  }
}

async function main(): Promise<void> {
  if (process.argv[2] === '--kill-guarded') return (await import('./child-processes/command-guard.ts')).killGuarded();
  const exitCode = await runCli({
    argv: rawArgv(),
    env: process.env,
    // Lazy, so that commands without paths also work in a deleted folder.
    get cwd() {
      return rawCwd();
    },
    // Lazy, so that standard input is opened only by commands that read it.
    get stdin() {
      return process.stdin;
    },
    stdinKind: stdinKind(),
    stdout: process.stdout,
    stderr: process.stderr,
    onInterrupt,
    onReaderGone,
    wall: Date.now,
  });
  process.exitCode = isUnwritable ? exitCodes.runBroken : exitCode;
  if (wasInterrupted) setTimeout(() => process.exit(), lastOutputMs).unref();
}

void main();
