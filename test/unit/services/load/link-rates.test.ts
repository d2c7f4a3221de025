import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { LinkRates } from '../../../../src-main/services/load/link-rates.ts';
import { ManualClock } from '../fakes.ts';

it('remembers rates across a restart, and tells a machine that connects later', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-links-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const ada = nodeId('ada');
  const ben = nodeId('ben');
  const clock = new ManualClock();
  const listeners: ((from: NodeId, bytes: Uint8Array) => void)[] = [];
  const open = async (self: NodeId): Promise<LinkRates> => {
    const rates = new LinkRates({
      self,
      clock,
      home: join(folder, self),
      broadcast: {
        publish: (_topic, bytes) => listeners.forEach((listener) => listener(self, bytes)),
        subscribe: (_topic, listener) => void listeners.push(listener),
      },
    });
    await rates.load();
    return rates;
  };
  const before = await open(ada);
  before.record(ben, 6_000);
  await before.stop();
  const other = await open(ben);
  expect(other.rateOf(ada, ben)).toBeNull();
  (await open(ada)).onPeerConnected();
  await clock.advance(5_000);
  expect(other.rateOf(ada, ben)?.bytesPerMs).toBe(6_000);
  for (const listener of listeners) listener(ada, Buffer.from('[["ben",0,0]]'));
  expect(other.rateOf(ada, ben)).toBeNull();
});
