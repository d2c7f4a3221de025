import { ORPCError, type ClientContext, type ClientLink } from '@orpc/client';
import { FailureError, makeFailure, type Failure } from '../domain/failure.ts';
import { msg } from '../language/msg.ts';
import { isWrite } from './writes.ts';

const interrupted = makeFailure('unknown-outcome', msg('node.writeInterrupted'), msg('log.checkStateFirst'));

/** A request for a persistent lock has timed out, but may have been granted before it could leave the queue. */
export const lockUnconfirmed = (name: string): Failure =>
  makeFailure('unknown-outcome', msg('coordination.lockUnconfirmed', { name }), msg('coordination.seeHolder'));

/**
 * Fails a write with `unknown-outcome` if the connection breaks before its answer. As `not-running` it would invite a
 * retry. `lost` tells that the connection was closed already, so that nothing is sent.
 */
export const withInterruptedWrites = (
  link: ClientLink<ClientContext>,
  lost?: { readonly aborted: boolean },
): ClientLink<ClientContext> => ({
  call(path, input, options) {
    if (!isWrite(path, input) || lost?.aborted === true) return link.call(path, input, options);
    return link.call(path, input, options).catch((cause: unknown) => {
      const isAnswer =
        cause instanceof ORPCError || (cause instanceof FailureError && cause.failure.code !== 'not-running');
      throw isAnswer || options.signal?.aborted === true ? cause : new FailureError(interrupted, { cause });
    });
  },
});
