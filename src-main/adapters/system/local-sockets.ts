import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { FailureError, failureError, makeFailure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { onlyOwnUser } from '../../os/local-connections.ts';
import type { LocalSocket, LocalSockets, LocalTarget } from '../../ports/local-sockets.ts';
import { DoubleBufferedReader } from './double-buffered-reader.ts';

const loopback = '127.0.0.1';
const connectionsMax = 1_024;
const refusalFailures = {
  'other-user': makeFailure('not-authorised', msg('network.otherUserRefused')),
  'no-table': makeFailure('not-authorised', msg('network.noSocketTable'), msg('network.allowSocketTable')),
  'unknown-user': makeFailure('not-authorised', msg('network.unknownUserRefused'), msg('network.keepConnectionOpen')),
};

export const localSockets: LocalSockets = {
  async connect(target, timeoutMs, isBulk = false) {
    const network = 'port' in target ? target.network : undefined;
    let cause: unknown;
    for (const address of addressesOf(target)) {
      const signal = AbortSignal.timeout(timeoutMs);
      try {
        if (network === undefined || 'path' in address) return await connectHere(address, signal, isBulk);
        return wrapSocket(await network.connect(address.host, address.port, signal));
      } catch (error) {
        cause ??= error;
      }
    }
    throw new FailureError(unreachableFailure(target), { cause });
  },

  async listen(port, onConnection, onRefused) {
    const server: Server = createServer(
      { allowHalfOpen: true, noDelay: true },
      onlyOwnUser(
        // The port may have been closed during the check.
        (socket) => (server.listening ? onConnection(wrapSocket(socket)) : socket.destroy()),
        (refusal) => onRefused?.(refusalFailures[refusal]),
      ),
    );
    server.maxConnections = connectionsMax;
    server.listen({ host: loopback, port, exclusive: true });
    try {
      await once(server, 'listening');
    } catch (cause) {
      throw new FailureError(listenFailure(port, cause), { cause });
    }
    return {
      port: (server.address() as AddressInfo).port,
      close: () => void server.close(),
    };
  },
};

type Address = { readonly path: string } | { readonly host: string; readonly port: number };

async function connectHere(address: Address, signal: AbortSignal, isBulk: boolean): Promise<LocalSocket> {
  const reader = isBulk ? new DoubleBufferedReader() : null;
  const reading = reader === null ? {} : { onread: reader.onread };
  const socket = connect({ ...address, ...reading, allowHalfOpen: true, noDelay: true });
  try {
    await once(socket, 'connect', { signal });
    return wrapSocket(socket, reader === null ? undefined : () => reader.chunks(socket));
  } catch (error) {
    socket.on('error', () => undefined);
    socket.destroy();
    throw error;
  }
}

/** A server that listens on “localhost” gets only one of the two addresses, and may get the other after a restart. */
function addressesOf(target: LocalTarget): readonly Address[] {
  if ('path' in target) return [{ path: target.path }];
  const hosts = target.host === undefined ? [loopback, '::1'] : [target.host];
  return hosts.map((host) => ({ host, port: target.port }));
}

function wrapSocket(
  socket: Socket,
  parts: () => AsyncIterable<Uint8Array> = () => socket.iterator({ destroyOnReturn: false }),
): LocalSocket {
  // Errors are reported by the next read or write.
  socket.on('error', () => undefined);
  const broken = (cause?: unknown): FailureError =>
    failureError('peer-unreachable', msg('network.localProgramClosed'), undefined, cause);
  return {
    async write(bytes) {
      if (!socket.writable) throw broken(socket.errored);
      await new Promise<void>((resolve, reject) => {
        socket.write(bytes, (error) => (error instanceof Error ? reject(broken(error)) : resolve()));
      });
    },
    chunks: {
      async *[Symbol.asyncIterator]() {
        try {
          yield* parts();
        } catch (cause) {
          throw broken(cause);
        }
      },
    },
    async closeWrite() {
      if (!socket.writableEnded) await new Promise<void>((resolve) => socket.end(() => resolve()));
    },
    abort() {
      // Send a TCP reset, so that an aborted connection does not look like one that ended normally.
      if (socket.remotePort === undefined) socket.destroy();
      else socket.resetAndDestroy();
    },
  };
}

function unreachableFailure(target: LocalTarget) {
  const where = 'port' in target ? msg('network.port', { port: target.port }) : target.path;
  return makeFailure('peer-unreachable', msg('network.noProgramAnswers', { where }), msg('network.checkProgramRuns'));
}

function listenFailure(port: number, cause: unknown) {
  const code = cause instanceof Error && 'code' in cause ? cause.code : '';
  if (code === 'EADDRINUSE')
    return makeFailure('port-in-use', msg('network.localPortInUse', { port }), msg('network.chooseOrOmitPort'));
  if (code === 'EACCES')
    return makeFailure('not-authorised', msg('network.localPortDenied', { port }), msg('network.chooseHighLocalPort'));
  return { code: 'internal', message: msg('network.cannotListen', { port, cause: String(cause) }) } as const;
}
