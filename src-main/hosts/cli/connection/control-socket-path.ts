import { failureError, FailureError, isFailure } from '../../../../shared/domain/failure.ts';
import { isObject, parseJson } from '../../../../shared/domain/json.ts';
import { recordedControlPath } from '../../control-record.ts';

export const connectTimeoutMs = 5_000;

/** The node has accepted a connection, but has not answered within `connectTimeoutMs`. */
export class NoAnswerError extends Error {}

/**
 * The control socket path that this home's node has recorded. If there is none, returns the default path, or on Windows
 * a pipe that does not exist.
 */
export async function controlPath(home: string): Promise<string> {
  return recordedControlPath(home) ?? (await import('../../control-address.ts')).controlAddress(home).path;
}

/** The HTTP status with which a node refuses a client that is over its limits. */
export const refusedStatus = 429;

/** The failure in the body of a response with `refusedStatus`. */
export function refusalIn(body: string): FailureError {
  const answer = parseJson(body);
  const failure = isObject(answer) ? answer['error'] : null;
  return isFailure(failure)
    ? new FailureError(failure)
    : failureError('limit-reached', 'the node has too many clients');
}

/** Explains why a connection to the node failed. A failure that the node itself has sent is returned as it is. */
export function notRunning(home: string, error: unknown): FailureError {
  if (error instanceof FailureError) return error;
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') {
    return failureError(
      'not-authorised',
      `the node of ${home} belongs to another user`,
      'Use your own home folder (--home or SKEIN_HOME).',
    );
  }
  // `EAGAIN`: the socket's backlog is full.
  if (error instanceof NoAnswerError || code === 'EAGAIN')
    return failureError(
      'not-running',
      `the node of ${home} does not answer`,
      'Its process is suspended or overloaded. Try again, or end that process and run: skein daemon start',
    );
  if (process.env['SKEIN_TASK_ID'] !== undefined)
    return failureError(
      'not-running',
      'this task cannot reach the node of the machine that runs it',
      'It needs full rights there (skein accept commands --full-rights MACHINE) and a job with --real-home. skein progress always works.',
      error,
    );
  const detail = code === 'ENOENT' || code === 'ECONNREFUSED' || code === undefined ? '' : ` (${message})`;
  return failureError('not-running', `no node runs on ${home}${detail}`, 'Start it with: skein daemon start', error);
}
