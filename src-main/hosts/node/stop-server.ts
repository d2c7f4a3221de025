import type { Server } from 'node:http';
import type { WebSocketServer } from 'ws';

const graceMs = 500;

/**
 * Stops accepting connections, closes the open ones, and resolves when the last is gone. `destroyOthers` destroys the
 * connections that the server does not track.
 */
export async function stopServer(
  server: Server,
  webSockets: WebSocketServer,
  destroyOthers: () => void = () => undefined,
): Promise<void> {
  for (const webSocket of webSockets.clients) webSocket.close(1001, 'the node stops');
  const closed = new Promise<void>((resolve) => server.close(() => resolve()));
  // Clients get a moment to close. Then their connections are destroyed, or a silent one would keep the node alive.
  const forceTimer = setTimeout(() => {
    for (const webSocket of webSockets.clients) webSocket.terminate();
    server.closeAllConnections();
    destroyOthers();
  }, graceMs);
  await closed;
  clearTimeout(forceTimer);
}
