import { expect, it } from 'vitest';
import type { ChaosMachine } from '../../../../scripts/chaos/machines.ts';
import { QueueWorkload } from '../../../../scripts/chaos/queue-workload.ts';
import { ChaosRecorder } from '../../../../scripts/chaos/chaos-recorder.ts';

it('chaos notices the loss of a message whose acknowledgement was never answered', async () => {
  const load = new QueueWorkload(new ChaosRecorder(() => undefined));
  let shown = { queue: { done: 0 }, messages: [{ body: 'ada 1', state: 'ready' }] };
  const queues = {
    take: () => [{ id: 1, token: 1, body: 'ada 1' }],
    settle: () => {
      load.stop();
      throw new Error('timed out');
    },
    show: () => shown,
  };
  const machine = { name: 'ada', node: { api: { queues } } } as unknown as ChaosMachine;
  await load.take(machine, { next: () => 0.5, below: () => 10 });

  await expect(load.audit(machine)).rejects.toThrow('ada 1 is ready');
  shown = { queue: { done: 0 }, messages: [] };
  await expect(load.audit(machine)).rejects.toThrow('the queue counts 0 done, its consumers 1');
  shown = { queue: { done: 1 }, messages: [] };
  expect(await load.audit(machine)).toBe(true);
});
