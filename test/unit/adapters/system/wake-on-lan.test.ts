import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { broadcastAddress, isSameNetwork, createWakeOnLan } from '../../../../src-main/adapters/system/wake-on-lan.ts';

/** A fake network card on the loopback network, so that no packet leaves this machine. */
const own = { address: '02:00:00:00:00:01', network: '127.0.0.1/8' };

it('sends six 0xff bytes and the MAC address sixteen times, and only on a network that this machine is on', async () => {
  const listener = createSocket('udp4').bind(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address();
  const signal = createWakeOnLan({ cards: () => [own], destination: () => ({ address: '127.0.0.1', port }) });
  const heard = once(listener, 'message');
  expect(await signal.call({ address: '3c:97:0e:11:22:33', network: '127.0.0.9/8' })).toBe(true);
  const [packet] = (await heard) as [Buffer];
  expect(packet.toString('hex')).toBe('ffffffffffff' + '3c970e112233'.repeat(16));
  expect(await signal.call({ address: '3c:97:0e:11:22:33', network: '192.0.2.9/24' })).toBe(false);
  listener.close();
});

it('computes broadcast addresses, and whether two machines are on the same network', () => {
  expect(['192.168.1.23/24', '10.1.2.3/8', '172.16.5.4/20', '192.0.2.1/32'].map(broadcastAddress)).toEqual([
    ...['192.168.1.255', '10.255.255.255', '172.16.15.255', '192.0.2.1'],
  ]);
  expect(isSameNetwork('192.168.1.23/24', '192.168.1.99/24')).toBe(true);
  expect(isSameNetwork('192.168.1.23/24', '192.168.2.23/24')).toBe(false);
  expect(isSameNetwork('192.168.1.23/24', '192.168.1.23/16')).toBe(false);
});

it('a machine that listens only on loopback is on no network and wakes no one', async () => {
  const signal = createWakeOnLan({ listenHost: '127.0.0.1' });
  expect(signal.cards()).toEqual([]);
  expect(await signal.call({ address: '3c:97:0e:11:22:33', network: '127.0.0.9/8' })).toBe(false);
});
