import { connect, type createConnection } from 'node:net';
import { RPCLink } from '@orpc/client/websocket';
import { WebSocket } from 'ws';
import { contractHeader, contractVersion } from '../../../../shared/contract/version.ts';
import { connectTimeoutMs } from './control-socket-path.ts';
import { withResponseDefaults } from './response-defaults.ts';
import type { NodeChannel } from './text-channel.ts';

/** Starts opening a WebSocket on a control socket. */
export function dialWebSocket(path: string): WebSocket {
  return new WebSocket('ws://localhost/api/ws', {
    createConnection: (() => connect({ path })) as typeof createConnection,
    handshakeTimeout: connectTimeoutMs,
    perMessageDeflate: false,
  });
}

/** The fallback channel for an older node, still running after an update, that lacks the newline-delimited protocol. */
export async function openWebSocketChannel(path: string): Promise<NodeChannel> {
  const socket = dialWebSocket(path);
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
  let contract = contractVersion;
  socket.on('upgrade', (response) => {
    contract = Number(response.headers[contractHeader] ?? contractVersion);
  });
  await new Promise<void>((resolve, reject) => {
    socket.once('open', () => resolve());
    socket.once('error', reject);
  });
  socket.on('error', () => socket.terminate());
  return {
    link: withResponseDefaults(new RPCLink({ websocket: socket as unknown as globalThis.WebSocket })),
    contract,
    closed,
    close: () => socket.close(),
  };
}
