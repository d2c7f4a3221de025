import type { ClientContext, ClientLink } from '@orpc/client';
import { createSkeinClient, failureOf, type SkeinClient } from '../../../../shared/contract/client.ts';
import { isWrite, withFences } from '../../../../shared/contract/writes.ts';
import type { Failure } from '../../../../shared/domain/failure.ts';
import type { OutputLocation } from '../task-streams/bulk-output.ts';
import { openNodeChannel } from './node-channel.ts';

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

/** Connects to the node running on `home`. Throws what `openNodeChannel` throws. */
export async function connectToNode(
  home: string,
  onWarning?: (warning: string) => void,
  signal?: AbortSignal,
  onWrite?: () => void,
  fences: readonly string[] = [],
): Promise<NodeConnection> {
  const channel = await openNodeChannel(home, { endTimeoutMs: 0, onWarning, signal });
  const lost = new AbortController();
  void channel.closed.then(() => lost.abort());
  const link: ClientLink<ClientContext> = {
    call(path, input, options) {
      if (isWrite(path, input)) onWrite?.();
      return channel.link.call(path, withFences(path, input, fences), options);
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
