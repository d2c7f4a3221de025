import { spawn, spawnSync } from 'node:child_process';
import { findSystemTool } from '../tools/system-tools.ts';

/** Runs a short command synchronously and returns its output. Throws with its standard error if it fails. */
export function runCommand(command: string, ...args: readonly string[]): string {
  const program = findSystemTool(command);
  if (program === null) throw new Error(`${command} is not installed`);
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8', timeout: 10_000 });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
  return stdout;
}

/**
 * Flags for private network, mount and PID namespaces. When their first process exits, the kernel kills all others and
 * drops the interfaces and mounts, so no cleanup is needed, even after SIGKILL.
 */
const unshareFlags = [
  '--net',
  '--mount',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
  ...(process.getuid?.() === 0 ? [] : ['--map-root-user']),
];

/** Returns why this system cannot give a run its own namespaces, or null if it can. */
export function whyIsolationUnavailable(): string | null {
  if (process.platform !== 'linux') return `network namespaces are of Linux, this is ${process.platform}`;
  for (const [program, from] of [
    ['unshare', 'util-linux'],
    ['nsenter', 'util-linux'],
    ['mount', 'mount'],
    ['ip', 'iproute2'],
  ] as const)
    if (findSystemTool(program) === null) return `${program} is not installed (Debian: apt-get install ${from})`;
  try {
    const trial = 'mount -t tmpfs tmpfs /tmp && ip link add skein-trial type bridge && ip link add skein-a type veth';
    runCommand('unshare', ...unshareFlags, 'sh', '-c', trial);
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/**
 * Runs `script` in private namespaces and returns its exit code. A shell is PID 1 there, because it reaps orphans and
 * Node does not.
 */
export function runIsolated(
  script: string,
  args: readonly string[],
  environment: Record<string, string>,
): Promise<number> {
  const unshare = findSystemTool('unshare') ?? 'unshare';
  const shell = ['sh', '-c', '"$@"; exit $?', 'sh', process.execPath, script, ...args];
  const child = spawn(unshare, [...unshareFlags, ...shell], {
    stdio: 'inherit',
    env: { ...process.env, ...environment },
  });
  const forward = (): void => void child.kill('SIGKILL');
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, forward);
  // Ctrl+C reaches the inner processes directly: they stop injecting faults early and still check the results.
  process.on('SIGINT', () => undefined);
  return new Promise((resolve) => {
    child.on('error', () => resolve(1));
    child.on('exit', (code) => resolve(code ?? 1));
  });
}
