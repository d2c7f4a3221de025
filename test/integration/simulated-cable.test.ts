import { afterEach, expect, it, vi } from 'vitest';
import { connectedPair, TestSwarm, until } from './libp2p-swarm.ts';

let swarm = new TestSwarm();
afterEach(async () => {
  await swarm.stop();
  swarm = new TestSwarm();
});

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

it('an unplugged machine loses its peers immediately, and they detect it only by timeout, whichever side opened the connection', async () => {
  const [first, second] = await connectedPair(swarm);
  for (const [cut, other] of [
    [first, second],
    [second, first],
  ] as const) {
    let heard = 0;
    other.network.transport.onFrame(() => (heard += 1));
    cut.cable.pull(60_000);
    await until(() => cut.network.transport.connected().length === 0, 'it hears nobody');
    cut.network.transport.send(other.identity.id, Uint8Array.of(1));
    // Timers fire in order, so on a busy machine too this ends before the other side's timeout.
    await pause(2_000);
    expect(other.network.transport.connected()).toEqual([cut.identity.id]);
    await until(() => other.network.transport.connected().length === 0, 'its silence is noticed', 12_000);
    // Neither incoming nor outgoing connections succeed while the cable is unplugged.
    await pause(2_000);
    expect([cut, other].flatMap(({ network }) => network.transport.connected())).toEqual([]);
    expect(heard).toBe(0);
    cut.cable.plugIn();
    await until(() => other.network.transport.connected().length === 1, 'it is back', 12_000);
    await until(() => cut.network.transport.connected().length === 1, 'it hears the other', 12_000);
  }
}, 60_000);

it('the cable reconnects automatically when the duration has passed', async () => {
  const [first, second] = await connectedPair(swarm);
  const changes: (number | null)[] = [];
  first.cable.onChange(() => changes.push(first.cable.leftMs));
  first.cable.pull(1_500);
  expect(first.cable.leftMs).toBeGreaterThan(1_000);
  await until(() => first.cable.leftMs === null, 'it is in');
  expect(changes).toEqual([expect.any(Number), null]);
  await until(() => first.network.transport.connected().length === 1, 'it is back', 12_000);
  // Retry, because the other machine may only now be detecting that the old connection is dead.
  await vi.waitFor(
    async () => expect(await second.network.ping(first.identity.id)).toMatchObject({ ok: true }),
    15_000,
  );
  expect(() => first.cable.pull(3_600_000)).toThrow();
}, 30_000);
