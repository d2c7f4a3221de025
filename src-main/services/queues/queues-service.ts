import type { Queue as QueueView, QueueMessage as MessageView } from '../../../shared/contract/queues.ts';
import { FailureError, fail, failureIn, valueOf } from '../../../shared/domain/failure.ts';
import { fencingToken, ownerOf, queueName, type QueueName, type NodeId } from '../../../shared/domain/ids.ts';
import type { SkeinServices } from '../../api/services.ts';
import type { MessageOutcome, NewMessage, QueueCommand } from '../../core/queues/commands.ts';
import type { Queue } from '../../core/queues/queue.ts';
import { machineLostReason, takerDiedReason, type QueueMessage, type Taken } from '../../core/queues/records.ts';
import type { ContentHold, ContentStore } from '../../ports/content-store.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { letGoSoon } from '../common/keeping-times.ts';
import type { Changes } from '../common/live-view.ts';
import { nodeRef } from '../common/names.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { provenanceOf } from '../common/provenance.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { OwnLocks } from '../locks/own-locks.ts';
import { readBarrier } from '../log/read-barrier.ts';
import type { Replica } from '../log/replica.ts';
import type { SessionKeeper } from '../log/session-keeper.ts';
import type { Deliveries } from './deliveries.ts';
import type { WholeBody, LargeBodies } from './large-bodies.ts';
import { takeMessages } from './taking.ts';

const answerWithinMs = 30_000;

export interface QueuesDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly keeper: SessionKeeper;
  readonly ownLocks: OwnLocks;
  readonly store: ContentStore;
  readonly hints: Pick<PeerHints, 'coordinatorSilentMs'>;
  readonly largeBodies: LargeBodies;
}

/** Queues for people and scripts. */
export function createQueuesService(
  holder: PeerHolder<QueuesDependencies>,
  changes: Changes,
  deliveries: Deliveries,
): SkeinServices['queues'] {
  let programs = 0;
  const askers = new Map<string, () => void>();
  const view = () => {
    const peer = holder.current;
    const queues = peer?.replica.state().queues.list().map(queueView) ?? [];
    return { sequence: changes.sequence, provenance: provenanceOf(peer), view: { queues } };
  };
  return {
    list: async () => {
      requirePeer(holder);
      return view();
    },
    watch: ({ signal }) => changes.watch(view, signal),
    show: async ({ queue: name, limit }, { signal }) => {
      const peer = requirePeer(holder);
      await readBarrier(peer, signal);
      const queue = peer.replica.state().queues.get(queueName(name));
      if (queue === null) throw noQueue(name);
      const messages = firstOfEach(queue, limit);
      const texts = await peer.largeBodies.texts(messages, signal);
      return {
        queue: queueView(queue),
        messages: messages.map((message) => messageView(peer, message, texts.get(message))),
      };
    },
    put: async ({ queue, messages: given }, { signal }) => {
      const peer = requirePeer(holder);
      const hold = peer.store.hold();
      try {
        const bodies = await peer.largeBodies.store(given, hold, signal);
        const messages = given.map(({ file: _file, ...message }, at): NewMessage => ({ ...message, ...bodies[at] }));
        return await counted(peer, { type: 'messages-put', queue: queueName(queue), by: peer.self, messages }, signal);
      } finally {
        hold.release();
      }
    },
    take: ({ queue: name, callsBegin }, { signal }) => {
      const [queue, owner] = [queueName(name), `program:${++programs}`];
      return fromEachPeer(holder, signal, async function* (peer, until) {
        const { replica, keeper, membership, store } = peer;
        const subscription = deliveries.subscribe(peer, queue, owner, callsBegin);
        try {
          for await (const taken of takeMessages({ replica, keeper, queue, owner, askers }, until)) {
            const { message: id, token, content } = taken;
            const { tries, by, at, large } = content;
            const hold = store.hold();
            try {
              const whole = await wholeOf(peer, taken, hold, until);
              if (whole === null) continue;
              const mark = subscription.deliver(taken);
              yield { id, token, ...whole, tries, by: nodeRef(membership, by), at, mark, alone: isSuspect(content) };
            } finally {
              hold.release();
              if (large !== undefined) await letGoSoon(store, [large.hash]);
            }
          }
        } finally {
          await subscription.close();
        }
      });
    },
    begin: async ({ guard, pid, ...delivery }) => {
      if (!deliveries.begin(delivery, pid ?? (guard ? 0 : null))) throw wentBack(delivery.queue, delivery.id);
      return {};
    },
    settle: async ({ queue, id, token, outcome }) => {
      const peer = requirePeer(holder);
      if (!(await deliveries.finish({ queue, id, token }, outcome))) throw wentBack(queue, id);
      // Of whichever run of this machine has it: the token says whether that is still so.
      const place = peer.replica.state().queues.get(queueName(queue))?.get(id)?.place;
      const session = place?.type === 'taken' ? place.session : peer.keeper.session;
      if (session === null || ownerOf(session) !== peer.self) throw isElsewhere(queue, id);
      const settled = settle(
        peer,
        { queue: queueName(queue), session, message: id, token: fencingToken(token) },
        outcome,
        // Not the caller's signal: the outcome counts even if the client exits without waiting for the answer.
        new AbortController().signal,
      );
      if (place?.type === 'taken') askers.get(place.owner)?.();
      await settled;
      return {};
    },
    purge: ({ queue, failedOnly }, { signal }) => {
      const peer = requirePeer(holder);
      const by = nodeRef(peer.membership, peer.self).name;
      return counted(peer, { type: 'queue-purged', queue: queueName(queue), failedOnly, by }, signal);
    },
    retry: ({ queue, ids }, { signal }) =>
      counted(
        requirePeer(holder),
        { type: 'messages-retried', queue: queueName(queue), messages: ids ?? null },
        signal,
      ),
  };
}

/** Its last try, after one that died with its taker or machine: by its own fault, or by that of a message next to it. */
const isSuspect = ({ tries, retries, reason }: QueueMessage): boolean =>
  tries > retries && (reason === takerDiedReason || reason === machineLostReason);

async function ask(peer: QueuesDependencies, command: QueueCommand, signal: AbortSignal) {
  return valueOf(await peer.replica.propose(command, { signal, timeoutMs: answerWithinMs }));
}

const settle = (
  peer: QueuesDependencies,
  { queue, session, message, token }: Omit<Taken, 'owner'>,
  outcome: MessageOutcome,
  signal: AbortSignal,
) => ask(peer, { type: 'message-settled', queue, session, message, token, outcome }, signal);

/** Null where its bytes cannot be had now: then it has failed here, and rests before somebody else tries. */
async function wholeOf(
  peer: QueuesDependencies,
  { content: { body, large }, ...taken }: Taken & { readonly content: QueueMessage },
  hold: ContentHold,
  signal: AbortSignal,
): Promise<WholeBody | null> {
  if (large === undefined) return { body };
  try {
    return await peer.largeBodies.fetch(large, body, hold, signal);
  } catch (error) {
    if (!signal.aborted) await settle(peer, taken, { type: 'failed', reason: failureIn(error).message }, signal);
    return null;
  }
}

async function counted(
  peer: QueuesDependencies,
  command: QueueCommand,
  signal: AbortSignal,
): Promise<{ count: number }> {
  const result = await ask(peer, command, signal);
  return { count: result.type === 'messages-changed' ? result.count : 0 };
}

const queueView = ({ name, counts, done, takers, bytes, largeBytes }: Queue): QueueView => ({
  ...{ name, ...counts, done, bytes: bytes + largeBytes },
  waiting: takers.length,
});

/** Failed messages are what people look for, and they may stand behind a thousand that wait. */
function firstOfEach(queue: Queue, limit: number): readonly QueueMessage[] {
  const shown = { ready: 0, taken: 0, resting: 0, failed: 0 };
  const found: QueueMessage[] = [];
  for (const message of queue.messages) if (shown[message.place.type]++ < limit) found.push(message);
  return found;
}

/** `text`: of a small one that the log does not hold. */
function messageView({ membership }: QueuesDependencies, message: QueueMessage, text?: string): MessageView {
  const { id, body, large, place, priority, key, tries, retries, reason, by, at } = message;
  return {
    ...{ id, body: text ?? body, priority, key, tries, reason, at },
    ...(large === undefined || text !== undefined ? {} : { bytes: large.bytes }),
    state: place.type,
    taker: place.type === 'taken' ? nodeRef(membership, ownerOf(place.session)) : null,
    triesMax: retries + 1,
    by: nodeRef(membership, by),
  };
}

const noQueue = (name: QueueName | string): FailureError =>
  new FailureError(fail('not-found', `There is no queue “${name}”.`, 'See what there is: skein queue list').failure);

const wentBack = (name: string, id: number): FailureError =>
  new FailureError(
    fail(
      'precondition-failed',
      `Message ${id} of ${name} went back into the queue, because this machine lost touch with the swarm or is stopping.`,
      'What this program did with it may be done a second time.',
    ).failure,
  );

const isElsewhere = (name: string, id: number): FailureError =>
  new FailureError(
    fail(
      'precondition-failed',
      `Message ${id} of ${name} is with another machine now, or gone.`,
      'What this program did with it may be done a second time.',
    ).failure,
  );
