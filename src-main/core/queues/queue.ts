import { backoffMs } from '../../../shared/domain/backoff.ts';
import { fencingToken } from '../../../shared/domain/ids.ts';
import type { FencingToken, NodeId, QueueName, SessionId, Slot } from '../../../shared/domain/ids.ts';
import { codeOf } from '../../../shared/language/message-codes.ts';
import { MinHeap } from '../machine/min-heap.ts';
import type { LogMoment } from '../machine/time.ts';
import { utf8Bytes } from '../machine/utf8-bytes.ts';
import type { MessageOutcome, NewMessage } from './commands.ts';
import {
  claimOwnerName,
  machineLostReason,
  missingProgramReason,
  type QueueMessageState,
  type QueueMessage,
  type QueueSnapshot,
  type SessionLoss,
  type QueueDelivery,
  type QueueConsumer,
} from './records.ts';
import type { TextPart } from '../machine/lazy-text.ts';

const priorityOf = ({ priority, postponed }: QueueMessage): number => (postponed === undefined ? priority : 0);
const positionOf = ({ id, postponed }: QueueMessage): number => postponed?.behind ?? id;

/** Orders the ready messages by priority, then age. No two are equal, so the order does not depend on the heap's layout. */
const inDeliveryOrder = (one: QueueMessage, other: QueueMessage): number =>
  priorityOf(other) - priorityOf(one) ||
  positionOf(one) - positionOf(other) ||
  (one.postponed?.since ?? 0) - (other.postponed?.since ?? 0) ||
  one.id - other.id;

/** Number of completed messages whose keys are retained for de-duplication. */
const doneKeysMax = 1_000;
const redelivery = { firstMs: 1_000, longestMs: 300_000 };

/** Number of consecutive message ids whose serialised text is cached as one block for snapshots. */
export const messagesPerBlock = 256;
const blockOf = (id: number): number => Math.floor(id / messagesPerBlock);

const delayKey = (since: Slot, delayMs: number): string => `${since}/${delayMs}`;
const consumerKey = ({ session, owner }: QueueConsumer): string => `${session} ${owner}`;
const isSameConsumer = (left: QueueConsumer, right: QueueConsumer): boolean => consumerKey(left) === consumerKey(right);
const bytesOf = ({ body, key }: Pick<QueueMessage, 'body' | 'key'>): number => utf8Bytes(body) + utf8Bytes(key);

/**
 * A queue's messages and its consumers, each of which holds one message at a time. The state depends only on the
 * applied log entries.
 */
export class Queue {
  readonly name: QueueName;
  readonly #messages = new Map<number, QueueMessage>();
  /** The snapshot text of each block of messages, produced on demand; null if the block has changed. */
  readonly blocks = new Map<number, TextPart | null>();
  readonly #ready = new MinHeap<QueueMessage>(inDeliveryOrder);
  readonly #delayed = new Map<string, { readonly since: Slot; readonly delayMs: number; readonly ids: Set<number> }>();
  /** The id of the message that each consumer holds. */
  readonly #taken = new Map<string, number>();
  #waiters: QueueConsumer[] = [];
  readonly #keys = new Set<string>();
  #doneKeys: string[] = [];
  readonly #counts = { ready: 0, taken: 0, resting: 0, failed: 0 };
  #nextId = 1;
  #bytes = 0;
  #largeBytes = 0;
  #done = 0;

  constructor(name: QueueName) {
    this.name = name;
  }

  /** In id order: an updated message keeps its position in the map. */
  get messages(): Iterable<QueueMessage> {
    return this.#messages.values();
  }

  /** The id that the next added message will get. */
  get nextId(): number {
    return this.#nextId;
  }

  get size(): number {
    return this.#messages.size;
  }

  /** Number of messages in each state. */
  get counts(): Readonly<Record<QueueMessageState['type'], number>> {
    return this.#counts;
  }

  get takers(): readonly QueueConsumer[] {
    return this.#waiters;
  }

  /** UTF-8 bytes of this queue's messages in the replicated state. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Bytes of the messages that are stored as blobs. */
  get largeBytes(): number {
    return this.#largeBytes;
  }

  /** Adds the retention tickets of this queue's large messages to `tickets`. */
  collectHolders(holders: Map<string, readonly NodeId[]>): void {
    if (this.#largeBytes === 0) return;
    let last = '';
    for (const { large } of this.#messages.values()) {
      // Messages that were put together share a ticket.
      if (large === undefined || large.ticket === last) continue;
      last = large.ticket;
      holders.set(last, large.at);
    }
  }

  /** Messages completed since the queue was created. */
  get done(): number {
    return this.#done;
  }

  /** Whether removing the queue would lose only the keys of completed messages. */
  get isIdle(): boolean {
    return this.#messages.size === 0 && this.#waiters.length === 0;
  }

  /** Whether the queue is idle and never had a message, for example because a consumer mistyped its name. */
  get isUnused(): boolean {
    return this.isIdle && this.#nextId === 1;
  }

  get(id: number): QueueMessage | null {
    return this.#messages.get(id) ?? null;
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  get delays(): readonly { readonly since: Slot; readonly delayMs: number }[] {
    return [...this.#delayed.values()];
  }

  put({ delayMs, ...given }: NewMessage, by: NodeId, { slot, at }: LogMoment): void {
    const place: QueueMessageState = delayMs > 0 ? { type: 'resting', since: slot, delayMs } : { type: 'ready' };
    if (given.key !== '') this.#keys.add(given.key);
    this.#adjustBytes(given, 1);
    this.#store({ ...given, id: this.#nextId++, by, at, tries: 0, reason: '', place });
  }

  isAwaitedBy(consumer: QueueConsumer): boolean {
    return this.#waiters.some((waiting) => isSameConsumer(waiting, consumer));
  }

  addWaiter(consumer: QueueConsumer): void {
    if (this.#heldBy(consumer) === null && !this.isAwaitedBy(consumer)) this.#waiters.push(consumer);
  }

  /** Removes a consumer. Returns whether it was waiting or holding a message. */
  leave(consumer: QueueConsumer): boolean {
    const before = this.#waiters.length;
    this.#waiters = this.#waiters.filter((waiting) => !isSameConsumer(waiting, consumer));
    const held = this.#heldBy(consumer);
    if (held !== null) this.#move({ ...held, tries: held.tries - 1 }, { type: 'ready' });
    return held !== null || this.#waiters.length < before;
  }

  /** Returns false if the caller no longer holds the message. */
  settle(id: number, by: SessionId, token: FencingToken, outcome: MessageOutcome, moment: LogMoment): boolean {
    const message = this.get(id);
    if (message?.place.type !== 'taken' || message.place.session !== by || message.place.token !== token) return false;
    if (outcome.type === 'done') {
      this.#remove(message);
      this.#done += 1;
      if (message.key !== '') this.#rememberKey(message.key);
    } else if (outcome.type === 'back') {
      const returned = outcome.lacksProgram === true ? this.#withMissingProgram(message, moment) : message;
      this.#move({ ...returned, tries: message.tries - 1 }, { type: 'ready' });
    } else {
      this.#fail(message, outcome.reason, backoffMs(redelivery, message.tries), moment);
    }
    return true;
  }

  /** Returns the number of messages claimed. */
  claim({ session, owner }: QueueConsumer, most: number, moment: LogMoment): number {
    for (let count = 0; count < most; count++) {
      const message = this.#ready.pop();
      if (message === null) return count;
      this.#deliverTo(message, { session, owner: claimOwnerName(owner, count) }, moment);
    }
    return most;
  }

  /** Transfers a consumer's message to another owner name. Returns false if the consumer holds none. */
  rename(consumer: QueueConsumer, owner: string): boolean {
    const held = this.#heldBy(consumer);
    if (held?.place.type !== 'taken') return false;
    this.#move(held, { ...held.place, owner });
    return true;
  }

  /** Releases the messages that the session's consumers hold, except those whose owner `stays`. */
  endSession(session: SessionId, loss: SessionLoss, moment: LogMoment, stays: (owner: string) => boolean): boolean {
    const before = this.#waiters.length;
    this.#waiters = this.#waiters.filter((consumer) => consumer.session !== session);
    const lost = [...this.#taken.values()].flatMap((id) => this.get(id) ?? []);
    const own = lost.filter(({ place }) => place.type === 'taken' && place.session === session && !stays(place.owner));
    for (const message of own) this.#lose(message, loss, moment);
    return own.length > 0 || this.#waiters.length < before;
  }

  endDelay(since: Slot, delayMs: number): boolean {
    const rest = this.#delayed.get(delayKey(since, delayMs));
    for (const id of rest?.ids ?? []) {
      const message = this.get(id);
      if (message !== null) this.#move(message, { type: 'ready' });
    }
    return rest !== undefined;
  }

  /** Returns the number of messages deleted. Messages that a consumer holds are kept. */
  purge(failedOnly: boolean, onlyId?: number): number {
    const gone = [...this.messages].filter(
      ({ id, place }) => id === (onlyId ?? id) && (failedOnly ? place.type === 'failed' : place.type !== 'taken'),
    );
    for (const message of gone) {
      this.#remove(message);
      this.#keys.delete(message.key);
    }
    this.#ready.clear();
    for (const message of this.messages) if (message.place.type === 'ready') this.#ready.push(message);
    return gone.length;
  }

  retry(ids: readonly number[] | null): number {
    const failed = [...(ids ?? this.#messages.keys())]
      .flatMap((id) => this.get(id) ?? [])
      .filter(({ place }) => place.type === 'failed');
    for (const message of failed) this.#move({ ...message, tries: 0 }, { type: 'ready' });
    return failed.length;
  }

  /** Delivers ready messages to the waiting consumers, in order. */
  deliver(moment: LogMoment): readonly QueueDelivery[] {
    const given: QueueDelivery[] = [];
    while (this.#waiters.length > 0) {
      const message = this.#ready.pop();
      const consumer = message === null ? undefined : this.#waiters.shift();
      if (message === null || consumer === undefined) break;
      given.push(this.#deliverTo(message, consumer, moment));
    }
    return given;
  }

  /** The message that this consumer holds, which a repeated request returns again. */
  heldBy(consumer: QueueConsumer): QueueDelivery | null {
    const held = this.#heldBy(consumer);
    if (held?.place.type !== 'taken') return null;
    return { ...consumer, queue: this.name, message: held.id, token: held.place.token };
  }

  toSnapshot(): QueueSnapshot {
    return {
      name: this.name,
      nextId: this.#nextId,
      messages: [...this.messages],
      takers: this.#waiters,
      doneKeys: this.#doneKeys,
      done: this.#done,
    };
  }

  static restore({ name, nextId, messages, takers, doneKeys, done }: QueueSnapshot): Queue {
    const queue = new Queue(name);
    queue.#nextId = nextId;
    queue.#waiters = [...takers];
    queue.#doneKeys = [...doneKeys];
    queue.#done = done;
    for (const message of messages) {
      queue.#store(message);
      queue.#adjustBytes(message, 1);
    }
    for (const key of [...doneKeys, ...messages.map((message) => message.key)]) if (key !== '') queue.#keys.add(key);
    return queue;
  }

  #deliverTo(message: QueueMessage, consumer: QueueConsumer, { slot, at }: LogMoment): QueueDelivery {
    const token = fencingToken(slot);
    this.#move({ ...message, tries: message.tries + 1 }, { type: 'taken', ...consumer, token, at });
    return { ...consumer, queue: this.name, message: message.id, token };
  }

  #heldBy(consumer: QueueConsumer): QueueMessage | null {
    return this.get(this.#taken.get(consumerKey(consumer)) ?? 0);
  }

  /**
   * The fault may be the consumer's or the message's. The message keeps its place once, so that installing the program restores the
   * order. After that it goes to the end, so that it cannot block the others.
   */
  #withMissingProgram(message: QueueMessage, { slot }: LogMoment): QueueMessage {
    if (message.reason !== missingProgramReason) return { ...message, reason: missingProgramReason };
    return { ...message, postponed: { behind: this.#nextId - 1, since: slot } };
  }

  #lose(message: QueueMessage, loss: SessionLoss, moment: LogMoment): void {
    const { tries, reason } = message;
    if (loss === 'closed') return this.#move({ ...message, tries: tries - 1 }, { type: 'ready' });
    const delayMs = loss === 'failed' ? 0 : backoffMs(redelivery, tries);
    if (loss === 'expired' && (tries === 1 || codeOf(reason) !== 'stored.consumerMachineLost'))
      this.#move({ ...message, reason: machineLostReason }, { type: 'resting', since: moment.slot, delayMs });
    else this.#fail(message, machineLostReason, delayMs, moment);
  }

  #fail(message: QueueMessage, reason: string, delayMs: number, { slot, at }: LogMoment): void {
    const isOver = message.tries > message.retries;
    const rest: QueueMessageState = delayMs === 0 ? { type: 'ready' } : { type: 'resting', since: slot, delayMs };
    this.#move({ ...message, reason }, isOver ? { type: 'failed', at } : rest);
  }

  #move(message: QueueMessage, place: QueueMessageState): void {
    this.#untrack(message);
    this.#store({ ...message, place });
  }

  #store(message: QueueMessage): void {
    const { id, place } = message;
    this.#messages.set(id, message);
    this.blocks.set(blockOf(id), null);
    this.#counts[place.type] += 1;
    if (place.type === 'ready') this.#ready.push(message);
    else if (place.type === 'taken') this.#taken.set(consumerKey(place), id);
    else if (place.type === 'resting') {
      const key = delayKey(place.since, place.delayMs);
      const rest = this.#delayed.get(key) ?? { since: place.since, delayMs: place.delayMs, ids: new Set<number>() };
      rest.ids.add(id);
      this.#delayed.set(key, rest);
    }
  }

  /** Reverts the counts and indexes that `#store` updated. */
  #untrack({ id, place }: QueueMessage): void {
    this.#counts[place.type] -= 1;
    if (place.type === 'taken') this.#taken.delete(consumerKey(place));
    if (place.type !== 'resting') return;
    const key = delayKey(place.since, place.delayMs);
    const rest = this.#delayed.get(key);
    rest?.ids.delete(id);
    if (rest?.ids.size === 0) this.#delayed.delete(key);
  }

  #remove(message: QueueMessage): void {
    this.#untrack(message);
    this.#messages.delete(message.id);
    this.blocks.set(blockOf(message.id), null);
    this.#adjustBytes(message, -1);
  }

  #adjustBytes(message: Pick<QueueMessage, 'body' | 'key' | 'large'>, sign: 1 | -1): void {
    this.#bytes += sign * bytesOf(message);
    this.#largeBytes += sign * (message.large?.bytes ?? 0);
  }

  #rememberKey(key: string): void {
    this.#doneKeys.push(key);
    if (this.#doneKeys.length <= doneKeysMax) return;
    const [oldest = ''] = this.#doneKeys.splice(0, 1);
    this.#keys.delete(oldest);
  }
}
