/** Choosing among a peer's connections, and reading what libp2p's `Connection` interface hides. */
import type { Socket } from 'node:net';
import type { Connection, MultiaddrConnection, Stream } from '@libp2p/interface';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';

export const peerOf = (connection: Connection): NodeId => nodeId(connection.remotePeer.toString());

/** Direct before relayed, then the newest: a peer that has moved is no longer behind the older ones. */
export const bestOf = (connections: readonly Connection[] = []): Connection | undefined =>
  connections.findLast(({ status, direct }) => status === 'open' && direct) ??
  connections.findLast(({ status }) => status === 'open');

/** The member that relays this connection; null for a direct one. */
export function relayOf(connection: Connection | undefined): NodeId | null {
  if (connection === undefined || connection.direct) return null;
  const id = /\/p2p\/([^/]+)\/p2p-circuit/.exec(connection.remoteAddr.toString())?.[1];
  return id === undefined ? null : nodeId(id);
}

interface Internals {
  /** Below encryption. A direct connection runs on a socket, a relayed one on a stream. */
  readonly maConn: MultiaddrConnection & { readonly socket?: Socket; readonly stream?: Stream };
  readonly muxer: { ping(): Promise<unknown> };
}

export const internalsOf = (connection: Connection): Internals => connection as unknown as Internals;

/** A socket's address as the interface list and multiaddrs write it: without a zone, and not mapped into IPv6. */
export const plainHost = (address = ''): string => address.replace(/^::ffff:(?=\d+\.)|%.*$/g, '');

/** The peer's IP address, with the zone that a link-local one needs; null for a relayed connection. */
export function remoteHostOf(connection: Connection): string | null {
  const { socket } = internalsOf(connection).maConn;
  if (socket?.remoteAddress === undefined) return null;
  return plainHost(socket.remoteAddress) + (/%.*$/.exec(socket.localAddress ?? '')?.[0] ?? '');
}

/** A view of a libp2p component with some members replaced, for a service that has no option for what we need. */
export const overriding = <Base extends object>(base: Base, members: Partial<Base>): Base =>
  Object.create(base, Object.getOwnPropertyDescriptors(members)) as Base;
