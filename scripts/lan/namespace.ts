import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readlinkSync } from 'node:fs';
import { runCommand } from '../chaos/isolation.ts';
import { findSystemTool } from '../tools/system-tools.ts';

const isRoot = process.getuid?.() === 0;

/**
 * Keeps the namespace alive until its standard input closes, then kills every process in it. The pipe also closes when
 * the test process is killed, so no run leaves processes behind. Later passes catch children forked during the first.
 */
const holderScript = `
echo ready; read _
for pass in 1 2 3; do
  for process in /proc/[0-9]*; do
    [ "$process" != /proc/$$ ] && [ "$process/ns/net" -ef /proc/$$/ns/net ] && kill -KILL "\${process#/proc/}"
  done 2>/dev/null
done`;

/** An anonymous Linux network namespace. It has no connection to the host's network. */
export class Namespace {
  /** The process that keeps the namespace alive; `ip link … netns PID` accepts it. */
  readonly pid: number;
  /** Prefix for a command line that runs it in this namespace. */
  readonly inside: readonly string[];
  readonly #holder: ChildProcess;
  readonly #id: string;

  private constructor(holder: ChildProcess, pid: number) {
    this.#holder = holder;
    this.pid = pid;
    this.#id = readlinkSync(`/proc/${pid}/ns/net`);
    this.inside = [
      'nsenter',
      '--target',
      String(pid),
      '--net',
      ...(isRoot ? [] : ['--user', '--preserve-credentials']),
    ];
  }

  /** Without root, two namespaces can only be linked if they share a user namespace: that of `sibling`. */
  static async create(sibling?: Namespace): Promise<Namespace> {
    const user = isRoot || sibling !== undefined ? [] : ['--map-root-user'];
    const [command = '', ...args] = [...(sibling?.inside ?? []), 'unshare', '--net', ...user, 'sh', '-c', holderScript];
    // Detached, so that Ctrl+C does not kill the holder before it has cleaned up.
    const holder = spawn(command, args, { detached: true, stdio: ['pipe', 'pipe', 'inherit'] });
    await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
    if (holder.pid === undefined || holder.exitCode !== null) throw new Error('cannot create a network namespace');
    const namespace = new Namespace(holder, holder.pid);
    namespace.ip('link set lo up');
    return namespace;
  }

  /** Runs a short command synchronously and returns its output. Throws if it fails. */
  run(command: string, ...args: readonly string[]): string {
    const [enter = '', ...options] = this.inside;
    return runCommand(enter, ...options, findSystemTool(command) ?? command, ...args);
  }

  ip(args: string): string {
    return this.run('ip', ...args.split(' '));
  }

  /** Signals every process that was started in this namespace, including children forked meanwhile. */
  signalAll(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void {
    const signalled = new Set([this.pid]);
    for (let pass = 0; pass < 3; pass++) {
      for (const pid of readdirSync('/proc').map(Number)) {
        if (Number.isNaN(pid) || signalled.has(pid)) continue;
        try {
          if (readlinkSync(`/proc/${pid}/ns/net`) !== this.#id) continue;
          process.kill(pid, signal);
          signalled.add(pid);
        } catch {
          // The process has exited, or belongs to another user.
        }
      }
    }
  }

  /** Kills all processes in the namespace, which makes the kernel delete it. */
  async destroy(): Promise<void> {
    if (this.#holder.exitCode !== null || this.#holder.signalCode !== null) return;
    this.#holder.stdin?.end();
    await once(this.#holder, 'exit');
  }
}
