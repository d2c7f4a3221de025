import { createORPCClient, ORPCError, type ClientContext, type ClientLink } from '@orpc/client';
import type { ContractRouterClient } from '@orpc/contract';
import { FailureError, isFailure, failureError, type Failure } from '../domain/failure.ts';
import type { SkeinContract } from './contract.ts';
import { withInterruptedWrites } from './interrupted-writes.ts';
import type { JoinEvent } from './swarm.ts';
import { msg } from '../language/msg.ts';

export type SkeinClient = ContractRouterClient<SkeinContract>;

/** Asks for texts in the window's wording. The value is a language and a locale, such as `de de-CH`. */
export const windowHeader = 'skein-window';

/** A typed client over any link: MessagePort, WebSocket or HTTP. */
export const createSkeinClient = (link: ClientLink<ClientContext>, lost?: { readonly aborted: boolean }): SkeinClient =>
  createORPCClient(withInterruptedWrites(link, lost));

/**
 * Requests to join with an invitation link and waits for the outcome. `onWords` receives the verification words that
 * both screens show as soon as they are known, with a caution if they prove less than usual. Throws what the call
 * throws, or `not-running` if the node stops meanwhile.
 */
export async function joinSwarm(
  client: SkeinClient,
  link: string,
  onWords: (words: readonly string[], caution?: string) => void = () => undefined,
  options?: Parameters<SkeinClient['swarm']['join']>[1],
): Promise<Extract<JoinEvent, { type: 'joined' }>> {
  for await (const event of await client.swarm.join({ link }, options)) {
    if (event.type === 'joined') return event;
    onWords(event.words, event.caution);
  }
  throw failureError('not-running', msg('join.nodeStopped'));
}

/** Converts any error thrown by a call to a `Failure`, unchanged if the node sent one. */
export function failureOf(error: unknown): Failure {
  if (error instanceof FailureError) return error.failure;
  if (error instanceof ORPCError) {
    if (isFailure(error.data)) return error.data;
    if (error.code === 'BAD_REQUEST') return { code: 'bad-input', message: error.message };
    if (error.code === 'NOT_FOUND')
      return {
        code: 'unsupported-version',
        message: msg('node.outdatedProcess'),
        hint: msg('node.restartDaemon'),
      };
    if (error.code === 'UNAUTHORIZED') return { code: 'not-authorised', message: error.message };
    return { code: 'internal', message: error.message };
  }
  const message = error instanceof Error ? error.message : String(error);
  return { code: 'not-running', message };
}
