import type { Connection, Libp2p } from '@libp2p/interface';
import type { Logger } from '../../ports/logger.ts';
import { internalsOf, peerOf, plainHost } from './connections.ts';
import { watchInterfaces } from './interface-watch.ts';

export interface LivenessPolicy {
  /** How long a connection may receive nothing before it is pinged. */
  readonly silenceMs: (connection: Connection) => number;
  /** How long a pinged connection has to receive something before it is aborted. */
  readonly timeoutMs: (connection: Connection) => number;
}

/** A yamux ping: one small packet each way, far cheaper than opening a stream. */
export async function ping(connection: Connection, signal: AbortSignal): Promise<void> {
  // Yamux does not get the signal: it would close the connection over a late reply that it no longer expects.
  const answered = Promise.withResolvers<unknown>();
  const giveUp = (): void => answered.reject(signal.reason);
  signal.addEventListener('abort', giveUp);
  internalsOf(connection).muxer.ping().then(answered.resolve, answered.reject);
  await answered.promise.finally(() => signal.removeEventListener('abort', giveUp));
}

interface Watched {
  /** The monotonic time at which bytes were last received. */
  receivedAt: number;
  /** The timer that runs from a ping until any bytes are received. */
  deadline: NodeJS.Timeout | undefined;
}

/**
 * Aborts connections whose other end is gone, since a cut link closes nothing by itself. Any received byte counts as a
 * reply, because on a slow link the real one may queue behind a transfer. Replaces libp2p's connection monitor, whose
 * adaptive timeout becomes NaN when the wall clock is set back and then aborts every connection.
 * Call it before the node starts; it ends with the node.
 */
export function abortDeadConnections(
  node: Pick<Libp2p, 'addEventListener' | 'getConnections'>,
  policy: LivenessPolicy,
  logger: Logger | null = null,
): void {
  const watched = new Map<Connection, Watched>();

  const abort = (connection: Connection, reason: Error): void => {
    logger?.info(`connection ended: ${reason.message}`, { peer: peerOf(connection) });
    connection.abort(reason);
  };

  /** Pings all connections with a peer, because if one is suspect, all are. */
  const probePeerOf = ({ remotePeer }: Connection): void => {
    for (const connection of node.getConnections(remotePeer)) {
      const state = watched.get(connection);
      if (state === undefined || state.deadline !== undefined) continue;
      const expire = (): void => {
        if (state.deadline === deadline) abort(connection, new Error('no answer'));
      };
      // Timers run before I/O: if this process was the one that stalled, the reply is still to be read.
      const deadline = setTimeout(() => setImmediate(expire), policy.timeoutMs(connection)).unref();
      state.deadline = deadline;
      const { muxer } = internalsOf(connection);
      muxer.ping().catch(() => undefined);
    }
  };

  node.addEventListener('connection:open', ({ detail: connection }) => {
    if (connection.status !== 'open') return;
    // A peer that connects again may have moved or restarted.
    probePeerOf(connection);
    const state: Watched = { receivedAt: performance.now(), deadline: undefined };
    const reset = (): void => {
      clearTimeout(state.deadline);
      state.deadline = undefined;
      state.receivedAt = performance.now();
    };
    watched.set(connection, state);
    internalsOf(connection).maConn.addEventListener('message', reset);
    connection.addEventListener('close', () => {
      reset();
      watched.delete(connection);
    });
  });

  node.addEventListener('start', () => {
    const stop = watchInterfaces(({ gained, lost }) => {
      const now = performance.now();
      for (const [connection, { receivedAt }] of watched) {
        const lostItsAddress = lost.length > 0 && lost.includes(localHostOf(connection));
        // An address that has only disappeared may soon return; one that was replaced will not.
        if (lostItsAddress && gained.length > 0) abort(connection, new Error('the local address changed'));
        else if (lostItsAddress || now - receivedAt > policy.silenceMs(connection)) probePeerOf(connection);
      }
    });
    node.addEventListener('stop', stop, { once: true });
  });
}

const localHostOf = (connection: Connection): string => plainHost(internalsOf(connection).maConn.socket?.localAddress);
