import { expect, it } from 'vitest';
import { nodeId } from '../../../../../shared/domain/ids.ts';
import type { BulkConnection } from '../../../../../src-main/ports/bulk-connections.ts';
import { RateLimit, rateLimitedConnections } from '../../../../../src-main/services/files/transfer/rate-limit.ts';
import { ManualClock } from '../../fakes.ts';

const mebibyte = 1_024 ** 2;
const never = new AbortController().signal;

/** Opens two connections that share one limit, and counts the bytes sent on each. */
async function limitedConnections(perSecond: number | null) {
  const clock = new ManualClock();
  const limit = (): RateLimit => new RateLimit(clock, () => perSecond);
  const sent = [0, 0];
  let opened = 0;
  const open = async (): Promise<BulkConnection> => {
    const at = opened++;
    const write = async (bytes: Uint8Array): Promise<void> => void (sent[at] = (sent[at] ?? 0) + bytes.length);
    return { peer: nodeId('ben'), write, read: async () => undefined, close: () => undefined };
  };
  const limited = rateLimitedConnections({ open, handle: () => undefined }, { out: limit(), in: limit() });
  return {
    clock,
    sent,
    limited,
    all: [await limited.open(nodeId('ben'), 'x', never), await limited.open(nodeId('ben'), 'x', never)],
  };
}

it('limits the total rate of all connections and shares it fairly', async () => {
  const { clock, sent, all } = await limitedConnections(mebibyte);
  const writing = all.map((line) => line.write(new Uint8Array(4 * mebibyte)));
  await clock.advance(0);
  await clock.advance(2_000);
  const [one = 0, other = 0] = sent;
  expect(one + other).toBeGreaterThan(1.8 * mebibyte);
  expect(one + other).toBeLessThan(2.2 * mebibyte);
  expect(Math.abs(one - other)).toBeLessThan(mebibyte / 4);
  await clock.advance(7_000);
  await Promise.all(writing);
});

it('also limits incoming bytes, and does not throttle small transfers or unlimited connections', async () => {
  const { clock, all, limited } = await limitedConnections(mebibyte);
  const [line] = all;
  let hasCome = false;
  const reading = line?.read(new Uint8Array(2 * mebibyte)).then(() => (hasCome = true));
  await clock.advance(0);
  await clock.advance(1_900);
  expect(hasCome).toBe(false);
  await clock.advance(200);
  await reading;
  const little = await limited.open(nodeId('ben'), 'x', never, true);
  await little.write(new Uint8Array(2 * mebibyte));
  const free = await limitedConnections(null);
  await free.all[0]?.write(new Uint8Array(8 * mebibyte));
  expect(free.sent[0]).toBe(8 * mebibyte);
});
