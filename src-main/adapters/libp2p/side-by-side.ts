import { once } from 'node:events';
import { connect } from 'node:net';
import type { Connection, Libp2p } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { endpointOf } from './address-book.ts';

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/**
 * Connects to a machine at whichever of its addresses answers first. The library tries one after the other, and an address
 * where nobody is any more costs seconds: with a few of them in front, the right one never had its turn.
 */
export async function dialSideBySide(
  node: Pick<Libp2p, 'dial'>,
  id: NodeId,
  addresses: readonly string[],
  signal: AbortSignal,
  answers: (address: string, signal: AbortSignal) => Promise<void> = answersTcp,
): Promise<Connection> {
  const found = new AbortController();
  const looking = AbortSignal.any([signal, found.signal]);
  const tries = addresses.map(async (address) => {
    if (addresses.length > 1) await answers(address, looking);
    // Dials to one machine are one to the library: it takes up what answers later, and makes one connection.
    return node.dial(multiaddr(`${address}/p2p/${id}`), { signal });
  });
  try {
    return await Promise.any(tries);
  } finally {
    found.abort();
  }
}

/** Resolves when something listens there. Nothing is said, so the other side does not count it as a visit. */
async function answersTcp(address: string, signal: AbortSignal): Promise<void> {
  const endpoint = endpointOf(address);
  if (endpoint !== null) await knock(endpoint, signal);
}

export const answersAtAny = (addresses: readonly string[], signal: AbortSignal): Promise<boolean> =>
  Promise.any(addresses.map((address) => answersTcp(address, signal))).then(
    () => true,
    () => false,
  );

export const answersAt = (endpoint: Endpoint, signal: AbortSignal): Promise<boolean> =>
  knock(endpoint, signal).then(
    () => true,
    () => false,
  );

async function knock(endpoint: Endpoint, signal: AbortSignal): Promise<void> {
  const socket = connect({ ...endpoint, signal });
  try {
    await once(socket, 'connect');
  } finally {
    socket.destroy();
  }
}
