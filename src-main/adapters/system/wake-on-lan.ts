import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { promisify } from 'node:util';
import { wakeInterfacesMax, type WakeOnLanInterface } from '../../../shared/domain/wake-on-lan.ts';
import type { WakeOnLan } from '../../ports/wake-on-lan.ts';

/** The discard port. Nothing listens on it; the network card inspects the packet itself. */
const port = 9;
/** Packets are not acknowledged and may be lost, so each is sent several times. */
const copies = 3;

export interface WakeDestination {
  readonly address: string;
  readonly port: number;
}

export interface WakeSignalOptions {
  /** The only address that this machine uses, if one is configured. */
  readonly listenHost?: string | undefined;
  readonly cards?: () => readonly WakeOnLanInterface[];
  /** Returns the broadcast destination for a local card's network. */
  readonly destination?: (own: WakeOnLanInterface) => WakeDestination;
}

/**
 * Wake-on-LAN with magic packets (AMD publication 20213). A sleeping machine in the same network wakes when its card
 * sees its own MAC address.
 */
export function createWakeOnLan({
  listenHost,
  cards = () => listNetworkCards(listenHost),
  destination = ({ network }) => ({ address: broadcastAddress(network), port }),
}: WakeSignalOptions): WakeOnLan {
  return {
    cards,
    call: async ({ address, network }) => {
      const own = cards().filter((card) => isSameNetwork(card.network, network));
      const sent = await Promise.all(own.map((card) => send(magicPacket(address), card, destination(card))));
      return sent.includes(true);
    },
  };
}

/** Six 0xff bytes, then the MAC address sixteen times. */
export const magicPacket = (address: string): Buffer =>
  Buffer.from('ff'.repeat(6) + address.replaceAll(':', '').repeat(16), 'hex');

async function send(
  packet: Buffer,
  { network }: WakeOnLanInterface,
  { address, port }: WakeDestination,
): Promise<boolean> {
  const socket = createSocket('udp4');
  try {
    // Bind to the card's address; otherwise the system would send all packets on one network.
    socket.bind(0, hostOf(network));
    await once(socket, 'listening');
    socket.setBroadcast(true);
    const sendOne = promisify<Buffer, number, string, number>(socket.send.bind(socket));
    for (let copy = 0; copy < copies; copy++) await sendOne(packet, port, address);
    return true;
  } catch {
    return false;
  } finally {
    socket.close();
  }
}

/** Cards with a locally administered MAC address, such as those for containers, are used only if there are no others. */
function listNetworkCards(listenHost: string | undefined): readonly WakeOnLanInterface[] {
  const isAny = listenHost === undefined || listenHost === '0.0.0.0' || listenHost === '::';
  const found = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ family, internal, mac, address }) => {
      return family === 'IPv4' && !internal && !/^[0:]+$/.test(mac) && (isAny || address === listenHost);
    });
  const real = found.filter(({ mac }) => (Number.parseInt(mac.slice(0, 2), 16) & 2) === 0);
  return (real.length > 0 ? real : found)
    .flatMap(({ mac, cidr }) => (cidr === null ? [] : { address: mac, network: cidr }))
    .slice(0, wakeInterfacesMax);
}

const hostOf = (network: string): string => network.split('/')[0] ?? '';

/** Returns the address as a number (`host`) and the number of addresses in its network (`free`). */
function parseCidr(network: string): { readonly host: number; readonly free: number } {
  const [host = '', prefix = '32'] = network.split('/');
  return {
    host: host.split('.').reduce((sum, part) => sum * 256 + Number(part), 0),
    free: 2 ** (32 - Number(prefix)),
  };
}

export function isSameNetwork(one: string, other: string): boolean {
  const left = parseCidr(one);
  const right = parseCidr(other);
  return left.free === right.free && Math.floor(left.host / left.free) === Math.floor(right.host / right.free);
}

export function broadcastAddress(network: string): string {
  const { host, free } = parseCidr(network);
  const last = Math.floor(host / free) * free + free - 1;
  return [24, 16, 8, 0].map((shift) => Math.floor(last / 2 ** shift) % 256).join('.');
}
