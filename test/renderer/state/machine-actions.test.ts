import { expect, it, vi } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Peer } from '../../../shared/contract/peers.ts';
import { machineRunners } from '../../../src-renderer/views/peers/machine-actions.ts';

it('says that a machine stays paused when the user stops waiting for its tasks', async () => {
  const peer = { id: 'a', name: 'ada', self: true } as Peer;
  const client = {
    policy: { drain: async () => ({ moving: 0 }) },
    peers: { list: async () => ({ view: { peers: [peer] } }) },
  } as unknown as SkeinClient;
  const report = vi.fn();
  await machineRunners(() => client, { drain: true, installed: false }).drain([peer], report, AbortSignal.abort());
  expect(report).toHaveBeenLastCalledWith(peer, {
    kind: 'skipped',
    text: 'Interrupted before the machine had finished its work. It stays paused until you resume it.',
  });
});
