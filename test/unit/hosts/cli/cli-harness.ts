import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import type { OutputStream } from '../../../../src-main/hosts/cli/cli-context.ts';
import { runCli } from '../../../../src-main/hosts/cli/run-cli.ts';
import { startNodeHost, type NodeHost } from '../../../../src-main/hosts/node/node-host.ts';
import { fakeServices, noon, type Fakes } from '../../api/fake-services.ts';

export interface CliResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface RunningCli {
  readonly result: Promise<CliResult>;
  /** The standard output so far. */
  out(): string;
  err(): string;
  /** The raw bytes of standard output. */
  bytes(): Buffer;
  interrupt(): void;
  /** Simulates the reader of standard output closing the pipe. */
  closePipe(): void;
}

export interface CliHarness {
  readonly home: string;
  readonly host: NodeHost | null;
  skein(argv: readonly string[], stdin?: string | Buffer): Promise<CliResult>;
  /** With `desktop`, the command runs in a terminal and gets these extra environment variables. */
  start(argv: readonly string[], stdin?: string | Buffer, desktop?: Readonly<Record<string, string>>): RunningCli;
  /** Stops the node, if one runs, and starts another on the same home (null: none). */
  replaceNode(fakes: Fakes | null): Promise<void>;
  stop(): Promise<void>;
}

const silent = () => undefined;

/** Pass this as standard input to get a socket that is never written to or closed, as Node.js gives its child processes. */
export const openSocket = Buffer.alloc(0);

/** Creates a temporary home with a node backed by `fakes` (null: no node runs), and runs the CLI against it. */
export async function cliHarness(fakes: Fakes | null): Promise<CliHarness> {
  const home = await mkdtemp(join(tmpdir(), 'skein-cli-'));
  const log = { debug: silent, info: silent, warn: silent, error: silent };
  const startHost = (services: Fakes): Promise<NodeHost> =>
    startNodeHost({ home, services: fakeServices(services), webPort: 0, uiFolder: null, requestStop: silent, log });
  let host = fakes === null ? null : await startHost(fakes);
  const start: CliHarness['start'] = (argv, stdin, desktop) => {
    const out: Buffer[] = [];
    const err: Buffer[] = [];
    const into = (parts: Buffer[]): OutputStream => ({
      write(data, taken) {
        parts.push(Buffer.from(data));
        taken?.();
      },
    });
    const textOf = (parts: readonly Buffer[]): string => Buffer.concat(parts).toString('utf8');
    const listeners = new Set<() => void>();
    const readers = new Set<() => void>();
    const code = runCli({
      argv,
      env: { SKEIN_HOME: home, PATH: process.env['PATH'], ...desktop },
      cwd: home,
      stdin: stdin === openSocket ? new PassThrough() : Readable.from([Buffer.from(stdin ?? '')]),
      stdinKind: stdin === undefined ? 'none' : stdin === openSocket ? 'socket' : 'pipe',
      stdout: { ...into(out), isTTY: desktop !== undefined },
      stderr: into(err),
      onInterrupt(listener) {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
      onReaderGone(listener) {
        readers.add(listener);
        return () => readers.delete(listener);
      },
      wall: () => noon + 90_000,
    });
    return {
      result: code.then((value) => ({ code: value, out: textOf(out), err: textOf(err) })),
      out: () => textOf(out),
      err: () => textOf(err),
      bytes: () => Buffer.concat(out),
      closePipe: () => readers.forEach((listener) => listener()),
      interrupt: () => listeners.forEach((listener) => listener()),
    };
  };
  return {
    home,
    get host() {
      return host;
    },
    async replaceNode(next) {
      await host?.stop();
      host = next === null ? null : await startHost(next);
    },
    start,
    skein: (argv, stdin) => start(argv, stdin).result,
    async stop() {
      await host?.stop();
      await rm(home, { recursive: true, force: true });
    },
  };
}

export const hasColour = (text: string): boolean => stripVTControlCharacters(text) !== text;
