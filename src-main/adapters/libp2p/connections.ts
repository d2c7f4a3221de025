/** Helpers to choose among a peer's connections and to read what libp2p's `Connection` interface hides. */
import type { Socket } from 'node:net';
import type { Connection, MultiaddrConnection, Stream } from '@libp2p/interface';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';

export const peerOf = (connection: Connection): NodeId => nodeId(connection.remotePeer.toString());

/** Prefers a direct connection to a relayed one, then the newest, because older ones are dead if the peer has moved. */
export const bestConnection = (connections: readonly Connection[] = []): Connection | undefined =>
  connections.findLast(({ status, direct }) => status === 'open' && direct) ??
  connections.findLast(({ status }) => status === 'open');

/** The member that relays this connection; null for a direct one. */
export function relayOf(connection: Connection | undefined): NodeId | null {
  if (connection === undefined || connection.direct) return null;
  const id = /\/p2p\/([^/]+)\/p2p-circuit/.exec(connection.remoteAddr.toString())?.[1];
  return id === undefined ? null : nodeId(id);
}

interface Internals {
  /** The transport connection below the encryption layer: a socket if direct, a stream if relayed. */
  readonly maConn: MultiaddrConnection & { readonly socket?: Socket; readonly stream?: Stream };
  readonly muxer: { ping(): Promise<unknown> };
}

export const internalsOf = (connection: Connection): Internals => connection as unknown as Internals;

/** Normalises a socket address to the form used by interface lists and multiaddrs: no zone and no IPv4-mapped prefix. */
export const plainHost = (address = ''): string => address.replace(/^::ffff:(?=\d+\.)|%.*$/g, '');

/** The peer's IP address, with its zone if it is link-local; null for a relayed connection. */
export function remoteHostOf(connection: Connection): string | null {
  const { socket } = internalsOf(connection).maConn;
  if (socket?.remoteAddress === undefined) return null;
  return plainHost(socket.remoteAddress) + (/%.*$/.exec(socket.localAddress ?? '')?.[0] ?? '');
}

/** A view of a libp2p component with some members replaced, for services that lack an option we need. */
export const withOverrides = <Base extends object>(base: Base, members: Partial<Base>): Base =>
  Object.create(base, Object.getOwnPropertyDescriptors(members)) as Base;
