import { randomUUID } from 'node:crypto';
import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { FailureError, fail, valueOf } from '../../../../shared/domain/failure.ts';
import { queueName, type QueueName } from '../../../../shared/domain/ids.ts';
import type { JobMessages, StagedFile } from '../../../../shared/domain/task.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { claimedAs, type QueueMessage } from '../../../core/queues/records.ts';
import type { ContentHold, StoredFile, ContentStore } from '../../../ports/content-store.ts';
import { Gate } from '../../common/concurrency.ts';
import type { OwnLocks } from '../../locks/own-locks.ts';
import { readBarrier } from '../../log/read-barrier.ts';
import { asInput } from '../standard-input.ts';
import type { Replica } from '../../log/replica.ts';
import type { SessionKeeper } from '../../log/session-keeper.ts';
import type { LargeBodies } from '../../queues/large-bodies.ts';

/** Small messages share contents of about this size. */
const sharedBytes = 1_024 * 1_024;
const fetchedAtOnce = 4;
const givenBackAtOnce = 64;

/** A message as its task gets it: as standard input. */
export interface TaskMessage {
  /** The first, by which people know it. */
  readonly line: string;
  readonly input: StagedFile | null;
}

export interface ClaimedMessages {
  readonly messages: readonly TaskMessage[];
  /** Null where nothing was claimed: somebody only looks. */
  readonly claimed: JobMessages | null;
}

/** What a job of messages would get now; null for any other. Throws `not-found` when nothing waits. */
export function waitingMessages(
  peer: { readonly replica: Replica },
  { each }: CheckedSubmission,
): ClaimedMessages | null {
  if (each.type !== 'messages') return null;
  const queue = peer.replica.state().queues.get(queueName(each.queue));
  const ready = [...(queue?.messages ?? [])].filter(({ place }) => place.type === 'ready').slice(0, tasksPerJobMax);
  if (ready.length === 0) throw nothingWaits(each.queue);
  return { claimed: null, messages: ready.map((message) => ({ line: lineOf(message), input: null })) };
}

export interface ClaimedMessagesDependencies {
  readonly replica: Replica;
  readonly keeper: SessionKeeper;
  readonly ownLocks: OwnLocks;
  readonly store: ContentStore;
  readonly largeBodies: LargeBodies;
}

/**
 * Takes the messages that wait for a job, whose tasks have them as soon as the log has the job. Without it they go back. Null for
 * a job of something else. Throws a FailureError.
 */
export async function withMessages<Value>(
  peer: ClaimedMessagesDependencies,
  { each, stdin }: CheckedSubmission,
  signal: AbortSignal,
  submit: (messages: ClaimedMessages | null) => Promise<Value>,
): Promise<Value> {
  if (each.type !== 'messages') return submit(null);
  if (stdin !== undefined)
    throw new FailureError(fail('bad-input', 'Each task has its message as standard input, and no other.').failure);
  const { replica, keeper, store } = peer;
  const session = keeper.held;
  if (session === null)
    throw new FailureError(fail('no-coordinator', 'This machine is not in touch with the others yet.').failure);
  const claimed = { queue: queueName(each.queue), session, claim: `job:${randomUUID()}` };
  const hold = store.hold();
  let count = 0;
  try {
    count = await claim(peer, claimed, signal);
    await readBarrier(peer, signal);
    const messages = await inputsOf(peer, messagesOf(peer, claimed, count), hold, signal);
    return await submit({ messages, claimed });
  } catch (error) {
    const gate = new Gate(givenBackAtOnce);
    const { queue, claim: owner } = claimed;
    for (let nth = 0; nth < count; nth++)
      void gate.run(() => replica.propose({ type: 'message-unwanted', queue, session, owner: claimedAs(owner, nth) }));
    throw error;
  } finally {
    hold.release();
  }
}

async function claim(
  { replica }: ClaimedMessagesDependencies,
  { queue, session, claim: owner }: JobMessages,
  signal: AbortSignal,
) {
  const asked = { type: 'messages-claimed', queue, session, owner, most: tasksPerJobMax } as const;
  const answer = valueOf(await replica.propose(asked, { signal }));
  if (answer.type !== 'messages-changed' || answer.count === 0) throw nothingWaits(queue);
  return answer.count;
}

function messagesOf(
  { replica }: ClaimedMessagesDependencies,
  { queue: name, session, claim: owner }: JobMessages,
  count: number,
) {
  const queue = replica.state().queues.get(name);
  const found = Array.from({ length: count }, (_, nth) => {
    const held = queue?.heldBy({ session, owner: claimedAs(owner, nth) }) ?? null;
    return held === null ? null : (queue?.get(held.message) ?? null);
  });
  return found.map((message) => message ?? gone(name));
}

/** Stores what is to be standard input, held. */
async function inputsOf(
  peer: ClaimedMessagesDependencies,
  messages: readonly QueueMessage[],
  hold: ContentHold,
  signal: AbortSignal,
): Promise<readonly TaskMessage[]> {
  const small = await storeTogether(
    peer,
    messages.filter(({ large }) => large === undefined),
    hold,
  );
  const gate = new Gate(fetchedAtOnce);
  return Promise.all(
    messages.map(async (message) => {
      const { large, body } = message;
      const stored = large === undefined ? small.get(message) : { ...large, at: large.from ?? 0 };
      const whole =
        large === undefined ? message : await gate.run(() => peer.largeBodies.fetch(large, body, hold, signal));
      // Of one that lies with others the log holds only the beginning of its line.
      const line = lineOf(large?.from === undefined ? message : whole);
      return { line, input: stored === undefined ? null : asInput(stored) };
    }),
  );
}

async function storeTogether(
  { store }: ClaimedMessagesDependencies,
  messages: readonly QueueMessage[],
  hold: ContentHold,
) {
  const stored = new Map<QueueMessage, StoredFile>();
  for (let next = 0; next < messages.length;) {
    const parts: { readonly message: QueueMessage; readonly at: number; readonly text: Buffer }[] = [];
    let bytes = 0;
    for (let message = messages[next]; message !== undefined && bytes < sharedBytes; message = messages[++next]) {
      const text = Buffer.from(message.body);
      parts.push({ message, at: bytes, text });
      bytes += text.length;
    }
    const { hash } = valueOf(await store.putBytes(Buffer.concat(parts.map(({ text }) => text)), hold));
    for (const { message, at, text } of parts) stored.set(message, { hash, at, bytes: text.length });
  }
  return stored;
}

const lineOf = ({ body }: Pick<QueueMessage, 'body'>): string => body.split(/\r?\n/, 1)[0] ?? '';

const nothingWaits = (queue: string): FailureError =>
  new FailureError(
    fail('not-found', `No message of “${queue}” waits.`, `See what is in it: skein queue show ${queue}`).failure,
  );

function gone(queue: QueueName): never {
  throw new FailureError(
    fail('precondition-failed', `Messages of “${queue}” went back before the job was made.`, 'Submit it again.')
      .failure,
  );
}
