import { createORPCClient } from '@orpc/client';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { Reconnector } from '../../operations/reconnector.ts';
import { createResumingLink } from '../../operations/resuming-link.ts';
import type { Status } from '../../operations/status-monitor.ts';
import type { CliContext } from '../cli-context.ts';
import type { NodeConnection } from './node-connection.ts';
import { untilInterrupted } from '../terminal/until-interrupted.ts';

const outageNotices = {
  'node-stopped':
    'The node has stopped. Waiting for it to start again (skein daemon start). Press Ctrl+C to stop waiting.',
  'node-silent': 'The node does not answer. Waiting for it.',
  'no-majority': 'No majority of the voters is reachable (skein status).',
} as const;

function noticeOf(status: Status, previous: Status, keepsWaiting: boolean): string {
  if (status === 'no-majority' && keepsWaiting) return `${outageNotices[status]} This command keeps waiting.`;
  if (status !== 'connected') return outageNotices[status];
  return previous === 'no-majority' ? 'The majority is back.' : 'The node is back.';
}

/** One for each command, so that an outage is reported once, however many subscriptions it interrupts. */
const reconnectors = new WeakMap<CliContext, Reconnector<NodeConnection>>();

export function reconnectorOf(context: CliContext): Reconnector<NodeConnection> {
  const reconnector: Reconnector<NodeConnection> =
    reconnectors.get(context) ??
    new Reconnector({
      connect: () => context.node(),
      failureOf: (error) => context.failureOf(error),
      toError: (failure) => new FailureError(failure),
      onStatus(status, previous) {
        // A progress line may be in the way.
        if (context.world.stderr.isTTY === true) context.world.stderr.write('\r\u001B[K');
        context.note(noticeOf(status, previous, reconnector.keepsWaiting));
      },
    });
  reconnectors.set(context, reconnector);
  return reconnector;
}

/** A client whose subscriptions go on through outages. A command that has reached its node before also waits for it. */
export const resumingClient = (context: CliContext): SkeinClient =>
  createORPCClient(createResumingLink(reconnectorOf(context), context.hasConnected()));

/** Runs `work` until Ctrl+C, with a client whose subscriptions go on through outages. */
export const followUntilInterrupted = (
  context: CliContext,
  work: (client: SkeinClient, signal: AbortSignal) => Promise<void>,
): Promise<void> => untilInterrupted(context, (signal) => work(resumingClient(context), signal));
