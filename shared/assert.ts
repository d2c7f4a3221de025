/**
 * A bug in Skein, as opposed to an expected failure of the environment. It stops the peer, and fails the seed in the
 * simulator.
 */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/**
 * Checks an invariant that must hold whatever the network, the disk or another machine does. On hot paths, pass a
 * message that contains numbers as a function: formatting it costs more than the check.
 */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new AssertionError(typeof message === 'string' ? message : message());
}

/** Turns an unhandled union member into a compile error. */
export function assertNever(value: never): never {
  throw new AssertionError(`unhandled case: ${JSON.stringify(value)}`);
}
