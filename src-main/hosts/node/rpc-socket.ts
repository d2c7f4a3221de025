import { RPCHandler } from '@orpc/server/ws';
import type { WebSocket } from 'ws';
import { windowHeader } from '../../../shared/contract/client.ts';
import type { Caller } from '../../api/caller.ts';
import type { ApiContext, SkeinRouter } from '../../api/router.ts';
import type { Logger } from '../../ports/logger.ts';

/** The largest message that a client may send: enough for a submission of 100,000 lines of typical length. */
export const requestBytesMax = 32 * 1024 * 1024;

/** Serves the API over connected WebSockets, on any transport. */
export interface RpcSockets {
  serve(socket: WebSocket, caller: Caller): void;
}

export function createRpcSockets(router: SkeinRouter, log: Logger): RpcSockets {
  const handler = new RPCHandler<ApiContext>(router, {
    rootInterceptors: [
      ({ next, ...call }) =>
        next({ ...call, context: { ...call.context, window: call.request.headers[windowHeader]?.toString() } }),
    ],
  });
  return {
    serve(socket, caller) {
      socket.on('error', (error) => log.debug('a caller’s connection failed', { error: error.message }));
      const withBackpressure = {
        addEventListener: socket.addEventListener.bind(socket),
        // The RPC layer awaits each frame it sends. Resolving only once the frame is flushed keeps frames from piling
        // up for a slow reader.
        send: (data: string | ArrayBufferLike | Uint8Array): Promise<void> => sendAndFlush(socket, data),
      };
      handler
        .upgrade(withBackpressure, { context: { caller } })
        .catch((error: unknown) => log.error('a connection could not be served', { error: String(error) }));
    },
  };
}

export function sendAndFlush(socket: WebSocket, data: string | ArrayBufferLike | Uint8Array): Promise<void> {
  // A failed send means that the caller is gone; the close event cancels its open calls.
  return new Promise((resolve) => socket.send(data, () => resolve()));
}
