import { makeFailure } from '../../../shared/domain/failure.ts';
import type { QueueName } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { sessionNotAlive } from '../locks/sessions.ts';
import { queuesMax, reasonCharsMax, takersPerQueueMax } from '../machine/limits.ts';
import type { LogMoment } from '../machine/time.ts';
import type { Queue } from '../queues/queue.ts';
import { applied, doneWith, refused, type ApplyResult, type ApplyContext } from './apply-result.ts';
import type { CommandOf } from './command.ts';
import type { StateEvent } from './events.ts';
import { precomputeFilledBlocks } from './serialize-queues.ts';

export function putMessages(
  context: ApplyContext,
  { queue: name, by, messages }: CommandOf<'messages-put'>,
): ApplyResult {
  const { queues } = context.state;
  const problem = queues.checkPut(messages);
  if (problem !== null) return refused(problem);
  const queue = queues.open(name);
  if (queue === null) return refused(tooManyQueues);
  const { nextId } = queue;
  let count = 0;
  for (const message of messages) {
    if (message.key !== '' && queue.has(message.key)) continue;
    queue.put(message, by, context);
    count += 1;
  }
  precomputeFilledBlocks(queue, nextId);
  return applied({ type: 'messages-changed', count }, queueEvents(context, [queue]));
}

const tooManyQueues = makeFailure(
  'limit-reached',
  msgToStore('stored.tooManyQueues', { max: queuesMax }),
  msgToStore('stored.purgeQueue'),
);

export function wantMessage(
  context: ApplyContext,
  { queue: name, session, owner }: CommandOf<'message-wanted'>,
): ApplyResult {
  const consumer = { session, owner };
  const { sessions, queues } = context.state;
  if (sessions.get(session) === null) return refused(sessionNotAlive(session).failure);
  const queue = queues.open(name);
  if (queue === null) return refused(tooManyQueues);
  const held = queue.heldBy(consumer);
  if (held !== null) return doneWith([{ type: 'message-taken', ...held }]);
  if (queue.takers.length >= takersPerQueueMax && !queue.isAwaitedBy(consumer))
    return refused(
      makeFailure('limit-reached', msgToStore('stored.tooManyConsumers', { max: takersPerQueueMax, name })),
    );
  queue.addWaiter(consumer);
  return doneWith(queueEvents(context, [queue]));
}

export function claimMessages(context: ApplyContext, command: CommandOf<'messages-claimed'>): ApplyResult {
  const { sessions, queues } = context.state;
  if (sessions.get(command.session) === null) return refused(sessionNotAlive(command.session).failure);
  const queue = queues.get(command.queue);
  if (queue === null) return refused(noQueue(command.queue));
  const count = queue.claim(command, command.most, context);
  return applied({ type: 'messages-changed', count }, queueEvents(context, [queue]));
}

export function leaveQueue(
  context: ApplyContext,
  { queue: name, session, owner }: CommandOf<'message-unwanted'>,
): ApplyResult {
  const queue = context.state.queues.leave(name, { session, owner });
  return doneWith(queue === null ? [] : queueEvents(context, [queue]));
}

/** Accepts one outcome per delivery of a message. The token shows whether it is for the latest delivery. */
export function settleMessage(context: ApplyContext, command: CommandOf<'message-settled'>): ApplyResult {
  const { queue: name, session, message, token, outcome } = command;
  const queue = context.state.queues.get(name);
  const boundedOutcome =
    outcome.type === 'failed' ? { ...outcome, reason: outcome.reason.slice(0, reasonCharsMax) } : outcome;
  if (queue?.settle(message, session, token, boundedOutcome, context) === true)
    return doneWith(queueEvents(context, [queue]));
  return refused(
    makeFailure(
      'precondition-failed',
      msgToStore('stored.staleDelivery', { message, name }),
      msgToStore('stored.mayBeProcessedTwice'),
    ),
  );
}

export function purgeQueue(
  context: ApplyContext,
  { queue: name, failedOnly, message }: CommandOf<'queue-purged'>,
): ApplyResult {
  const { queues } = context.state;
  const queue = queues.get(name);
  if (queue === null) return refused(noQueue(name));
  const count = queue.purge(failedOnly, message);
  if (!failedOnly && message === undefined && queue.isIdle) queues.remove(name);
  return applied({ type: 'messages-changed', count }, queueEvents(context, [queue]));
}

export function retryMessages(
  context: ApplyContext,
  { queue: name, messages }: CommandOf<'messages-retried'>,
): ApplyResult {
  const queue = context.state.queues.get(name);
  if (queue === null) return refused(noQueue(name));
  const count = queue.retry(messages);
  return applied({ type: 'messages-changed', count }, queueEvents(context, [queue]));
}

const noQueue = (name: QueueName) =>
  makeFailure('not-found', msgToStore('stored.noSuchQueue', { name }), msgToStore('stored.listQueues'));

export function endMessageDelay(
  context: ApplyContext,
  { queue: name, since, delayMs }: CommandOf<'rest-ended'>,
): ApplyResult {
  const queue = context.state.queues.get(name);
  return doneWith(queue?.endDelay(since, delayMs) === true ? queueEvents(context, [queue]) : []);
}

/** Delivers ready messages of the changed queues to waiting consumers, and returns the resulting events. */
export const queueEvents = (moment: LogMoment, queues: readonly Queue[]): readonly StateEvent[] =>
  queues.flatMap((queue): StateEvent[] => [
    ...queue.deliver(moment).map((taken): StateEvent => ({ type: 'message-taken', ...taken })),
    { type: 'queue-changed', queue: queue.name },
  ]);
