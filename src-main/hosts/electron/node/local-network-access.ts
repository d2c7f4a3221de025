import { createSocket, type Socket, type SocketType } from 'node:dgram';
import { networkInterfaces } from 'node:os';

const discardPort = 9;
const mdnsGroup = '224.0.0.251';

/**
 * Makes macOS ask whether the app may use the local network. The node has the access of the app that started it, but its own
 * traffic may be refused without a question. Connecting a UDP socket raises the question and sends nothing (Apple's TN3179).
 */
export function requestLocalNetworkAccess(
  interfaces = networkInterfaces(),
  open: (type: SocketType) => Socket = createSocket,
): void {
  connect(open('udp4'), mdnsGroup);
  // Any link-local address but the router's will do. Nobody needs to have it.
  for (const [name, addresses = []] of Object.entries(interfaces))
    if (addresses.some(({ internal, address }) => !internal && address.startsWith('fe80:')))
      connect(open('udp6'), `fe80::73:6b65:696e%${name}`);
}

function connect(socket: Socket, address: string): void {
  const close = (): void => void socket.close();
  socket.once('error', close).once('connect', close).connect(discardPort, address);
}
