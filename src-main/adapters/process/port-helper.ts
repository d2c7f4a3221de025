/** A process in a task's network that opens sockets for the node. See `port-connector.ts`. It ends when the node's channel closes. */
import { connect } from 'node:net';
import type { ConnectReply, ConnectRequest } from './port-connector.ts';

process.on('message', ({ id, host, port }: ConnectRequest) => {
  const reply: ConnectReply = { id };
  // Paused, it leaves a server's greeting for the node to read.
  const socket = connect({ host, port, noDelay: true }).pause();
  socket.on('connect', () => process.send?.(reply, socket));
  socket.on('error', () => process.send?.(reply));
});
