/**
 * Supplies the tasks of `--each-message`: claims a queue's ready messages, and stores each as the standard input of one
 * task.
 */
import { randomUUID } from 'node:crypto';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { unwrapResult, failureError, type FailureError } from '../../../../../shared/domain/failure.ts';
import { queueName, type QueueName } from '../../../../../shared/domain/ids.ts';
import type { JobMessages, StagedFile } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import { claimOwnerName, type QueueMessage } from '../../../../core/queues/records.ts';
import type { BlobPin, StoredFile, ContentStore } from '../../../../ports/content-store.ts';
import { ConcurrencyLimiter } from '../../../common/concurrency.ts';
import type { ExclusiveLocks } from '../../../locks/exclusive-locks.ts';
import { readBarrier } from '../../../replica/read-barrier.ts';
import { asStdinFile } from '../../inputs/task-stdin.ts';
import type { Replica } from '../../../replica/replica.ts';
import type { SessionManager } from '../../../replica/session-manager.ts';
import type { LargeMessageBodies } from '../../../queues/large-bodies.ts';
import { asStandardInput } from '../../../../../shared/domain/message-text.ts';

/** Small messages are packed into blobs of about this size. */
const packedBlobBytes = 1_024 * 1_024;
const fetchConcurrency = 4;
const releaseConcurrency = 64;

/** A queue message in the form that its task receives: as standard input. */
export interface TaskMessage {
  /** The message's first line, used as the task's label. */
  readonly line: string;
  readonly input: StagedFile | null;
}

export interface ClaimedMessages {
  readonly messages: readonly TaskMessage[];
  /** Null for a preview, which claims nothing. */
  readonly claimed: JobMessages | null;
}

/**
 * The messages that a queue job would get now; null for any other kind of job. Throws `not-found` if the queue has none
 * ready.
 */
export function previewQueueMessages(
  peer: { readonly replica: Replica },
  { each }: CheckedSubmission,
): ClaimedMessages | null {
  if (each.type !== 'messages') return null;
  const queue = peer.replica.state().queues.get(queueName(each.queue));
  const ready = [...(queue?.messages ?? [])].filter(({ place }) => place.type === 'ready').slice(0, tasksPerJobMax);
  if (ready.length === 0) throw emptyQueueError(each.queue);
  return { claimed: null, messages: ready.map((message) => ({ line: firstLine(message), input: null })) };
}

export interface ClaimedMessagesDependencies {
  readonly replica: Replica;
  readonly sessionManager: SessionManager;
  readonly exclusiveLocks: ExclusiveLocks;
  readonly store: ContentStore;
  readonly largeBodies: LargeMessageBodies;
}

/**
 * Claims the queue's ready messages and calls `submit` with them (with null for other kinds of job). They pass to the
 * tasks once the job is in the log, and return to the queue if submission fails. Throws a FailureError.
 */
export async function withClaimedMessages<Value>(
  peer: ClaimedMessagesDependencies,
  { each, stdin }: CheckedSubmission,
  signal: AbortSignal,
  submit: (messages: ClaimedMessages | null) => Promise<Value>,
): Promise<Value> {
  if (each.type !== 'messages') return submit(null);
  if (stdin !== undefined) throw failureError('bad-input', msg('submit.messageIsStdin'));
  const { replica, sessionManager, store } = peer;
  const session = await sessionManager.waitUntilHeld(signal);
  if (session === null) throw failureError('no-coordinator', msg('submit.notConnectedYet'));
  const claimed = { queue: queueName(each.queue), session, claim: `job:${randomUUID()}` };
  using hold = store.hold();
  let count = 0;
  try {
    count = await claim(peer, claimed, signal);
    await readBarrier(peer, signal);
    const messages = await storeAsStdin(peer, messagesOf(peer, claimed, count), hold, signal);
    return await submit({ messages, claimed });
  } catch (error) {
    const limiter = new ConcurrencyLimiter(releaseConcurrency);
    const { queue, claim: owner } = claimed;
    for (let index = 0; index < count; index++)
      void limiter.run(() =>
        replica.propose({ type: 'message-unwanted', queue, session, owner: claimOwnerName(owner, index) }),
      );
    throw error;
  }
}

async function claim(
  { replica }: ClaimedMessagesDependencies,
  { queue, session, claim: owner }: JobMessages,
  signal: AbortSignal,
) {
  const command = { type: 'messages-claimed', queue, session, owner, most: tasksPerJobMax } as const;
  const answer = unwrapResult(await replica.propose(command, { signal, isWithdrawable: true }));
  if (answer.type !== 'messages-changed' || answer.count === 0) throw emptyQueueError(queue);
  return answer.count;
}

function messagesOf(
  { replica }: ClaimedMessagesDependencies,
  { queue: name, session, claim: owner }: JobMessages,
  count: number,
) {
  const queue = replica.state().queues.get(name);
  const found = Array.from({ length: count }, (_, index) => {
    const lease = queue?.heldBy({ session, owner: claimOwnerName(owner, index) }) ?? null;
    return lease === null ? null : (queue?.get(lease.message) ?? null);
  });
  return found.map((message) => message ?? throwClaimLost(name));
}

/** Stores the messages as blobs for standard input, and keeps them under `hold`. */
async function storeAsStdin(
  peer: ClaimedMessagesDependencies,
  messages: readonly QueueMessage[],
  hold: BlobPin,
  signal: AbortSignal,
): Promise<readonly TaskMessage[]> {
  const limiter = new ConcurrencyLimiter(fetchConcurrency);
  const fetched = await Promise.all(
    messages.map(async (message): Promise<QueueMessage> => {
      const { large, body } = message;
      if (large === undefined) return message;
      const whole = await limiter.run(() => peer.largeBodies.fetch(large, body, hold, signal));
      // The blob of a line lacks the newline, so the line is stored anew.
      if (!('file' in whole) && message.isLine === true) return { ...message, body: whole.body, large: undefined };
      // For a large message packed with others, the log holds only the start of its first line.
      return large.from === undefined ? message : { ...message, body: firstLine(whole) };
    }),
  );
  const small = await packSmallMessages(
    peer,
    fetched.filter(({ large }) => large === undefined),
    hold,
  );
  return fetched.map((message) => {
    const { large } = message;
    const stored = large === undefined ? small.get(message) : { ...large, at: large.from ?? 0 };
    return { line: firstLine(message), input: stored === undefined ? null : asStdinFile(stored) };
  });
}

async function packSmallMessages(
  { store }: ClaimedMessagesDependencies,
  messages: readonly QueueMessage[],
  hold: BlobPin,
) {
  const stored = new Map<QueueMessage, StoredFile>();
  let next = 0;
  while (next < messages.length) {
    const parts: { readonly message: QueueMessage; readonly at: number; readonly text: Buffer }[] = [];
    let bytes = 0;
    while (bytes < packedBlobBytes) {
      const message = messages[next];
      if (message === undefined) break;
      next++;
      const text = Buffer.from(asStandardInput(message));
      parts.push({ message, at: bytes, text });
      bytes += text.length;
    }
    const { hash } = unwrapResult(await store.putBytes(Buffer.concat(parts.map(({ text }) => text)), hold));
    for (const { message, at, text } of parts) stored.set(message, { hash, at, bytes: text.length });
  }
  return stored;
}

const firstLine = ({ body }: Pick<QueueMessage, 'body'>): string => body.split(/\r?\n/, 1)[0] ?? '';

const emptyQueueError = (queue: string): FailureError =>
  failureError('not-found', msg('submit.queueEmpty', { queue }), msg('submit.inspectQueue', { queue }));

function throwClaimLost(queue: QueueName): never {
  throw failureError('precondition-failed', msg('submit.messagesRequeued', { queue }), msg('submit.submitAgain'));
}
