import { spawn } from 'node:child_process';

/**
 * Runs a shell command with `args` as $1, $2, … and returns its duration in seconds. The command is killed after
 * `limitMs` or when this process exits. `inside` is a command prefix that execs the rest, such as `nsenter`.
 */
export async function timeShell(
  line: string,
  args: readonly string[],
  limitMs: number,
  inside: readonly string[] = [],
): Promise<number> {
  const from = performance.now();
  // Use a separate process group, so that both ends of a pipe can be killed together.
  const [command = '', ...rest] = [...inside, '/bin/sh', '-c', line, 'sh', ...args];
  const child = spawn(command, rest, { stdio: ['ignore', 'ignore', 'pipe'], detached: true });
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr = (stderr + chunk.toString()).slice(-500)));
  const kill = (): void => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL');
  };
  const timer = setTimeout(kill, limitMs);
  process.on('exit', kill);
  try {
    const code = await new Promise<number | null>((resolve, reject) => {
      child.once('error', reject);
      child.once('close', resolve);
    });
    const ms = performance.now() - from;
    if (code === 0) return ms / 1_000;
    throw new Error(ms >= limitMs ? `not done within ${limitMs / 1_000} s` : `exit code ${code}: ${stderr.trim()}`);
  } finally {
    clearTimeout(timer);
    process.off('exit', kill);
  }
}
