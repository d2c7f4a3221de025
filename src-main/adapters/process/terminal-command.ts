import { fileURLToPath } from 'node:url';
import type { ProcessRequest } from '../../ports/process-runner.ts';

/** Carries the command's environment, which must not affect the terminal host: think of `NODE_OPTIONS`. */
export const terminalSettingsVariable = 'TERMINAL_HOST_SETTINGS';

/** Wraps a command so that it runs in a pseudo-terminal. */
export function inTerminal({ rewrite, ...request }: ProcessRequest): ProcessRequest {
  const host = fileURLToPath(
    new URL(`./terminal-host.${import.meta.url.endsWith('.ts') ? 'ts' : 'js'}`, import.meta.url),
  );
  return {
    ...request,
    argv: [process.execPath, '--disable-warning=ExperimentalWarning', host, ...request.argv],
    env: {
      SystemRoot: process.env['SystemRoot'] ?? '',
      [terminalSettingsVariable]: JSON.stringify({ env: request.env, rewrite }),
    },
  };
}
