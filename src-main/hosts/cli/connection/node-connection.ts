import type { ClientContext, ClientLink } from '@orpc/client';
import { createSkeinClient, failureOf, type SkeinClient } from '../../../../shared/contract/client.ts';
import { contractVersion } from '../../../../shared/contract/version.ts';
import { isWrite } from '../../../../shared/contract/writes.ts';
import { failureError, type Failure } from '../../../../shared/domain/failure.ts';
import type { OutputLocation } from '../task-streams/bulk-output.ts';
import { controlPath, notRunning } from './control-socket-path.ts';
import { openTextChannel, type NodeChannel } from './text-channel.ts';

/** A connection to the local node. Closing it ends all of its calls and subscriptions. */
export interface NodeConnection {
  readonly client: SkeinClient;
  /** Resolves when the connection closes, from either side. */
  readonly closed: Promise<void>;
  /** Aborts when the connection closes. */
  readonly lost: AbortSignal;
  /** Streams the task output already available at `location` as raw bytes, without metadata. */
  output(location: OutputLocation, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Converts a call's error to a Failure, including when the connection was lost during the call. */
  failureOf(error: unknown): Failure;
  close(): void;
}

/**
 * Connects to the node running on `home`. Throws `not-running` if none responds and `unsupported-version` if its
 * contract version differs.
 */
export async function connectToNode(
  home: string,
  onWarning?: (warning: string) => void,
  signal?: AbortSignal,
  onWrite?: () => void,
): Promise<NodeConnection> {
  const channel = await openChannel(home, onWarning, signal);
  const lost = new AbortController();
  void channel.closed.then(() => lost.abort());
  if (channel.contract !== contractVersion) {
    channel.close();
    throw failureError(
      'unsupported-version',
      `the node uses API version ${channel.contract}, but this command line uses version ${contractVersion}`,
      'Update both to the same release, then restart the node: skein daemon stop, skein daemon start',
    );
  }
  const link: ClientLink<ClientContext> = {
    call(path, input, options) {
      if (isWrite(path, input)) onWrite?.();
      return channel.link.call(path, input, options);
    },
  };
  return {
    client: createSkeinClient(link, lost.signal),
    closed: channel.closed,
    lost: lost.signal,
    output: async function* (location, signal) {
      yield* (await import('../task-streams/bulk-output.ts')).readOutput(home, location, signal);
    },
    failureOf(error) {
      const failure = failureOf(error);
      if (failure.code !== 'not-running' || !lost.signal.aborted) return failure;
      return {
        code: 'not-running',
        message: 'the node stopped before it answered',
        hint: 'See what happened: skein daemon status; start it again: skein daemon start',
      };
    },
    close: channel.close,
  };
}

async function openChannel(
  home: string,
  onWarning?: (warning: string) => void,
  signal?: AbortSignal,
): Promise<NodeChannel> {
  const path = await controlPath(home);
  try {
    return (
      (await openTextChannel(path, { endTimeoutMs: 0, onWarning, signal })) ??
      (await (await import('./web-socket-channel.ts')).openWebSocketChannel(path))
    );
  } catch (error) {
    throw notRunning(home, error);
  }
}
