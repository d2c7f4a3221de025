import { networkInterfaces } from 'node:os';
import type { Connection } from '@libp2p/interface';
import type { Logger } from '../../ports/logger.ts';
import { watchInterfaces, type Interfaces } from './interface-watch.ts';
import { askAgainMs, askSpareAgainMs, livenessTimeoutMs, movedTimeoutMs } from './limits.ts';
import type { SignsOfLife } from './signs-of-life.ts';

/** The part of the node that is needed here. */
export interface Connected {
  getConnections(): readonly Pick<Connection, 'remotePeer' | 'status' | 'abort' | 'newStream' | 'streams'>[];
}

/** Any answer to a wish for this one shows life, a refusal too. */
const pingProtocol = '/ipfs/ping/1.0.0';

/** What the multiplexer of a connection has beyond the interface: a question and an answer of one small packet each. */
interface Multiplexer {
  ping: () => Promise<unknown>;
}

const isMultiplexer = (value: unknown): value is Multiplexer =>
  typeof value === 'object' && value !== null && 'ping' in value && typeof value.ping === 'function';

/** Resolves when the other end has answered. */
export async function ping(connection: Pick<Connection, 'newStream'>, signal: AbortSignal): Promise<void> {
  const muxer = 'muxer' in connection ? connection.muxer : null;
  if (!isMultiplexer(muxer))
    return (await connection.newStream(pingProtocol, { signal })).abort(new Error('it answers'));
  // The multiplexer goes on waiting: it ends a connection over an answer that it no longer expects.
  const answered = Promise.withResolvers<unknown>();
  const giveUp = (): void => answered.reject(signal.reason);
  signal.addEventListener('abort', giveUp);
  muxer.ping().then(answered.resolve, answered.reject);
  await answered.promise.finally(() => signal.removeEventListener('abort', giveUp));
}

interface Looks {
  /** Calls for a look from time to time. */
  readonly watch: typeof watchInterfaces;
  readonly timeoutMs: number;
  readonly againMs: number;
  readonly spareAgainMs: () => number;
  /** How long after a look at the connections the next one is left out, unless this machine has moved. */
  readonly restMs: () => number;
  /** Whether the peer of this id has lately sent anything: then it need not be asked. */
  readonly hasHeard: (peer: string) => boolean;
  /** Whether this is the connection on which its peer is heard. */
  readonly isHeardOn: (connection: Pick<Connection, 'streams'>) => boolean;
}

/** Where signs of life are seldom there are many connections to look at, and seldom news of them. */
export const paceOf = (signs: SignsOfLife): Pick<Looks, 'restMs' | 'spareAgainMs'> => ({
  restMs: () => signs.everyMs / 3,
  spareAgainMs: () => (signs.isAmongMany ? askSpareAgainMs.many : askSpareAgainMs.few),
});

/** What else there is with the same machine. */
interface Among {
  readonly isHeard: boolean;
  readonly newest: object | undefined;
  /** This machine has just lost an address. */
  readonly hasMoved: boolean;
}

/**
 * Ends connections whose other end answers no ping, so that a new one can be dialled; a cut link closes nothing by
 * itself. Where frames come in nobody is asked. A link cut one way is found by the end that hears nothing. Of several
 * connections with one machine the others are asked: it may have moved, and is heard on the newest. What has answered
 * since that one came is a spare, and asked seldom. All this in place of libp2p's own monitor, which adapts its
 * patience by the wall clock: when that clock is set back by an hour, its average becomes "not a number" and stays so,
 * and from then on it ends every connection at every look. Answers what stops it.
 */
export function endDeadConnections(
  node: Connected,
  logger: Logger | null = null,
  {
    watch = watchInterfaces,
    timeoutMs = livenessTimeoutMs,
    againMs = askAgainMs,
    spareAgainMs = () => askSpareAgainMs.few,
    restMs = () => 0,
    hasHeard = () => false,
    isHeardOn = () => false,
  }: Partial<Looks> = {},
): () => void {
  const stopping = new AbortController();
  const asked = new Set<object>();
  const answers = new WeakMap<object, { readonly at: number } & Pick<Among, 'newest'>>();
  const lostAddress = watchAddresses();
  const ask = async (
    connection: ReturnType<Connected['getConnections']>[number],
    peer: string,
    { isHeard, newest, hasMoved }: Among,
  ): Promise<void> => {
    const answer = answers.get(connection);
    const trustedMs = isHeard && answer?.newest === newest ? spareAgainMs() : againMs;
    const answered = answer !== undefined && performance.now() - answer.at < trustedMs;
    // A slow answer is waited for once, not once for every look.
    if (connection.status !== 'open' || asked.has(connection)) return;
    if (!hasMoved && (answered || (isHeard && isHeardOn(connection)))) return;
    const patienceMs = hasMoved ? movedTimeoutMs : timeoutMs;
    asked.add(connection);
    const patience = new AbortController();
    const overdue = setTimeout(() => patience.abort(new Error(`no answer in ${patienceMs} ms`)), patienceMs);
    try {
      await ping(connection, AbortSignal.any([stopping.signal, patience.signal]));
      answers.set(connection, { at: performance.now(), newest });
    } catch (cause) {
      // Any answer shows life, a refusal too: pings at once are limited. A connection that broke ends by itself.
      if (stopping.signal.aborted || !patience.signal.aborted) return;
      const error = cause instanceof Error ? cause : new Error(String(cause));
      logger?.info('connection ended: no answer', { peer, timeoutMs: patienceMs });
      connection.abort(error);
    } finally {
      clearTimeout(overdue);
      asked.delete(connection);
    }
  };
  let lookedAt = Number.NEGATIVE_INFINITY;
  const stopWatching = watch((interfaces) => {
    const hasMoved = lostAddress(interfaces);
    if (!hasMoved && performance.now() - lookedAt < restMs()) return;
    lookedAt = performance.now();
    const ofPeers = Map.groupBy(node.getConnections(), ({ remotePeer }) => remotePeer.toString());
    for (const [peer, connections] of ofPeers) {
      const isHeard = hasHeard(peer);
      if (isHeard && connections.length === 1 && !hasMoved) continue;
      const among = { isHeard, newest: connections.at(-1), hasMoved };
      for (const connection of connections) void ask(connection, peer, among);
    }
  });
  return () => {
    stopWatching();
    stopping.abort();
  };
}

/** Answers at each look whether this machine has just lost an address: connections from there are dead. */
function watchAddresses(): (interfaces: Interfaces) => boolean {
  const present = (interfaces: Interfaces): readonly string[] =>
    Object.values(interfaces).flatMap((list) => (list ?? []).map(({ address }) => address));
  let before = present(networkInterfaces());
  return (interfaces) => {
    const now = present(interfaces);
    const hasLost = before.some((address) => !now.includes(address));
    before = now;
    return hasLost;
  };
}
