import type { Queue as QueueView, QueueMessage as MessageView } from '../../../shared/contract/queues.ts';
import { toFailure, unwrapResult, failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { fencingToken, ownerOf, queueName, type QueueName, type NodeId } from '../../../shared/domain/ids.ts';
import { codeOf } from '../../../shared/language/message-codes.ts';
import { english, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Call, SkeinServices } from '../../api/service-interfaces.ts';
import type { MessageOutcome, NewMessage } from '../../core/queues/commands.ts';
import type { Queue } from '../../core/queues/queue.ts';
import { missingProgramLevel } from '../../core/levels/feature-levels.ts';
import { missingProgramReason, type QueueMessage, type QueueDelivery } from '../../core/queues/records.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { expireSoon } from '../common/retention-periods.ts';
import { listAndWatch, watchIfChanged, type ChangeNotifier } from '../common/live-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { provenanceOf } from '../common/provenance.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { ExclusiveLocks } from '../locks/exclusive-locks.ts';
import { readBarrier } from '../replica/read-barrier.ts';
import type { Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import type { MessageDeliveries } from './message-deliveries.ts';
import type { FullMessageBody, LargeMessageBodies } from './large-bodies.ts';
import { takeMessages } from './take-messages.ts';
import { currentWording } from '../../../shared/language/stored-text.ts';
import { proposeFenced, type FencedCommand } from '../replica/propose-fenced.ts';
import { lineMark } from '../../core/state-machine/queue-schema.ts';
import { requireAbsolute } from '../common/require-absolute.ts';

export interface QueuesDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly sessionManager: SessionManager;
  readonly exclusiveLocks: ExclusiveLocks;
  readonly store: ContentStore;
  readonly hints: Pick<PeerHints, 'dataAgeMs'>;
  readonly largeBodies: LargeMessageBodies;
}

/** The `queues` API, for users and scripts. */
export function createQueuesService(
  holder: PeerHolder<QueuesDependencies>,
  changes: ChangeNotifier,
  deliveries: MessageDeliveries,
): SkeinServices['queues'] {
  let clientCount = 0;
  const askers = new Map<string, () => void>();
  const view = () => {
    const peer = holder.current;
    const queues = peer?.replica.state().queues.list().map(queueView) ?? [];
    return changes.frame(provenanceOf(peer), { queues });
  };
  return {
    ...listAndWatch(holder, changes, view),
    show: async ({ queue: name, limit }, { signal }) => {
      const peer = requirePeer(holder);
      await readBarrier(peer, signal);
      const queue = peer.replica.state().queues.get(queueName(name));
      if (queue === null) throw noSuchQueueError(name);
      return messagesOf(peer, queue, limit, signal);
    },
    watchOne: ({ queue: name, limit }, { signal }) => {
      const build = async () => {
        const peer = holder.current;
        const queue = peer?.replica.state().queues.get(queueName(name));
        // The frame is numbered before the wait, so that a change during it gets a higher number.
        const frame = changes.frame(provenanceOf(peer), null);
        const view = peer && queue ? await messagesOf(peer, queue, limit, signal) : { queue: null, messages: [] };
        return { ...frame, view };
      };
      return watchIfChanged(changes, build, signal);
    },
    put: async ({ queue, messages: inputs }, call) => {
      for (const { file } of inputs) requireAbsolute(file);
      const peer = requirePeer(holder);
      using hold = peer.store.hold();
      const bodies = await peer.largeBodies.store(inputs, hold, call.signal);
      const line = lineMark(peer.replica.state().levels.level);
      const messages = inputs.map(({ file, isLine, ...message }, at): NewMessage => ({
        ...message,
        ...bodies[at],
        ...(isLine === true && file === undefined && line),
      }));
      return await proposeAndCount(
        peer,
        { type: 'messages-put', queue: queueName(queue), by: peer.self, messages },
        call,
      );
    },
    take: ({ queue: name, callsBegin }, { signal }) => {
      const queue = queueName(name);
      const owner = `program:${++clientCount}`;
      return fromEachPeer(holder, signal, async function* (peer, until) {
        const { replica, sessionManager, membership, store } = peer;
        const subscription = deliveries.subscribe(peer, queue, owner, callsBegin);
        try {
          for await (const taken of takeMessages({ replica, sessionManager, queue, owner, askers }, until)) {
            const { message: id, token, content } = taken;
            const { tries, by, at, large, isLine } = content;
            const hold = store.hold();
            try {
              const whole = await fetchFullBody(peer, taken, hold, until);
              if (whole === null) continue;
              const mark = subscription.deliver(taken);
              yield {
                id,
                token,
                ...whole,
                isLine,
                tries,
                by: nodeRef(membership, by),
                at,
                mark,
                alone: isSuspect(content),
              };
            } finally {
              hold.release();
              if (large !== undefined) await expireSoon(store, [large.hash]);
            }
          }
        } finally {
          await subscription.close();
        }
      });
    },
    begin: async ({ guard, pid, ...delivery }) => {
      if (!deliveries.begin(delivery, pid ?? (guard ? 0 : null))) throw requeuedError(delivery.queue, delivery.id);
      return {};
    },
    settle: async ({ queue, id, token, outcome }) => {
      const peer = requirePeer(holder);
      if (!(await deliveries.finish({ queue, id, token }, outcome))) throw requeuedError(queue, id);
      // Use whichever session of this machine took the message; the token decides whether it still holds it.
      const place = peer.replica.state().queues.get(queueName(queue))?.get(id)?.place;
      const session = place?.type === 'taken' ? place.session : peer.sessionManager.session;
      if (session === null || ownerOf(session) !== peer.self) throw takenElsewhereError(queue, id);
      const settled = settle(
        peer,
        { queue: queueName(queue), session, message: id, token: fencingToken(token) },
        outcomeAtLevel(outcome, peer.replica.state().levels.level),
        // Not the caller's signal: the outcome counts even if the client exits without waiting for the answer.
        new AbortController().signal,
      );
      if (place?.type === 'taken') askers.get(place.owner)?.();
      await settled;
      return {};
    },
    purge: ({ queue, failedOnly }, call) => {
      const peer = requirePeer(holder);
      const by = nodeRef(peer.membership, peer.self).name;
      return proposeAndCount(peer, { type: 'queue-purged', queue: queueName(queue), failedOnly, by }, call);
    },
    remove: ({ queue, id }, call) => {
      const peer = requirePeer(holder);
      const by = nodeRef(peer.membership, peer.self).name;
      return proposeAndCount(
        peer,
        { type: 'queue-purged', queue: queueName(queue), failedOnly: false, message: id, by },
        call,
      );
    },
    retry: ({ queue, ids }, call) =>
      proposeAndCount(
        requirePeer(holder),
        { type: 'messages-retried', queue: queueName(queue), messages: ids ?? null },
        call,
      ),
  };
}

/**
 * Whether this is the message's last try, after one that died with its taker or machine, through its own fault or that
 * of a message processed alongside it.
 */
const isSuspect = ({ tries, retries, reason }: QueueMessage): boolean => tries > retries && isConsumerLoss(reason);

const isConsumerLoss = (reason: string): boolean =>
  codeOf(reason) === 'stored.consumerExited' || codeOf(reason) === 'stored.consumerMachineLost';

/** Where the log cannot postpone a message, a failed try is the only way to keep it from blocking its queue. */
function outcomeAtLevel(outcome: MessageOutcome, level: number): MessageOutcome {
  if (outcome.type !== 'back' || level >= missingProgramLevel) return outcome;
  return outcome.lacksProgram === true ? { type: 'failed', reason: missingProgramReason } : { type: 'back' };
}

const settle = async (
  peer: QueuesDependencies,
  { queue, session, message, token }: Omit<QueueDelivery, 'owner'>,
  outcome: MessageOutcome,
  signal: AbortSignal,
) =>
  unwrapResult(
    await peer.replica.propose({ type: 'message-settled', queue, session, message, token, outcome }, { signal }),
  );

/**
 * Returns null if the body cannot be fetched now. The try is then settled as failed, and the message is delayed before
 * the next taker gets it.
 */
async function fetchFullBody(
  peer: QueuesDependencies,
  { content: { body, large }, ...taken }: QueueDelivery & { readonly content: QueueMessage },
  hold: BlobPin,
  signal: AbortSignal,
): Promise<FullMessageBody | null> {
  if (large === undefined) return { body };
  try {
    return await peer.largeBodies.fetch(large, body, hold, signal);
  } catch (error) {
    if (!signal.aborted)
      await settle(peer, taken, { type: 'failed', reason: english(toFailure(error).message) }, signal);
    return null;
  }
}

async function proposeAndCount(
  peer: QueuesDependencies,
  command: FencedCommand,
  call: Call,
): Promise<{ count: number }> {
  const result = await proposeFenced(peer.replica, command, call);
  return { count: result.type === 'messages-changed' ? result.count : 0 };
}

const queueView = ({ name, counts, done, takers, bytes, largeBytes }: Queue): QueueView => ({
  name,
  ...counts,
  done,
  bytes: bytes + largeBytes,
  waiting: takers.length,
});

async function messagesOf(peer: QueuesDependencies, queue: Queue, limit: number, signal: AbortSignal) {
  const messages = firstInEachState(queue, limit);
  const texts = await peer.largeBodies.texts(messages, signal);
  return {
    queue: queueView(queue),
    messages: messages.map((message) => messageView(peer, message, texts.get(message))),
  };
}

/** Applies `limit` per state, because users look for failed messages, which may be behind a thousand waiting ones. */
function firstInEachState(queue: Queue, limit: number): readonly QueueMessage[] {
  const shown = { ready: 0, taken: 0, resting: 0, failed: 0 };
  const found: QueueMessage[] = [];
  for (const message of queue.messages) if (shown[message.place.type]++ < limit) found.push(message);
  return found;
}

/** `text` is the body of a small message that is stored outside the log. */
function messageView(
  { membership }: QueuesDependencies,
  message: QueueMessage,
  text?: string,
): Unrendered<MessageView> {
  const { id, body, large, place, priority, key, tries, retries, reason, by, at } = message;
  return {
    id,
    body: text ?? body,
    priority,
    key,
    tries,
    reason: isConsumerLoss(reason) ? currentWording(reason) : reason,
    at,
    ...(large === undefined || text !== undefined ? {} : { bytes: large.bytes }),
    state: place.type,
    taker: place.type === 'taken' ? nodeRef(membership, ownerOf(place.session)) : null,
    triesMax: retries + 1,
    by: nodeRef(membership, by),
  };
}

const noSuchQueueError = (name: QueueName | string): FailureError =>
  failureError('not-found', msg('messaging.noSuchQueue', { name }), msg('messaging.listQueues'));

const requeuedError = (name: string, id: number): FailureError =>
  failureError(
    'precondition-failed',
    msg('messaging.messageRequeued', { id, name }),
    msg('messaging.mayBeProcessedTwice'),
  );

const takenElsewhereError = (name: string, id: number): FailureError =>
  failureError(
    'precondition-failed',
    msg('messaging.messageRedelivered', { id, name }),
    msg('messaging.mayBeProcessedTwice'),
  );
