import type { NodeProcess } from '../../swarm/node-process.ts';
import { canSync } from '../rivals/nats.ts';
import type { MessagingClient } from './messaging-client.ts';
import { startHttpCalls } from './http-calls.ts';
import { startNatsCalls } from './nats-calls.ts';
import type { TalkRow } from './options.ts';
import { startNatsQueue, startSkeinQueue } from './queues.ts';
import { startSkeinCalls } from './skein-calls.ts';
import { startNatsTopic, startSkeinTopic } from './topics.ts';

/** A row's target, in terms of either latency or throughput. */
export type MessagingTarget =
  | { readonly by: 'time'; readonly most: number; readonly of: 'rival' | 'ms' }
  | { readonly by: 'rate'; readonly least: number | null };

export interface MessagingRow {
  readonly row: TalkRow;
  readonly work: string;
  readonly atOnce: number;
  readonly aim: MessagingTarget;
}

/** A messaging pattern, implemented with both Skein and NATS, and the rows measured for it. */
export interface MessagingPattern {
  readonly rows: readonly MessagingRow[];
  start(nodes: readonly NodeProcess[]): Promise<MessagingClient>;
  startNats(folder: string, version: string): Promise<MessagingClient>;
  /** Whether this version of NATS gives the same guarantees as Skein. */
  isFair(version: string): boolean;
}

function firstTwo([asking, answering]: readonly NodeProcess[]): [NodeProcess, NodeProcess] {
  if (asking === undefined || answering === undefined) throw new Error('two machines were asked for');
  return [asking, answering];
}

export const messagingPatterns: readonly MessagingPattern[] = [
  {
    rows: [
      { row: 'call', work: 'a call to another machine, p50', atOnce: 1, aim: { by: 'time', most: 2, of: 'rival' } },
      { row: 'calls', work: 'calls, 64 at once', atOnce: 64, aim: { by: 'rate', least: 0.5 } },
    ],
    start: (nodes) => startSkeinCalls(...firstTwo(nodes)),
    startNats: startNatsCalls,
    isFair: () => true,
  },
  {
    rows: [{ row: 'http', work: 'calls by plain HTTP, 64 at once', atOnce: 64, aim: { by: 'rate', least: null } }],
    start: (nodes) => startHttpCalls(...firstTwo(nodes)),
    startNats: startNatsCalls,
    isFair: () => true,
  },
  {
    rows: [
      {
        row: 'post',
        work: 'a post delivered to three machines, p50',
        atOnce: 1,
        aim: { by: 'time', most: 2, of: 'ms' },
      },
      { row: 'posts', work: 'the same, 64 at once', atOnce: 64, aim: { by: 'rate', least: null } },
    ],
    start: startSkeinTopic,
    startNats: startNatsTopic,
    isFair: () => true,
  },
  {
    rows: [
      {
        row: 'queue',
        work: 'messages put, taken and confirmed, 16 programs',
        atOnce: 64,
        aim: { by: 'rate', least: 1 },
      },
    ],
    start: startSkeinQueue,
    startNats: startNatsQueue,
    isFair: canSync,
  },
];
