import type { Queue, QueueMessage } from '../../../shared/contract/queues.ts';
import { nodes, type DemoVariant } from './demo-swarm.ts';

const queue = (name: string, change: Partial<Queue>): Queue => ({
  name,
  ready: 0,
  taken: 0,
  resting: 0,
  failed: 0,
  done: 0,
  waiting: 0,
  bytes: 4_096,
  ...change,
});

export const demoQueues = (variant: DemoVariant): { queues: Queue[] } => ({
  queues:
    variant === 'empty'
      ? []
      : [
          queue('subtitles', { ready: 38, taken: 2, resting: 1, failed: 1, done: 1_204 }),
          queue('uploads', { done: 86, waiting: 2 }),
        ],
});

export function demoMessages(now: number): { queue: Queue; messages: QueueMessage[] } {
  const message = (id: number, body: string, change: Partial<QueueMessage> = {}): QueueMessage => ({
    id,
    body,
    state: 'ready',
    taker: null,
    priority: 0,
    key: '',
    tries: 0,
    triesMax: 6,
    reason: '',
    by: nodes.desk,
    at: now - id * 60_000,
    ...change,
  });
  const [first = queue('subtitles', {})] = demoQueues('full').queues;
  return {
    queue: first,
    messages: [
      message(1_207, 'reel-07/interview.mov', { state: 'failed', tries: 6, reason: 'exit code 2' }),
      message(1_208, 'reel-08/harbour.mov', { state: 'taken', tries: 1, taker: nodes.studio }),
      message(1_209, 'reel-08/market.mov', { state: 'taken', tries: 2, taker: nodes.render }),
      message(1_210, 'title: Boats at low tide', { bytes: 48_318_382 }),
      message(1_211, 'reel-09/nets.mov'),
      message(1_212, 'reel-10/evening.mov', { state: 'resting', tries: 1, reason: 'exit code 1' }),
    ],
  };
}
