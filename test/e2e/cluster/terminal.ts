import { spawn, spawnSync } from 'node:child_process';
import { eventually } from './node-processes.ts';

/** The options used here are those of util-linux. */
export const canOpenTerminal = process.platform === 'linux' && spawnSync('script', ['--version']).status === 0;

export interface Terminal {
  type(keys: string): void;
  /** Waits for output that matches and follows the previous match. */
  shows(pattern: RegExp): Promise<RegExpExecArray>;
  close(): void;
}

/** An interactive bash in a pseudo-terminal. */
export function openTerminal(cwd: string, env: Readonly<Record<string, string>>): Terminal {
  const script = spawn('script', ['-qefc', 'exec bash --norc --noediting -i', '/dev/null'], {
    cwd,
    env: { ...process.env, SHELL: '/bin/sh', HISTFILE: '', ...env },
  });
  let output = '';
  script.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  return {
    type: (keys) => void script.stdin.write(keys),
    async shows(pattern) {
      const match = await eventually(
        `the terminal shows ${String(pattern)}`,
        30_000,
        async () => pattern.exec(output),
        async () => output,
      );
      output = output.slice(match.index + match[0].length);
      return match;
    },
    close: () => void script.kill('SIGKILL'),
  };
}
