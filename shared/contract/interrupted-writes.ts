import { ORPCError, type ClientContext, type ClientLink } from '@orpc/client';
import { FailureError, makeFailure, type Failure } from '../domain/failure.ts';
import { msg } from '../language/msg.ts';
import type { SkeinContract } from './contract.ts';

/** The procedures whose effect reaches other machines or programs, and outlasts the call. */
const writes: { readonly [Area in keyof SkeinContract]?: readonly (keyof SkeinContract[Area])[] } = {
  kv: ['put', 'compareAndSet', 'delete', 'transact'],
  locks: ['acquire', 'release', 'downgrade', 'forceRelease'],
  mail: ['send', 'withdraw', 'confirm', 'clear'],
  peers: ['pin'],
  plans: ['add', 'addWorkflow', 'follow', 'pause', 'resume', 'now', 'retry', 'remove'],
  queues: ['put', 'settle', 'purge', 'retry'],
  sending: ['send'],
  services: ['call'],
  table: ['put', 'remove'],
  tasks: ['submit', 'submitPrivate', 'cancel', 'retry', 'arrange', 'remove'],
  topics: ['publish'],
};

export const isWrite = ([area = '', name = '']: readonly string[]): boolean =>
  (writes as Record<string, readonly string[] | undefined>)[area]?.includes(name) === true;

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
    if (!isWrite(path) || lost?.aborted === true) return link.call(path, input, options);
    return link.call(path, input, options).catch((cause: unknown) => {
      const isAnswer =
        cause instanceof ORPCError || (cause instanceof FailureError && cause.failure.code !== 'not-running');
      throw isAnswer || options.signal?.aborted === true ? cause : new FailureError(interrupted, { cause });
    });
  },
});
