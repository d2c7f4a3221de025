import type { ByteStream } from './streams.ts';

/** Where a program of this machine listens: a port on loopback (on either address unless `host` names one), or a socket file. */
export type LocalTarget =
  { readonly port: number; readonly host?: '127.0.0.1' | '::1' | undefined } | { readonly path: string };

/** As a stream between members, but that it has no peer. */
export type LocalSocket = Omit<ByteStream, 'peer'>;

export interface ListeningPort {
  readonly port: number;
  close(): void;
}

/** Connections between this process and others of this machine. Nothing here can be reached from the network. */
export interface LocalSockets {
  /**
   * Rejects with `peer-unreachable` when nobody listens there. Of one that `isBulk` each part that comes is good until the one after
   * the next is asked for.
   */
  connect(target: LocalTarget, timeoutMs: number, isBulk?: boolean): Promise<LocalSocket>;
  /** `port` 0 for any free one. Rejects with `port-in-use` or `not-authorised`. */
  listen(port: number, onConnection: (socket: LocalSocket) => void): Promise<ListeningPort>;
}
