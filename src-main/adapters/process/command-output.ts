import { execFile } from 'node:child_process';

/** Runs a system command and returns its stdout; null if the command is missing or fails. */
export const readCommandOutput = (
  argv: readonly [string, ...string[]],
  path = process.env['PATH'],
  timeoutMs = 10_000,
): Promise<string | null> =>
  new Promise((resolve) => {
    const [program, ...args] = argv;
    const options = { timeout: timeoutMs, windowsHide: true, env: { ...process.env, PATH: path } };
    execFile(program, args, options, (error, stdout) => resolve(error === null ? stdout : null));
  });
