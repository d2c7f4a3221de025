import { setTimeout as sleep } from 'node:timers/promises';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { CliContext } from './cli-context.ts';
import type { NodeConnection } from './node-connection.ts';
import { untilInterrupted } from './until-interrupted.ts';

const retryMs = 200;

type Context = Pick<CliContext, 'node' | 'note' | 'failureOf'>;

/**
 * Runs `work` against the node, and again each time the node has been restarted, however long it was away. State that must
 * survive a restart, such as the position in a stream, belongs outside `work`.
 *
 * The signal given to `work` also aborts when the node goes away, and `work` is not run again until it has returned. To finish,
 * `work` returns a value; returning nothing means that its subscription ended and is to be renewed.
 *
 * Resolves with that value, or with `undefined` once `signal` aborts. Throws if no node runs at the start, and whatever `work`
 * throws while the node is connected.
 */
export async function acrossRestarts<Result = undefined>(
  context: Context,
  signal: AbortSignal,
  work: (client: SkeinClient, signal: AbortSignal) => Promise<Result | undefined>,
): Promise<Result | undefined> {
  let node: NodeConnection | null = await context.node();
  while (node !== null) {
    const { client, lost } = node;
    const attempt = AbortSignal.any([signal, lost]);
    try {
      const result = await work(client, attempt);
      if (result !== undefined) return result;
    } catch (error) {
      if (!attempt.aborted) throw error;
    }
    // A node that is stopping may end subscriptions just before it closes the connection.
    await pause(attempt);
    if (signal.aborted) break;
    if (lost.aborted) node = await reconnect(context, signal);
  }
  return undefined;
}

/** Runs `work` until Ctrl+C, across restarts of the node. */
export function followUntilInterrupted(
  context: CliContext,
  work: (client: SkeinClient, signal: AbortSignal) => Promise<undefined>,
): Promise<void> {
  return untilInterrupted(context, (interrupted) => acrossRestarts(context, interrupted, work));
}

/** Waits for the node to come back. Returns null if `signal` aborts first. */
async function reconnect(context: Context, signal: AbortSignal): Promise<NodeConnection | null> {
  context.note(
    'The node has stopped. Waiting for it to start again (skein daemon start). Press Ctrl+C to stop waiting.',
  );
  while (await pause(signal)) {
    try {
      const node = await context.node();
      if (signal.aborted) break;
      context.note('The node is back.');
      return node;
    } catch (error) {
      if (context.failureOf(error).code !== 'not-running') throw error;
    }
  }
  return null;
}

/** Sleeps for the retry interval. Resolves with false if `signal` aborted the sleep. */
const pause = (signal: AbortSignal): Promise<boolean> => sleep(retryMs, true, { signal }).catch(() => false);
