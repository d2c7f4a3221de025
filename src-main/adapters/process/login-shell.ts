import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import { basename } from 'node:path';

/** The variables of a login shell that is started with `env`. There are none if it fails or takes too long. */
export async function loginShellVariables(env: NodeJS.ProcessEnv, timeoutMs: number): Promise<Record<string, string>> {
  const lines = (await listVariables(env, timeoutMs)).matchAll(/^(\w+)=(.*)$/gm);
  return Object.fromEntries([...lines].map(([, name = '', value = '']) => [name, value]));
}

/** Start-up files may print anything, so the variables are printed between two markers. */
function listVariables(env: NodeJS.ProcessEnv, timeoutMs: number): Promise<string> {
  const shell = env['SHELL'] ?? userInfo().shell ?? '/bin/sh';
  const mark = randomUUID();
  // csh and tcsh accept -l only as their sole argument.
  const flags = /^t?csh$/.test(basename(shell)) ? ['-i'] : ['-i', '-l'];
  const printMark = ['echo', mark].join(' ');
  const commands = [printMark, '/usr/bin/env', printMark];
  // In a session of its own, an interactive shell cannot take over the terminal that Skein was started from.
  const child = spawn(shell, [...flags, '-c', commands.join('; ')], {
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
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
