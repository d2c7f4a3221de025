import { spawn, type ChildProcess } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { RPCLink } from '@orpc/client/websocket';
import { WebSocket } from 'ws';
import { lightweightRpcPath } from '../../shared/contract/rpc-frames.ts';
import { RpcLink } from '../../src-main/hosts/cli/connection/rpc-link.ts';
import { createSkeinClient, type SkeinClient } from '../../shared/contract/client.ts';

export const sourceProgram = fileURLToPath(new URL('../../src-main/hosts/node/main.ts', import.meta.url));
/** The test scripts name a bundle, which starts with a third of the processor time. */
export const defaultProgram = process.env['SKEIN_TEST_NODE'] ?? sourceProgram;

interface Ready {
  readonly pid: number;
  readonly address: string;
  readonly control: string;
}

/**
 * A real node process, driven through its control socket. The demo, the crash test and the benchmarks start, kill and
 * restart these. The home folder outlives the process.
 */
export class NodeProcess {
  readonly name: string;
  readonly home: string;
  readonly #flags: readonly string[];
  readonly #inside: readonly string[];
  readonly #environment: Readonly<Record<string, string>>;
  readonly #network: readonly string[];
  readonly #log: string;
  readonly #program: string;
  #killed = false;
  #child: ChildProcess | null = null;
  #ready: Ready | null = null;
  #socket: WebSocket | null = null;
  #client: SkeinClient | null = null;

  /**
   * `inside` is a command prefix that execs the rest, for example to enter a namespace. `log` is the file for standard
   * error, by default in the home. `program` is a built node bundle. With `discovers`, the node talks to every machine
   * on its network, which must then be an isolated one; otherwise it uses only loopback.
   */
  constructor(options: {
    name: string;
    home: string;
    flags?: readonly string[];
    inside?: readonly string[];
    environment?: Readonly<Record<string, string>>;
    log?: string;
    program?: string;
    discovers?: boolean;
  }) {
    this.name = options.name;
    this.home = options.home;
    this.#flags = options.flags ?? [];
    this.#inside = options.inside ?? [];
    this.#environment = options.environment ?? {};
    this.#network = options.discovers === true ? [] : ['--listen', '127.0.0.1', '--no-mdns'];
    this.#program = options.program ?? defaultProgram;
    this.#log = options.log ?? join(options.home, 'stderr.log');
  }

  /**
   * The exit code or signal with which the latest process exited by itself. Null while it runs, or if it was stopped or
   * killed on purpose.
   */
  get unexpectedExit(): string | null {
    if (this.#killed || this.#child === null || this.running) return null;
    return String(this.#child.exitCode ?? this.#child.signalCode);
  }

  get running(): boolean {
    return this.#child !== null && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Whether the process is running and has reported that it is ready for calls. */
  get callable(): boolean {
    return this.running && this.#client !== null;
  }

  get pid(): number {
    return this.#ready?.pid ?? 0;
  }

  /** The URL of this node's UI. It signs a browser in once. */
  get address(): string {
    return this.#ready?.address ?? '';
  }

  /** The node's API client. Throws while the node is not running. */
  get api(): SkeinClient {
    if (this.#client === null) throw new Error(`${this.name} is not running`);
    return this.#client;
  }

  /** Starts the process and resolves once it is ready. Otherwise throws with the end of its standard error. */
  async start(withinMs = 60_000): Promise<void> {
    await mkdir(this.home, { recursive: true });
    const flags = ['--home', this.home, '--name', this.name, ...this.#network, '--json'];
    const [command = process.execPath, ...args] = [
      ...this.#inside,
      process.execPath,
      this.#program,
      ...flags,
      ...this.#flags,
    ];
    const child = spawn(command, args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, SKEIN_AUTOSTART: 'manual', ...this.#environment },
    });
    this.#child = child;
    this.#client = null;
    this.#killed = false;
    let stderrTail = '';
    child.stderr.on('data', (chunk: Buffer) => (stderrTail = (stderrTail + chunk.toString()).slice(-4_000)));
    child.stderr.pipe(createWriteStream(this.#log, { flags: 'a' }));
    this.#ready = await new Promise<Ready>((resolve, reject) => {
      const fail = (error: Error): void => {
        clearTimeout(timer);
        reject(error);
      };
      const timer = setTimeout(() => {
        child.kill('SIGKILL');
        fail(new Error(`${this.name} was not ready in ${withinMs} ms\n${stderrTail}`));
      }, withinMs);
      child.once('exit', (code, signal) => fail(new Error(`${this.name} ended with ${code ?? signal}\n${stderrTail}`)));
      createInterface({ input: child.stdout }).on('line', (line) => {
        if (!line.startsWith('{')) return;
        clearTimeout(timer);
        resolve(JSON.parse(line) as Ready);
      });
    });
    await this.connect();
  }

  /** Connects `api`. Call it again after the node has restarted by itself. */
  async connect(): Promise<void> {
    if (this.#ready === null) throw new Error(`${this.name} is not running`);
    const socket = await openSocket(this.#ready.control, '/');
    this.#socket = socket;
    this.#client = createSkeinClient(new RPCLink({ websocket: socket as unknown as globalThis.WebSocket }));
  }

  /** Opens a separate lightweight API connection to this node. It ends with the node, or with `close`. */
  async openClient(): Promise<{ readonly api: SkeinClient; close(): void }> {
    if (this.#ready === null) throw new Error(`${this.name} is not running`);
    const socket = await openSocket(this.#ready.control, lightweightRpcPath);
    const link = new RpcLink({
      send: (message) => socket.send(message),
      onMessage: (handler) => socket.on('message', (data: Buffer) => handler(data.toString('utf8'))),
      onClose: (handler) => socket.on('close', handler),
    });
    return { api: createSkeinClient(link), close: () => socket.terminate() };
  }

  /** Suspends the process to imitate a hung machine, or resumes it. */
  freeze(frozen: boolean): void {
    this.#child?.kill(frozen ? 'SIGSTOP' : 'SIGCONT');
  }

  /** Kills the process, as a power cut would, and waits until it has exited. */
  async kill(): Promise<void> {
    await this.#terminate('SIGKILL');
  }

  /** Kills the process without waiting for it. */
  killNow(): void {
    this.#killed = true;
    if (this.running) this.#child?.kill('SIGKILL');
  }

  /** Sends SIGTERM and waits for the exit. Kills the process after ten seconds. */
  async stop(): Promise<void> {
    await this.#terminate('SIGTERM');
  }

  async #terminate(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    this.#client = null;
    if (child === null || !this.running) return;
    this.#killed = true;
    const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill(signal);
    const timer = setTimeout(() => child.kill('SIGKILL'), 10_000);
    await gone;
    clearTimeout(timer);
    this.#socket?.terminate();
    this.#socket = null;
  }
}

async function openSocket(path: string, route: string): Promise<WebSocket> {
  // Use a zero mask: WebSocket masking protects proxies, and there are none on a local socket.
  const socket = new WebSocket(`ws://localhost${route}`, {
    createConnection: () => connect(path),
    perMessageDeflate: false,
    generateMask: (mask) => mask.fill(0),
  });
  await new Promise<void>((resolve, reject) => {
    socket.once('open', resolve);
    socket.once('error', reject);
  });
  // Killing a node breaks its socket. Calls in flight then fail by themselves.
  socket.on('error', () => socket.terminate());
  return socket;
}

const nullAfter = (forMs: number): Promise<null> => sleep(Math.max(0, forMs), null, { ref: false });

/**
 * Polls `probe` every `everyMs` until it returns a value other than null. After `withinMs`, throws an error that names
 * `awaited`. Errors from the probe count as "not yet".
 */
export async function until<Value>(
  awaited: string,
  withinMs: number,
  probe: () => Promise<Value | null>,
  everyMs = 50,
): Promise<Value> {
  const deadline = performance.now() + withinMs;
  let last = '';
  while (performance.now() < deadline) {
    try {
      // A probe that never resolves must not outlast the deadline.
      const value = await Promise.race([probe(), nullAfter(deadline - performance.now())]);
      if (value !== null) return value;
    } catch (error) {
      last = error instanceof Error ? error.message : String(error);
    }
    await sleep(everyMs);
  }
  throw new Error(`waited ${withinMs} ms for ${awaited}${last === '' ? '' : `; last: ${last}`}`);
}
