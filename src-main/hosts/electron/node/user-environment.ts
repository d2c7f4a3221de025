import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import { basename } from 'node:path';
import { gpuVariablesOf } from '../../../../shared/domain/gpu-variables.ts';

/** A start-up file that hangs must not keep the node from starting. */
const shellTimeoutMs = 10_000;

/**
 * The environment for the node and its tasks. An app started from the Dock or a menu lacks what the user's shell adds to PATH
 * (Homebrew, pyenv) and the variables that hide graphics cards. An AppImage adds its own mount to several search paths.
 */
export async function userEnvironment(env: NodeJS.ProcessEnv, timeoutMs = shellTimeoutMs): Promise<NodeJS.ProcessEnv> {
  if (process.platform === 'win32') return env;
  const own = withoutAppImage(env);
  const lines = (await loginShellVariables(own, timeoutMs)).matchAll(/^(\w+)=(.*)$/gm);
  const shell = Object.fromEntries([...lines].map(([, name = '', value]) => [name, value]));
  const folders = [shell['PATH'] ?? '', own['PATH'] ?? ''].flatMap((path) => path.split(':'));
  return { ...gpuVariablesOf(shell), ...own, PATH: [...new Set(folders)].filter((folder) => folder !== '').join(':') };
}

function withoutAppImage(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { APPDIR: mount, APPIMAGE: image, ...rest } = env;
  if (mount === undefined || image === undefined) return env;
  const entries = Object.entries(rest).flatMap(([name, value = '']) => {
    if (!value.includes(mount)) return [[name, value] as const];
    const others = value.split(':').filter((part) => part !== '' && !part.startsWith(mount));
    return others.length === 0 ? [] : [[name, others.join(':')] as const];
  });
  return Object.fromEntries(entries);
}

/**
 * Returns the login shell's variables, one per line, or an empty string. Start-up files may print anything, so they are printed
 * between two markers.
 */
function loginShellVariables(env: NodeJS.ProcessEnv, timeoutMs: number): Promise<string> {
  const shell = env['SHELL'] ?? userInfo().shell ?? '/bin/sh';
  const mark = randomUUID();
  // csh and tcsh accept -l only as their sole argument.
  const flags = /^t?csh$/.test(basename(shell)) ? ['-i'] : ['-i', '-l'];
  // In a session of its own, an interactive shell cannot take over the terminal that the app was started from.
  const child = spawn(shell, [...flags, '-c', `echo ${mark}; /usr/bin/env; echo ${mark}`], {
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
