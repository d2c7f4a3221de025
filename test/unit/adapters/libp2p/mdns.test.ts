import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import type { MulticastDNS } from 'multicast-dns';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { MdnsDiscovery } from '../../../../src-main/adapters/libp2p/mdns.ts';

/** One network on which everybody hears every packet, its sender too. */
const lan = { sockets: new Set<EventEmitter>(), packets: 0 };

function openSocket(): MulticastDNS {
  const send = (kind: string, packet: object): void => {
    lan.packets += 1;
    for (const socket of lan.sockets) socket.emit(kind, packet);
  };
  const socket = Object.assign(new EventEmitter(), {
    query: (packet: object) => send('query', packet),
    respond: (answers: object) => send('response', { answers }),
    destroy: (done: () => void) => {
      lan.sockets.delete(socket);
      done();
    },
  });
  lan.sockets.add(socket);
  return socket as unknown as MulticastDNS;
}

const running: MdnsDiscovery[] = [];
beforeEach(() => {
  vi.useFakeTimers();
  const address = { family: 'IPv4', internal: false, address: '10.77.0.1' } as os.NetworkInterfaceInfo;
  vi.spyOn(os, 'networkInterfaces').mockReturnValue({ eth0: [address] });
  syncBuiltinESMExports();
});
afterEach(async () => {
  for (const discovery of running.splice(0)) await discovery.stop();
  vi.useRealTimers();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Starts a machine that knows so many others, and answers whom it hears. */
function start(name: string, known: number): string[] {
  const heard: string[] = [];
  const none = (): void => undefined;
  const discovery = new MdnsDiscovery(
    {
      ...{ service: 'test', texts: () => [name], known: () => known, onHeard: (texts) => heard.push(...texts) },
      logger: { debug: none, info: none, warn: none, error: none },
    },
    openSocket,
  );
  running.push(discovery);
  discovery.start();
  vi.advanceTimersByTime(37);
  return heard;
}

/** A machine repeats its first announcement during this time. */
const startUpMs = 4_000;

const swarmOf = (size: number) => Array.from({ length: size }, (_, index) => start(`machine-${index}`, size - 1));

it.each([3, 12, 50])('%i machines that know each other hear less than a packet in two seconds', (size) => {
  swarmOf(size);
  vi.advanceTimersByTime(startUpMs);
  lan.packets = 0;
  vi.advanceTimersByTime(600_000);
  expect(lan.packets).toBeGreaterThan(size);
  expect(lan.packets).toBeLessThan(300);
});

it('a machine that knows nobody hears all at once, and is heard every ten seconds', () => {
  const [first = []] = swarmOf(50);
  expect(new Set(start('new', 0)).size).toBe(51);
  vi.advanceTimersByTime(startUpMs);
  first.length = 0;
  vi.advanceTimersByTime(30_000);
  expect(first.filter((name) => name === 'new')).toHaveLength(3);
});
