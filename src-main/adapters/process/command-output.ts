import { execFile } from 'node:child_process';

const timeoutMs = 10_000;

/** Runs a system command and returns its stdout; null if the command is missing or fails. */
export const readCommandOutput = (
  argv: readonly [string, ...string[]],
  path = process.env['PATH'],
): Promise<string | null> =>
  new Promise((resolve) => {
    const [program, ...args] = argv;
    const options = { timeout: timeoutMs, windowsHide: true, env: { ...process.env, PATH: path } };
    execFile(program, args, options, (error, stdout) => resolve(error === null ? stdout : null));
  });
