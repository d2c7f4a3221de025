import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { callTextProtocol } from '../../../shared/contract/rpc-frames.ts';
import { contractHeader, contractVersion } from '../../../shared/contract/version.ts';
import type { Caller } from '../../api/caller.ts';
import { LightweightRpcServer } from '../../api/lightweight-rpc-server.ts';
import type { BoundProcedure } from '../../api/procedure-table.ts';
import type { Logger } from '../../ports/logger.ts';
import { onLines } from '../text-lines.ts';
import { requestBytesMax, sendAndFlush } from './rpc-socket.ts';

/** Serves the lightweight RPC protocol (see `shared/contract/rpc-frames.ts`). */
export interface CallSockets {
  /** Serves the protocol over a connected WebSocket. */
  serve(socket: WebSocket, caller: Caller): void;
  /** Serves the protocol as newline-delimited text, on a connection that requested that upgrade. */
  serveText(socket: Duplex, caller: Caller): void;
  /** Gracefully ends all text connections. Returns a function that destroys those still open. */
  endText(): () => void;
}

/** Status 1007 of RFC 6455: the message does not fit its type. */
const malformedMessage = 1007;

export function createCallSockets(table: ReadonlyMap<string, BoundProcedure>, log: Logger): CallSockets {
  const textSockets = new Set<Duplex>();
  return {
    endText() {
      for (const socket of textSockets) socket.end();
      return () => {
        for (const socket of textSockets) socket.destroy();
      };
    },
    serveText(socket, caller) {
      const send = (message: string): Promise<void> => writeAndFlush(socket, `${message}\n`);
      const connection = new LightweightRpcServer({ table, log, caller, send, parsesOutputs: true });
      textSockets.add(socket);
      socket.on('end', () => socket.end());
      socket.on('close', () => {
        textSockets.delete(socket);
        connection.close();
      });
      socket.write(
        `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${callTextProtocol}\r\n${contractHeader}: ${contractVersion}\r\n\r\n`,
      );
      onLines(socket, requestBytesMax, (message) => {
        if (!connection.receive(message)) socket.destroy();
      });
    },
    serve(socket, caller) {
      const connection = new LightweightRpcServer({
        table,
        log,
        caller,
        send: (message) => sendAndFlush(socket, message),
      });
      socket.on('error', (error) => log.debug('an API connection failed', { error: error.message }));
      socket.on('close', () => connection.close());
      socket.on('message', (data: Buffer, isBinary: boolean) => {
        if (isBinary || !connection.receive(data.toString('utf8')))
          socket.close(malformedMessage, 'not a list of calls');
      });
    },
  };
}

/** Yields to the event loop after each write, so that a source that always has more data cannot starve other work. */
const writeAndFlush = (socket: Duplex, text: string): Promise<void> =>
  new Promise((resolve) => socket.write(text, () => setImmediate(resolve)));
