import type { Failure } from '../domain/failure.ts';

/**
 * Calls of services are plain HTTP: whatever follows `/api/call/NAME` is asked of a program behind that service, wherever in the
 * swarm it runs. Request and answer are passed on as they come.
 */
export const callPath = '/api/call/';

/** What may be said of a call beside the request itself. */
export const callHeaders = {
  /** Name or id of the one machine to use. */
  on: 'skein-on',
  /** How one of several is chosen. */
  policy: 'skein-policy',
  /** The call is given up after so many milliseconds; the program is told the same. */
  timeoutMs: 'skein-timeout-ms',
  /** If all slots are taken, answer 503 instead of waiting. A node sends it while there are other machines to try. */
  noWait: 'skein-no-wait',
  /** In a 503 answer: all slots were taken, and the call was not started. */
  busy: 'skein-busy',
  /** In an answer: it is not the program's own, and this is the code of the failure. */
  failure: 'skein-failure',
  /** In an answer of `skein serve`, or after it: what the command ended with. */
  exitCode: 'skein-exit-code',
  /** In an answer: the program takes many calls at once on one connection, to which `CONNECT` leads. */
  trunk: 'skein-trunk',
} as const;

/** A call, or the answer to it, that did not come to its end. */
export const brokeOff = (service: string): Failure => ({
  code: 'unknown-outcome',
  message: `the call of ${service} broke off, and may have taken effect`,
  hint: 'See who offers it now with “skein services”, and look before you ask again.',
});

/** A call that has reached its deadline. */
export const timedOut = (timeoutMs: number): Failure => ({
  code: 'timed-out',
  message: `No answer came within ${timeoutMs} ms.`,
});

/** An answer whose command failed after it had begun to write. */
export const notWhole = (service: string, exitCode: string): Failure => ({
  code: 'malformed',
  message: `the answer of ${service} is not whole: its command ended with exit code ${exitCode}`,
  hint: 'What the command wrote to standard error is where “skein serve” runs.',
});
