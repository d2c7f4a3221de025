import type { Socket } from 'node:net';
import type { Failure } from '../../shared/domain/failure.ts';
import type { ByteStream } from './streams.ts';

/** A network on this machine that has a loopback interface of its own, as a sandbox does. */
export interface OtherNetwork {
  /** Rejects if nothing listens there. The socket allows half-open connections. */
  connect(host: string, port: number, signal: AbortSignal): Promise<Socket>;
}

/** A loopback port: on either address, unless `host` names one. */
export interface PortTarget {
  readonly port: number;
  readonly host?: '127.0.0.1' | '::1' | undefined;
  readonly network?: OtherNetwork;
}

/** Where a local process listens: a port, or a socket file. */
export type LocalTarget = PortTarget | { readonly path: string };

/** A `ByteStream` without a peer. */
export type LocalSocket = Omit<ByteStream, 'peer'>;

export interface ListeningPort {
  readonly port: number;
  close(): void;
}

/** Connections to other processes on this machine. None of them is reachable from the network. */
export interface LocalSockets {
  /**
   * Rejects with `peer-unreachable` if nothing listens there. With `isBulk`, a received chunk is valid only until the
   * chunk after the next one is requested.
   */
  connect(target: LocalTarget, timeoutMs: number, isBulk?: boolean): Promise<LocalSocket>;
  /**
   * `port` 0 for any free one. Rejects with `port-in-use` or `not-authorised`. Other users' connections are refused where the
   * system can tell, and `onRefused` is called once for each reason.
   */
  listen(
    port: number,
    onConnection: (socket: LocalSocket) => void,
    onRefused?: (failure: Failure) => void,
  ): Promise<ListeningPort>;
}
