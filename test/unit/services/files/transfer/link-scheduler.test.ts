import { setImmediate as settled } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { nodeId } from '../../../../../shared/domain/ids.ts';
import type { TransferPriority } from '../../../../../src-main/formats/transfer-priority.ts';
import { EventQueue } from '../../../../simulator/event-queue.ts';
import { SimLinks } from '../../../../simulator/jobs/sim-links.ts';
import { SimClock } from '../../../../simulator/sim-clock.ts';

const laptop = nodeId('laptop');

/** A laptop at 5 MB/s, an old machine at 1 MB/s, and others on cable, in simulated time. */
function network() {
  const queue = new EventQueue();
  const clock = new SimClock(queue, { drift: 0, stopsInSleep: true }).forProcess(() => true);
  const links = new SimLinks(clock, (node) => (node === laptop ? 5_000 : node === 'old' ? 1_000 : 100_000));
  const seconds: Record<string, number> = {};
  return {
    links,
    seconds,
    send(to: string, megabytes: number, priority: () => TransferPriority, from = laptop): void {
      void links
        .transfer({ from, to: nodeId(to), bytes: 1e6 * megabytes, priority })
        .then(() => (seconds[to] = queue.now / 1_000));
    },
    /** Returns the longest queue on the laptop's link. */
    async pass(ms: number): Promise<number> {
      let longestMs = 0;
      for (const until = queue.now + ms; queue.next(until); await settled())
        longestMs = Math.max(longestMs, links.queueMs(laptop));
      return longestMs;
    },
  };
}

it('serves transfers in the order of their priority, and keeps the link full', async () => {
  const { send, pass, seconds } = network();
  for (const priority of ['copy', 'prefetch', 'result', 'awaited', 'urgent'] as const)
    send(priority, 20, () => priority);
  await pass(30_000);
  expect(Object.keys(seconds)).toEqual(['urgent', 'awaited', 'result', 'prefetch', 'copy']);
  expect(seconds['urgent']).toBeLessThan(5.5);
  expect(seconds['copy']).toBeLessThan(20.5);
});

it('puts a copy first as soon as it becomes urgent', async () => {
  const { send, pass, seconds } = network();
  let priority: TransferPriority = 'copy';
  send('worker', 100, () => 'awaited');
  send('holder', 10, () => priority);
  await pass(8_000);
  expect(seconds).toEqual({});
  priority = 'urgent';
  await pass(3_500);
  expect(Object.keys(seconds)).toEqual(['holder']);
});

it('holds copies back while results arrive', async () => {
  const { send, pass, seconds } = network();
  send('laptop', 20, () => 'result', nodeId('worker'));
  send('holder', 5, () => 'copy');
  await pass(10_000);
  expect(Object.keys(seconds)).toEqual(['laptop', 'holder']);
});

it('gives the others what a slow receiver cannot take, and knows both rates within two seconds', async () => {
  const { send, pass, seconds, links } = network();
  send('old', 10, () => 'awaited');
  send('desk', 20, () => 'prefetch');
  await pass(2_000);
  const { rateOf } = links.measuredBy(laptop);
  expect(rateOf(laptop)!.bytesPerMs / 5_000).toBeCloseTo(1, 0.7);
  expect(rateOf(laptop, nodeId('old'))!.bytesPerMs / 1_000).toBeCloseTo(1, 0.7);
  await pass(10_000);
  expect(seconds['desk']).toBeLessThan(5.5);
  expect(seconds['old']).toBeLessThan(11);
});

it('keeps the queue of a full link short in both directions, and shorter while a terminal is in use', async () => {
  const { send, pass, links } = network();
  for (const other of ['a', 'b', 'c']) {
    send(other, 100, () => 'awaited');
    send('laptop', 100, () => 'result', nodeId(other));
  }
  expect(await pass(10_000)).toBeLessThan(350);
  links.endpoint(laptop).link.recordTerminalUse();
  await pass(1_000);
  expect(await pass(3_000)).toBeLessThan(90);
});
