import { ORPCError, type ClientContext, type ClientLink } from '@orpc/client';
import { createSkeinClient, type SkeinClient } from '../../../shared/contract/client.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { english } from '../../../shared/language/message.ts';

/** Handles one procedure. Returns a value, or an async iterable for a streaming procedure. */
export type FakeHandler = (input: unknown, signal: AbortSignal | undefined) => unknown;
export type FakeHandlers = Readonly<Record<string, FakeHandler>>;

/**
 * A client backed by a table of handlers keyed by dotted name (`tasks.list`). It runs through the real client code, and
 * a call without a handler throws, so a test never passes on a response that nobody wrote.
 */
export function createFakeClient(handlers: FakeHandlers): SkeinClient {
  const link: ClientLink<ClientContext> = {
    call: async (path, input, options) => {
      const name = path.join('.');
      const handler = handlers[name];
      if (handler === undefined) throw new Error(`The fake has no handler for ${name}.`);
      return await handler(input, options.signal);
    },
  };
  return createSkeinClient(link);
}

/** The error that a handler throws to respond with a failure, exactly as the API contract carries it. */
export const fakeFailure = (failure: Failure): ORPCError<'FAILURE', Failure> =>
  new ORPCError('FAILURE', { defined: true, message: english(failure.message), data: english(failure) });
