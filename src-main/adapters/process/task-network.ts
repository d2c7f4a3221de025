/**
 * A network namespace for sandboxed tasks. It has a loopback interface of its own, so the servers of this machine are out of reach,
 * and `pasta` passes outgoing connections on. Its processes read their standard input, and so end with the node, however that ends.
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { readKernelFile } from '../../os/kernel-files.ts';
import type { NetworkRequest, PastaNeed } from '../../ports/sandbox.ts';
import { networkCountersOf, type NetworkCounters } from './network-counters.ts';
import { choosePasta } from './pasta-program.ts';
import { PortConnector } from './port-connector.ts';
import { dnsAddress, resolverSettings, unreachableResolver } from './resolver-settings.ts';

/** Long, because a machine that lends its processor is often busy. */
const startMsMax = 60_000;
const pollMs = 5;
const stderrCharsMax = 2_000;

const shellFolders = ['/usr', '/bin', '/lib', '/lib64', '/nix'].flatMap((path) => ['--ro-bind-try', path, path]);
/** The options of bubblewrap that run the shell code which follows them. */
export const runShell = [...shellFolders, '/bin/sh', '-c'];
/** It keeps the namespace alive, and prints its process id. */
const holderCommand = ['bwrap', '--unshare-user', '--unshare-net', ...runShell, 'echo $$; read -r _'];

/** Runs a command until the shell's input ends, and ends when the command does. */
const untilInputEnds = ['/bin/sh', '-c', 'exec 3<&0; { read -r _ <&3; kill $$; } > /dev/null 2>&1 & exec "$0" "$@"'];

/**
 * By default, `pasta` forwards the ports of both sides, and takes the gateway's address for this machine's loopback. It also gives the
 * namespace this machine's address, which would hide a server that everybody else on the network can reach.
 */
const pastaOptions = [
  ...['--foreground', '--quiet', '--config-net', '--no-map-gw'],
  ...['--tcp-ports', 'none', '--udp-ports', 'none', '--tcp-ns', 'none', '--udp-ns', 'none'],
  ...['--address', '10.0.2.100', '--netmask', '24', '--gateway', '10.0.2.2', '--dns-forward', dnsAddress],
];

/** Why a network has no way out. */
export type NetworkProblem =
  { readonly type: 'no-pasta' } | { readonly type: 'no-namespace' | 'no-resolver' | 'failed'; readonly detail: string };

/** Gets the `entry`, and returns why a sandbox cannot start with it. */
type EntryCheck = (entry: readonly string[]) => Promise<string | null>;

export class TaskNetwork {
  /** The words that run a command in the namespace. Empty if there is none, so that the sandbox must make its own. */
  entry: readonly string[] = [];
  /** What `/etc/resolv.conf` must contain there. */
  resolver = unreachableResolver;
  pastaNeed: PastaNeed | null = null;
  problem: NetworkProblem | null = null;
  /** False once one of its processes has ended. */
  isWhole = true;
  readonly #processes: ChildProcessWithoutNullStreams[] = [];
  #connector: PortConnector | null = null;
  #holder: number | null = null;

  /** Never rejects. */
  static async start(check: EntryCheck, request: NetworkRequest): Promise<TaskNetwork> {
    const network = new TaskNetwork();
    network.problem = await network.#start(check, request).catch((error: unknown) => failed(String(error)));
    return network;
  }

  /** Connects to a server in the namespace. */
  connect(host: string, port: number, signal: AbortSignal): Promise<Socket> {
    if (this.entry.length === 0) return Promise.reject(new Error('the task has no network that can be entered'));
    this.#connector ??= new PortConnector(this.entry);
    return this.#connector.connect(host, port, signal);
  }

  /** Whether the node has connected since `endConnections`. It tries a port until that is open. */
  get wasEntered(): boolean {
    return this.#connector !== null;
  }

  counters(): NetworkCounters {
    return networkCountersOf(this.#holder);
  }

  /** Call when a task has ended. */
  endConnections(): void {
    this.#connector?.stop();
    this.#connector = null;
  }

  stop(): void {
    this.endConnections();
    for (const child of this.#processes) child.stdin.destroy();
  }

  async #start(check: EntryCheck, { isClosed, downloadedPasta }: NetworkRequest): Promise<NetworkProblem | null> {
    const signal = AbortSignal.timeout(startMsMax);
    const choice = isClosed ? null : choosePasta(downloadedPasta);
    const holder = this.#run(holderCommand);
    const announced = once(holder.stdout, 'data', { signal }).then(([line]) => Number(String(line)));
    const pid = await Promise.race([announced, holder.ended]);
    if (typeof pid !== 'number') return failed(pid.stderr, 'no-namespace');

    const entry = ['nsenter', '--target', String(pid), '--user', '--net', '--preserve-credentials'];
    const refusal = await check(entry);
    if (refusal !== null) return failed(refusal, 'no-namespace');
    this.entry = entry;
    this.#holder = pid;
    void holder.ended.then(() => (this.isWhole = false));

    if (choice === null) return null;
    const { program, need } = await choice;
    this.pastaNeed = need;
    if (need === 'missing') return { type: 'no-pasta' };
    const resolver = resolverSettings();
    if (resolver instanceof Error) return failed(resolver.message, 'no-resolver');

    // As root, it would otherwise become a user that may not enter the namespace.
    const user = `${process.getuid?.()}:${process.getgid?.()}`;
    const pasta = this.#run([...untilInputEnds, program, ...pastaOptions, '--runas', user, String(pid)]);
    while (!hasRoute(pid)) {
      const ended = await Promise.race([pasta.ended, sleep(pollMs, null, { signal })]);
      if (ended !== null) return failed(ended.stderr);
    }
    void pasta.ended.then(() => (this.isWhole = false));
    this.resolver = resolver;
    return null;
  }

  #run([program = '', ...args]: readonly string[]) {
    // Ctrl+C in the node's terminal must not take the network from tasks that are still ending.
    const child = spawn(program, args, { cwd: '/', env: { PATH: process.env['PATH'] }, detached: true });
    this.#processes.push(child);
    let stderr = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(-stderrCharsMax)));
    child.stdin.on('error', () => undefined);
    child.unref();
    for (const stream of [child.stdin, child.stdout, child.stderr]) (stream as Socket).unref();
    const ended = new Promise<{ readonly stderr: string }>((resolve) => {
      child.on('error', (error) => resolve({ stderr: error.message }));
      child.on('close', () => resolve({ stderr }));
    });
    return { stdout: child.stdout, ended };
  }
}

/** `pasta` also complains about what it can do without, such as a system log. */
function failed(stderr: string, type: Exclude<NetworkProblem['type'], 'no-pasta'> = 'failed'): NetworkProblem {
  const lines = stderr.split('\n').filter((line) => line !== '' && !line.endsWith('syslog'));
  return { type, detail: lines.slice(-2).join('; ') };
}

/** Whether the namespace has a default route. Both tables give its destination as zeros. */
function hasRoute(pid: number): boolean {
  const table = (name: string): string => readKernelFile(`/proc/${pid}/net/${name}`);
  return /^\S+\t0{8}\t/m.test(table('route')) || /^0{32} 00 .*(?<! lo)$/m.test(table('ipv6_route'));
}
