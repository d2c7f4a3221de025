import { queueName, type SessionId } from '../../shared/domain/ids.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { NodeEvent } from '../../src-main/core/node/messages.ts';
import type { MessageOutcome } from '../../src-main/core/queues/commands.ts';
import type { QueueDelivery } from '../../src-main/core/queues/records.ts';
import type { Command } from '../../src-main/core/state-machine/command.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import { chance, exponential, pick } from './random-streams.ts';

export interface QueueClientOptions {
  readonly node: NodeId;
  readonly random: Random;
  readonly session: () => SessionId;
  readonly ask: (command: Command) => void;
  readonly later: (delayMs: number, act: () => void) => void;
}

const queues = [queueName('letters'), queueName('parcels')] as const;
const consumers = ['one', 'two'] as const;

/** Simulates one machine's queue producers and consumers, including late and duplicate acknowledgements. */
export class QueueClient {
  readonly #options: QueueClientOptions;
  #count = 0;

  constructor(options: QueueClientOptions) {
    this.#options = options;
  }

  act(): void {
    const { node, random, session, ask } = this.#options;
    const queue = pick(random, queues);
    if (chance(random, 0.03)) return ask({ type: 'messages-retried', queue, messages: null });
    if (chance(random, 0.02)) return ask({ type: 'queue-purged', queue, failedOnly: true, by: node });
    if (chance(random, 0.5)) {
      const messages = Array.from({ length: 1 + random.below(3) }, () => ({
        body: `${session()} ${++this.#count}`,
        priority: random.below(3),
        key: '',
        retries: random.below(4),
        delayMs: chance(random, 0.2) ? random.below(5_000) : 0,
      }));
      return ask({ type: 'messages-put', queue, by: node, messages });
    }
    ask({ type: 'message-wanted', queue, session: session(), owner: pick(random, consumers) });
  }

  onEvent(event: NodeEvent): void {
    if (event.type !== 'applied') return;
    for (const change of event.events)
      if (change.type === 'message-taken' && change.session === this.#options.session()) this.#work(change);
  }

  #work({ queue, session, message, token }: QueueDelivery): void {
    const { random, later, ask } = this.#options;
    const outcomes: readonly MessageOutcome[] = [
      { type: 'done' },
      { type: 'done' },
      { type: 'back' },
      { type: 'failed', reason: 'no stamp' },
    ];
    const settle = (): void => {
      ask({ type: 'message-settled', queue, session, message, token, outcome: pick(random, outcomes) });
    };
    later(exponential(random, 2_000), settle);
    // A delayed duplicate report arrives when another consumer may hold the message.
    if (chance(random, 0.2)) later(exponential(random, 10_000), settle);
  }
}
