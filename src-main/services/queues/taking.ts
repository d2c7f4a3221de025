import { valueOf } from '../../../shared/domain/failure.ts';
import type { QueueName } from '../../../shared/domain/ids.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { QueueMessage, Taken } from '../../core/queues/records.ts';
import { untilAnsweredMs, type Replica } from '../log/replica.ts';
import type { SessionKeeper } from '../log/session-keeper.ts';

export interface TakingOptions {
  readonly replica: Replica;
  readonly keeper: Pick<SessionKeeper, 'held' | 'onState'>;
  readonly queue: QueueName;
  /** One program of this machine. */
  readonly owner: string;
  /** By owner: asks for the next message now, before it is known that the last one is settled. */
  readonly askers: Map<string, () => void>;
}

/**
 * Messages for one program, each when the one before is settled. The log gives them out; a machine that has lost its session
 * asks again under the next one.
 */
export async function* takeMessages(
  { replica, keeper, queue, owner, askers }: TakingOptions,
  signal: AbortSignal,
): AsyncGenerator<Taken & { readonly content: QueueMessage }> {
  let wake = (): void => undefined;
  const asked: { answer: ReturnType<Replica['propose']> | null } = { answer: null };
  const ask = (): void => {
    const session = keeper.held;
    if (session === null || asked.answer !== null) return;
    const wanted = { type: 'message-wanted', queue, session, owner } as const;
    asked.answer = replica.propose(wanted, { signal, timeoutMs: untilAnsweredMs });
    void asked.answer.finally(() => wake());
  };
  askers.set(owner, ask);
  const stops = [
    replica.onEvent((event) => {
      if (concerns(event, queue)) wake();
    }),
    keeper.onState(() => wake()),
  ];
  const leave = (): void => wake();
  signal.addEventListener('abort', leave, { once: true });
  let last: Taken | null = null;
  try {
    while (!signal.aborted) {
      const changed = new Promise<void>((resolve) => (wake = resolve));
      const session = keeper.held;
      const known = replica.state().queues.get(queue);
      const held: Taken | null = session === null ? null : (known?.heldBy({ session, owner }) ?? null);
      const content = held === null ? null : (known?.get(held.message) ?? null);
      if (held !== null && content !== null && (held.message !== last?.message || held.token !== last.token)) {
        last = held;
        yield { ...held, content };
        continue;
      }
      if (asked.answer !== null) {
        const answer = await asked.answer;
        // `not-found`: the session ended meanwhile, as after a sleep. The next one asks again.
        if (!answer.ok && answer.failure.code !== 'not-found' && !signal.aborted) valueOf(answer);
        asked.answer = null;
        continue;
      }
      const isWaiting = known?.takers.some((taker) => taker.session === session && taker.owner === owner) ?? false;
      if (session !== null && held === null && !isWaiting) ask();
      else await changed;
    }
  } finally {
    askers.delete(owner);
    signal.removeEventListener('abort', leave);
    for (const stop of stops) stop();
  }
}

const concerns = (event: NodeEvent, queue: QueueName): boolean =>
  event.type === 'state-replaced' ||
  (event.type === 'applied' && event.events.some((change) => 'queue' in change && change.queue === queue));
