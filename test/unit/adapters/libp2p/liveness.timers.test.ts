import type { Libp2p } from '@libp2p/interface';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { abortDeadConnections } from '../../../../src-main/adapters/libp2p/liveness.ts';
import { fakeInterfaces } from './fake-interfaces.ts';

class FakeConnection extends EventTarget {
  readonly remotePeer = 'peer';
  readonly maConn = Object.assign(new EventTarget(), { socket: { localAddress: '::ffff:10.0.0.2' } });
  readonly muxer = { ping: vi.fn(async () => this.answers && this.receive()) };
  status = 'open';
  answers = true;
  silenceMs = 2_900;

  receive(): void {
    this.maConn.dispatchEvent(new Event('message'));
  }

  abort(): void {
    this.status = 'aborted';
    this.dispatchEvent(new Event('close'));
  }
}

let connections: FakeConnection[];
let node: EventTarget;

beforeEach(() => {
  vi.useFakeTimers();
  fakeInterfaces({ eth0: ['10.0.0.2'], wg0: ['10.9.0.2'] });
  connections = [];
  node = Object.assign(new EventTarget(), { getConnections: () => connections });
  abortDeadConnections(node as unknown as Libp2p, {
    silenceMs: (connection) => (connection as unknown as FakeConnection).silenceMs,
    timeoutMs: () => 1_500,
  });
  node.dispatchEvent(new Event('start'));
});
afterEach(() => {
  node.dispatchEvent(new Event('stop'));
  vi.useRealTimers();
});

function connect(settings: Partial<FakeConnection> = {}): FakeConnection {
  const connection = Object.assign(new FakeConnection(), settings);
  connections.push(connection);
  node.dispatchEvent(new CustomEvent('connection:open', { detail: connection }));
  return connection;
}

const statusAfter = (ms: number): string[] => {
  vi.advanceTimersByTime(ms);
  return connections.map(({ status }) => status);
};

it('keeps a connection that answers, whatever happens to the wall clock', () => {
  const { muxer } = connect();
  for (const hours of [-1, 24, -24]) {
    vi.setSystemTime(Date.now() + hours * 3_600_000);
    expect(statusAfter(6_000)).toEqual(['open']);
  }
  expect(muxer.ping).toHaveBeenCalledTimes(6);
});

it('pings a silent connection once, then aborts it', () => {
  const { muxer } = connect({ answers: false });
  expect([statusAfter(4_400), statusAfter(200)]).toEqual([['open'], ['aborted']]);
  expect(muxer.ping).toHaveBeenCalledTimes(1);
});

it.each([
  { everyMs: 2_000, pings: 0 },
  { everyMs: 4_000, pings: 5 },
])('data every $everyMs ms keeps a connection whose pings get no reply', ({ everyMs, pings }) => {
  const connection = connect({ answers: false });
  for (let round = 0; round < 5; round++) {
    expect(statusAfter(everyMs)).toEqual(['open']);
    connection.receive();
  }
  expect(connection.muxer.ping).toHaveBeenCalledTimes(pings);
});

it('checks the old connection as soon as a peer connects again', () => {
  connect({ answers: false });
  connect();
  expect(statusAfter(1_600)).toEqual(['aborted', 'open']);
});

it('aborts a spare connection together with the main one', () => {
  const main = connect();
  connect({ answers: false, silenceMs: 30_000 });
  main.answers = false;
  expect(statusAfter(4_600)).toEqual(['aborted', 'aborted']);
});

it.each([
  ['its address is replaced', { eth0: ['10.0.0.3'], wg0: ['10.9.0.2'] }, ['aborted', 'aborted']],
  ['its address is gone', { wg0: ['10.9.0.2'] }, ['open', 'aborted']],
  ['another address is replaced', { eth0: ['10.0.0.2'], wg0: ['10.9.0.3'] }, ['open', 'open']],
])('checks a connection at the next poll when %s', (_what, interfaces, expected) => {
  connect({ answers: false, silenceMs: 90_000 });
  fakeInterfaces(interfaces);
  expect([...statusAfter(1_000), ...statusAfter(1_600)]).toEqual(expected);
});
