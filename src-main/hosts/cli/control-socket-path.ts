import { FailureError } from '../../../shared/domain/failure.ts';
import { recordedControlPath } from '../control-record.ts';

export const connectTimeoutMs = 5_000;

/** The node has accepted a connection, but has not answered within `connectTimeoutMs`. */
export class NoAnswerError extends Error {}

/**
 * The control socket path that this home's node has recorded. If there is none, returns the default path, or on Windows
 * a pipe that does not exist.
 */
export async function controlPath(home: string): Promise<string> {
  return recordedControlPath(home) ?? (await import('../control-address.ts')).controlAddress(home).path;
}

export function notRunning(home: string, error: unknown): FailureError {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') {
    return new FailureError({
      code: 'not-authorised',
      message: `the node of ${home} belongs to another user`,
      hint: 'Use your own home folder (--home or SKEIN_HOME).',
    });
  }
  if (error instanceof NoAnswerError)
    return new FailureError({
      code: 'not-running',
      message: `the node of ${home} does not answer`,
      hint: 'Its process is suspended or overloaded. Try again, or end that process and run: skein daemon start',
    });
  const detail = code === 'ENOENT' || code === 'ECONNREFUSED' || code === undefined ? '' : ` (${message})`;
  return new FailureError(
    { code: 'not-running', message: `no node runs on ${home}${detail}`, hint: 'Start it with: skein daemon start' },
    { cause: error },
  );
}
