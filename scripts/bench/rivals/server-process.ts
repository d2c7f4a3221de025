import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const stopWithinMs = 5_000;

const live = new Set<ChildProcess>();

/** Kills all running servers immediately. For use in an exit handler. */
export function killLiveServers(): void {
  for (const child of live) child.kill('SIGKILL');
}

/** A competitor's server process, which can be signalled and restarted. Its output goes to a log file. */
export class ServerProcess {
  readonly #command: string;
  readonly #args: readonly string[];
  readonly #logFile: string;
  #child: ChildProcess | null = null;

  constructor(command: string, args: readonly string[], logFile: string) {
    this.#command = command;
    this.#args = args;
    this.#logFile = logFile;
  }

  get pid(): number | null {
    const child = this.#child;
    return child === null || child.exitCode !== null || child.signalCode !== null ? null : (child.pid ?? null);
  }

  start(): void {
    const log = openSync(this.#logFile, 'a');
    const child = spawn(this.#command, this.#args, { stdio: ['ignore', log, log] });
    // A spawn failure surfaces as a timeout waiting for the server, and that error names the server.
    child.on('error', () => undefined);
    closeSync(log);
    this.#child = child;
    live.add(child);
    child.once('exit', () => live.delete(child));
  }

  /** Sends a signal. For SIGKILL it waits for the exit; for SIGTERM it waits at most `stopWithinMs`. */
  async signal(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === null || this.pid === null) return;
    const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill(signal);
    if (signal === 'SIGKILL') await gone;
    if (signal === 'SIGTERM') await Promise.race([gone, sleep(stopWithinMs)]);
  }

  async stop(): Promise<void> {
    await this.signal('SIGCONT');
    await this.signal('SIGTERM');
    await this.signal('SIGKILL');
  }
}

/** Returns loopback ports that are currently free. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(
    servers.map(
      (server) =>
        new Promise<number>((resolve, reject) => {
          server.once('error', reject);
          server.listen(0, '127.0.0.1', () => {
            const address = server.address();
            resolve(typeof address === 'object' && address !== null ? address.port : 0);
          });
        }),
    ),
  );
  await Promise.all(servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))));
  return ports;
}
