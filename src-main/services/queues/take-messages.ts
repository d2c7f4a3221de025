import { unwrapResult } from '../../../shared/domain/failure.ts';
import type { QueueName } from '../../../shared/domain/ids.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { QueueMessage, QueueDelivery } from '../../core/queues/records.ts';
import { noTimeoutMs, type Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';

export interface TakeMessagesOptions {
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held' | 'onState'>;
  readonly queue: QueueName;
  /** Identifies one client on this machine. */
  readonly owner: string;
  /** By owner, a function that prefetches the next message before the previous one is known to be settled. */
  readonly askers: Map<string, () => void>;
}

/**
 * Yields messages for one client, each after the previous one is settled. The log assigns them; a machine that has lost
 * its session asks again under the next one.
 */
export async function* takeMessages(
  { replica, sessionManager, queue, owner, askers }: TakeMessagesOptions,
  signal: AbortSignal,
): AsyncGenerator<QueueDelivery & { readonly content: QueueMessage }> {
  let wake = (): void => undefined;
  const asked: { answer: ReturnType<Replica['propose']> | null } = { answer: null };
  const ask = (): void => {
    const session = sessionManager.held;
    if (session === null || asked.answer !== null) return;
    const wanted = { type: 'message-wanted', queue, session, owner } as const;
    asked.answer = replica.propose(wanted, { signal, timeoutMs: noTimeoutMs });
    void asked.answer.finally(() => wake());
  };
  askers.set(owner, ask);
  const stops = [
    replica.onEvent((event) => {
      if (affectsQueue(event, queue)) wake();
    }),
    sessionManager.onState(() => wake()),
  ];
  const leave = (): void => wake();
  signal.addEventListener('abort', leave, { once: true });
  let last: QueueDelivery | null = null;
  try {
    while (!signal.aborted) {
      const changed = new Promise<void>((resolve) => (wake = resolve));
      const session = sessionManager.held;
      const known = replica.state().queues.get(queue);
      const held: QueueDelivery | null = session === null ? null : (known?.heldBy({ session, owner }) ?? null);
      const content = held === null ? null : (known?.get(held.message) ?? null);
      if (held !== null && content !== null && (held.message !== last?.message || held.token !== last.token)) {
        last = held;
        yield { ...held, content };
        continue;
      }
      if (asked.answer !== null) {
        const answer = await asked.answer;
        // `not-found` means that the session has ended meanwhile, for example after a sleep. The next session asks
        // again.
        if (!answer.ok && answer.failure.code !== 'not-found' && !signal.aborted) unwrapResult(answer);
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

const affectsQueue = (event: NodeEvent, queue: QueueName): boolean =>
  event.type === 'state-replaced' ||
  (event.type === 'applied' && event.events.some((change) => 'queue' in change && change.queue === queue));
