/** Keeps the other users of this machine away from a port on 127.0.0.1. Only Linux tells whose a connection is. */
import { readFile } from 'node:fs/promises';
import { isIPv4, type Socket } from 'node:net';
import { endianness, release } from 'node:os';

/** `unknown-user`: the other end was closed before it could be looked up. `no-table`: `/proc/net/tcp` is unreadable or empty. */
export type ConnectionRefusal = 'other-user' | 'unknown-user' | 'no-table';

/** A table is read in parts, so a row can be missed while other connections come and go. */
const lookUpsMax = 3;
/** The start of an IPv4 address in an IPv6 socket, which Java uses. */
const mappedPrefix = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

/** Wraps a server's connection listener. `onRefused` is called once for each reason. */
export function onlyOwnUser(
  onConnection: (socket: Socket) => void,
  onRefused: (refusal: ConnectionRefusal) => void,
): (socket: Socket) => void {
  if (process.platform !== 'linux') return onConnection;
  const reported = new Set<ConnectionRefusal>();
  const check = async (socket: Socket): Promise<void> => {
    socket.on('error', () => undefined);
    const refusal = await refusalOf(socket).catch(() => 'unknown-user' as const);
    if (refusal === null) return onConnection(socket);
    // A program that only tests whether the port is open has lost nothing.
    const isProbe = refusal === 'unknown-user' && socket.bytesRead === 0;
    if (!socket.destroyed) socket.resetAndDestroy();
    if (isProbe || reported.has(refusal)) return;
    reported.add(refusal);
    onRefused(refusal);
  };
  return (socket) => void check(socket);
}

async function refusalOf(socket: Socket): Promise<ConnectionRefusal | null> {
  const { remoteAddress = '', remotePort = 0, localAddress = '', localPort = 0 } = socket;
  if (!isIPv4(remoteAddress) || !isIPv4(localAddress)) return 'unknown-user';
  const client = { address: remoteAddress, port: remotePort };
  const server = { address: localAddress, port: localPort };
  for (let lookUps = 0; lookUps < lookUpsMax; lookUps++) {
    const table = await readTable('tcp');
    const row =
      findRow(table, endpoint(client), endpoint(server)) ??
      findRow(await readTable('tcp6'), endpoint(client, mappedPrefix), endpoint(server, mappedPrefix));
    // A closed socket is listed as root's.
    if (row?.isClosed === true) return 'unknown-user';
    // Root can act as any user anyway, and relays for Docker and for Windows programs under WSL 2.
    if (row !== undefined) return row.user === process.geteuid?.() || row.user === 0 ? null : 'other-user';
    // With WSL's mirrored networking, the other end of a connection that is still there belongs to Windows.
    if (/microsoft/i.test(release()) && findRow(table, endpoint(server), endpoint(client))) return null;
  }
  if (/^\s*\d+:/m.test(await readTable('tcp'))) return 'unknown-user';
  // WSL 1 has the sockets of Windows, and lists none, not even the server's.
  return /Microsoft/.test(release()) ? null : 'no-table';
}

/** Empty if the system does not have or show it. */
async function readTable(name: 'tcp' | 'tcp6'): Promise<string> {
  try {
    return await readFile(`/proc/net/${name}`, 'latin1');
  } catch (error) {
    if (['ENOENT', 'EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}

function findRow(table: string, local: string, remote: string): { user: number; isClosed: boolean } | undefined {
  const at = table.indexOf(` ${local} ${remote} `);
  if (at === -1) return undefined;
  const columns = table.slice(at + 1, table.indexOf('\n', at)).split(/ +/);
  const [user, _timeouts, inode] = columns.slice(6);
  return { user: Number(user), isClosed: inode === '0' };
}

/** The kernel prints an address as 32-bit words in the processor's byte order. */
function endpoint({ address, port }: { address: string; port: number }, prefix: readonly number[] = []): string {
  const bytes = Buffer.from([...prefix, ...address.split('.').map(Number)]);
  if (endianness() === 'LE') bytes.swap32();
  return `${bytes.toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
}
