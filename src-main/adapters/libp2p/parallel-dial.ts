import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection, Libp2p } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { formatMultiaddr, parseMultiaddr, isLinkLocal6, type Endpoint } from './endpoint.ts';
import { linkLocalZones } from './local-addresses.ts';

/** The head start of other addresses over link-local ones (the delay of RFC 8305, section 5). */
const linkLocalDelayMs = 250;
const addressesPerNameMax = 8;

interface DialOptions {
  readonly signal: AbortSignal;
  /** Resolves if the endpoint is worth a handshake. Default: if it accepts a TCP connection. */
  readonly probe?: (endpoint: Endpoint, signal: AbortSignal) => Promise<void>;
}

/**
 * Connects at whichever address accepts first; `id` null accepts any peer. libp2p tries addresses one after the other and
 * loses seconds on each dead one, so it is only given those that passed a probe.
 */
export function dialInParallel(
  node: Pick<Libp2p, 'dial'>,
  id: NodeId | null,
  addresses: readonly string[],
  { signal, probe = probeTcp }: DialOptions,
): Promise<Connection> {
  return firstSuccess(addresses, signal, async (endpoint, searching) => {
    await probe(endpoint, searching);
    // libp2p merges concurrent dials of one peer id into one connection.
    return node.dial(multiaddr(formatMultiaddr(endpoint) + (id === null ? '' : `/p2p/${id}`)), { signal });
  });
}

/** Whether any of the addresses accepts a TCP connection. */
export const acceptsTcp = (addresses: readonly string[], signal: AbortSignal): Promise<boolean> =>
  firstSuccess(addresses, signal, probeTcp).then(
    () => true,
    () => false,
  );

/** Sends no data, so the peer does not count the probe as a connection attempt. */
async function probeTcp(endpoint: Endpoint, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const socket = connect(endpoint).on('error', () => undefined);
  try {
    await once(socket, 'connect', { signal });
  } finally {
    socket.destroy();
  }
}

/** The individual errors behind a rejection of `dialInParallel`. */
export const dialErrors = (cause: unknown): readonly Error[] =>
  cause instanceof AggregateError ? cause.errors.flatMap(dialErrors) : cause instanceof Error ? [cause] : [];

async function firstSuccess<Value>(
  addresses: readonly string[],
  signal: AbortSignal,
  attempt: (endpoint: Endpoint, signal: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const done = new AbortController();
  const at = async ({ host, port }: Endpoint): Promise<Value> => {
    const searching = AbortSignal.any([signal, done.signal]);
    const atAny = (hosts: readonly string[]): Promise<Value> =>
      Promise.any(hosts.map((one) => at({ host: one, port })));
    if (host.includes('%')) return attempt({ host, port }, searching);
    if (isIP(host) === 0) return atAny(await Promise.race([resolve(host), once(searching, 'abort').then(() => [])]));
    if (!isLinkLocal6(host)) return attempt({ host, port }, searching);
    await sleep(linkLocalDelayMs, undefined, { signal: searching });
    return atAny(linkLocalZones().map((zone) => `${host}%${zone}`));
  };
  try {
    return await Promise.any(addresses.flatMap((address) => parseMultiaddr(address) ?? []).map(at));
  } finally {
    done.abort();
  }
}

/** A lookup cannot be cancelled and may hold a thread for seconds, so retries share the one that is running. */
const lookups = new Map<string, Promise<readonly string[]>>();

function resolve(name: string): Promise<readonly string[]> {
  const running =
    lookups.get(name) ??
    lookup(name, { all: true })
      .then((found) => found.slice(0, addressesPerNameMax).map(({ address }) => address))
      .finally(() => lookups.delete(name));
  lookups.set(name, running);
  return running;
}
