import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { basename } from 'node:path';

/** File times come from a coarser clock. */
const fileTimeSlackMs = 20;

/** The variables of a login shell that is started with `env`. There are none if it fails or takes too long. */
export async function loginShellVariables(env: NodeJS.ProcessEnv, timeoutMs: number): Promise<Record<string, string>> {
  const startedAt = Date.now();
  // Many start-up files start an ssh-agent unless this variable is set.
  const given = { ...env, SSH_AUTH_SOCK: env['SSH_AUTH_SOCK'] ?? '/dev/null', SKEIN_READING_SHELL: '1' };
  const listed = await listVariables(given, timeoutMs);
  const lines = listed.matchAll(listed.includes('\0') ? /(?:^\s*|\0)(\w+)=([^\0]*)/g : /^(\w+)=(.*)$/gm);
  const variables = Object.fromEntries([...lines].map(([, name = '', value = '']) => [name, value]));
  await stopNewAgent(variables, startedAt);
  return variables;
}

/** An ssh-agent leaves the shell's process group. One that is older than the shell is the user's, and must go on. */
async function stopNewAgent(variables: Readonly<Record<string, string>>, startedAt: number): Promise<void> {
  const { SSH_AGENT_PID: pid = '', SSH_AUTH_SOCK: path = '' } = variables;
  if (!/^[1-9]\d+$/.test(pid)) return;
  const socket = await stat(path).catch(() => null);
  if (socket?.isSocket() === true && socket.mtimeMs >= startedAt - fileTimeSlackMs) signal(Number(pid), 'SIGTERM');
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // It has ended already.
  }
}

/** Start-up files may print anything, so the variables are printed between two markers. */
function listVariables(env: NodeJS.ProcessEnv, timeoutMs: number): Promise<string> {
  const shell = env['SHELL'] ?? userInfo().shell ?? '/bin/sh';
  const mark = randomUUID();
  // csh and tcsh accept -l only as their sole argument.
  const flags = /^t?csh$/.test(basename(shell)) ? ['-i'] : ['-i', '-l'];
  const printMark = ['echo', mark].join(' ');
  // Only `-0` keeps a value with several lines whole, but older systems lack it.
  const list = ['/usr/bin/env', '-0', '||', '/usr/bin/env'].join(' ');
  const commands = [printMark, ['/bin/sh', '-c', `'${list}'`].join(' '), printMark];
  // In a session of its own, an interactive shell cannot take over the terminal that Skein was started from.
  const child = spawn(shell, [...flags, '-c', commands.join('; ')], {
    env,
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  // A start-up file may end in `exec` of another shell, which loses `-c` and reads its standard input.
  child.stdin.on('error', () => undefined).end(`${commands.join('; ')}\n`);
  // Background processes end as they would when a terminal is closed.
  child.on('exit', () => child.pid !== undefined && signal(-child.pid, 'SIGHUP'));
  return new Promise<string>((resolve) => {
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      const [, lines, after] = output.split(mark);
      if (lines !== undefined && after !== undefined) resolve(lines);
    });
    // Not 'close': a daemon that a start-up file leaves behind keeps the pipe open.
    child.on('exit', () => setTimeout(resolve, 100, ''));
    child.on('error', () => resolve(''));
  }).finally(() => child.stdout.destroy());
}
