import { spawn, type Serializable } from 'node:child_process';
import { nodeExecutable } from '../../os/program-files.ts';
import type { HelperProcess, RunTool } from '../../ports/helper-process.ts';

const stderrCharsMax = 2_000;
/** Long, because a machine that lends its processor is often busy. */
const toolTimeoutMs = 60_000;

const baseEnvironment = (): NodeJS.ProcessEnv => ({
  PATH: process.env['PATH'],
  LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'],
});

/** `args` are Node's flags, the script and its arguments. */
export function startHelperProcess<Command extends Serializable, Report>(
  args: readonly string[],
  onReport: (report: Report) => void,
): HelperProcess<Command> {
  const child = spawn(nodeExecutable(), args, {
    // A separate process group keeps Ctrl+C from reaching the helper before this process has shut down in order.
    detached: true,
    cwd: '/',
    env: baseEnvironment(),
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    serialization: 'advanced',
  });
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(-stderrCharsMax)));
  child.on('message', (report) => onReport(report as Report));
  const exited = Promise.withResolvers<string>();
  child.on('error', (error) => exited.resolve(error.message));
  // Node emits no `close` after `disconnect`, and standard error may end after `exit`.
  const drained = new Promise((resolve) => child.stderr?.once('close', resolve));
  child.on('exit', (code, signal) => void drained.then(() => exited.resolve(`${signal ?? code} ${stderr}`.trim())));
  return {
    // A send fails only if the helper is gone, which `exited` reports.
    send: (command) => void (child.connected && child.send(command, () => undefined)),
    disconnect: () => void (child.connected && child.disconnect()),
    kill: () => void child.kill('SIGKILL'),
    exited: exited.promise,
  };
}

export const runTool: RunTool = ([program = '', ...args], { env, descriptor }) =>
  new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: '/',
      env: { ...baseEnvironment(), ...env },
      stdio: ['ignore', 'ignore', 'pipe', descriptor ?? 'ignore'],
    });
    // This does not wait for the exit: a process that is stuck in a file system survives SIGKILL.
    const timer = setTimeout(() => {
      child.kill('SIGKILL');
      resolve({ type: 'timed-out' });
    }, toolTimeoutMs);
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(0, stderrCharsMax)));
    child.on('error', (error: NodeJS.ErrnoException) =>
      resolve(error.code === 'ENOENT' ? { type: 'missing' } : { type: 'failed', detail: error.message }),
    );
    child.on('close', (code) => {
      clearTimeout(timer);
      resolve(code === 0 ? { type: 'succeeded' } : { type: 'failed', detail: stderr.split('\n')[0] ?? '' });
    });
  });
