import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type NetConnectOpts, type Socket } from 'node:net';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { LocalSocket, LocalSockets, LocalTarget } from '../../ports/local-sockets.ts';
import { ReusedRoom } from './reused-room.ts';

const loopback = '127.0.0.1';
const connectionsMax = 1_024;

export const localSockets: LocalSockets = {
  async connect(target, timeoutMs, isBulk = false) {
    let cause: unknown;
    for (const address of addressesOf(target)) {
      const room = isBulk ? new ReusedRoom() : null;
      const reading = room === null ? {} : { onread: room.onread };
      const socket = connect({ ...address, ...reading, allowHalfOpen: true, noDelay: true });
      try {
        await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
        return overSocket(socket, room === null ? undefined : () => room.parts(socket));
      } catch (error) {
        socket.on('error', () => undefined);
        socket.destroy();
        cause ??= error;
      }
    }
    throw new FailureError(nobodyThere(target), { cause });
  },

  async listen(port, onConnection) {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => onConnection(overSocket(socket)));
    server.maxConnections = connectionsMax;
    server.listen({ host: loopback, port, exclusive: true });
    try {
      await once(server, 'listening');
    } catch (cause) {
      throw new FailureError(cannotListen(port, cause), { cause });
    }
    return {
      port: (server.address() as AddressInfo).port,
      close: () => void server.close(),
    };
  },
};

/** A server that listens on “localhost” gets only one of the two addresses, and may get the other after a restart. */
function addressesOf(target: LocalTarget): readonly NetConnectOpts[] {
  if ('path' in target) return [{ path: target.path }];
  const hosts = target.host === undefined ? [loopback, '::1'] : [target.host];
  return hosts.map((host) => ({ host, port: target.port }));
}

function overSocket(
  socket: Socket,
  parts: () => AsyncIterable<Uint8Array> = () => socket.iterator({ destroyOnReturn: false }),
): LocalSocket {
  // Whoever reads or writes next hears of it.
  socket.on('error', () => undefined);
  const broken = (cause?: unknown): FailureError =>
    new FailureError({ code: 'peer-unreachable', message: 'The local program has closed the connection.' }, { cause });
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
      // A connection that was cut off must not look like one that came to its end.
      if (socket.remotePort === undefined) socket.destroy();
      else socket.resetAndDestroy();
    },
  };
}

function nobodyThere(target: LocalTarget) {
  const where = 'port' in target ? `port ${target.port}` : target.path;
  return {
    code: 'peer-unreachable',
    message: `No program answers at ${where} of that machine.`,
    hint: 'Check that it runs there.',
  } as const;
}

function cannotListen(port: number, cause: unknown) {
  const code = cause instanceof Error && 'code' in cause ? cause.code : '';
  if (code === 'EADDRINUSE')
    return {
      code: 'port-in-use',
      message: `Port ${port} of this machine is used by another program.`,
      hint: 'Choose another, or leave it out to get a free one.',
    } as const;
  if (code === 'EACCES')
    return {
      code: 'not-authorised',
      message: `This user may not listen on port ${port}.`,
      hint: 'Choose a port above 1023.',
    } as const;
  return { code: 'internal', message: `Cannot listen on port ${port}: ${String(cause)}` } as const;
}
