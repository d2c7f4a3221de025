import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

/** A message in one of this machine's mailboxes. */
export interface InboxMessage {
  readonly id: number;
  /** The sender's idempotency key, by which duplicates are recognised. */
  readonly key: string;
  readonly from: NodeId;
  readonly box: string;
  readonly body: string;
  /** A command reads the body with a newline at its end. */
  readonly isLine?: boolean | undefined;
  readonly at: WallTime;
}

/** A message that its recipient has not acknowledged yet. */
export interface OutboxMessage extends Omit<InboxMessage, 'from'> {
  readonly to: NodeId;
  /** Releases up to 0.9 gave up on messages and deleted their bodies. Such an entry is listed, but never sent. */
  readonly isGivenUp: boolean;
}

/** A record of the mail journal. Replaying all records in order rebuilds this machine's mail state. */
export type MailRecord =
  | ({ readonly type: 'came' } & InboxMessage)
  | { readonly type: 'gone'; readonly id: number }
  /** A later record with the same id replaces the earlier one. */
  | ({ readonly type: 'sending' } & OutboxMessage)
  | { readonly type: 'sent'; readonly id: number }
  | { readonly type: 'named'; readonly node: NodeId; readonly name: string }
  /** Written by compaction: the state that cannot be derived from the remaining messages. */
  | {
      readonly type: 'known';
      readonly nextId: number;
      readonly seen: readonly (readonly [NodeId, readonly string[]])[];
    };

interface Amount {
  messages: number;
  bytes: number;
}

export interface MailboxState extends Readonly<Amount> {
  readonly letters: ReadonlyMap<number, InboxMessage>;
  readonly from: ReadonlyMap<NodeId, Amount>;
}

interface MutableBox extends Amount {
  readonly letters: Map<number, InboxMessage>;
  readonly from: Map<NodeId, Amount>;
}

const megabyte = 1_024 * 1_024;
const boxesMax = 1_000;
const boxMax: Amount = { messages: 10_000, bytes: 16 * megabyte };
/** Limit for one sending machine across all mailboxes, so that it cannot fill a mailbox alone. */
const senderMax: Amount = { messages: 5_000, bytes: 8 * megabyte };
const allBoxesMax: Amount = { messages: 50_000, bytes: 64 * megabyte };
const outgoingMax: Amount = { messages: 5_000, bytes: 32 * megabyte };
/**
 * Idempotency keys remembered per sender. More than a sender ever repeats, since it waits for each batch
 * (`mailBatchMessagesMax`) to be acknowledged.
 */
const seenMax = 1_024;

/** This machine's mailboxes and outbox, as rebuilt from the mail journal. */
export class MailState {
  readonly #boxes = new Map<string, MutableBox>();
  readonly #letters = new Map<number, InboxMessage>();
  readonly #outgoing = new Map<number, OutboxMessage>();
  readonly #seen = new Map<NodeId, Set<string>>();
  readonly #names = new Map<NodeId, string>();
  readonly #senders = new Map<NodeId, Amount>();
  readonly #inboxTotal: Amount = { messages: 0, bytes: 0 };
  readonly #outboxTotal: Amount = { messages: 0, bytes: 0 };
  #nextId = 1;

  get nextId(): number {
    return this.#nextId;
  }

  /** The non-empty mailboxes, by name. */
  get boxes(): ReadonlyMap<string, MailboxState> {
    return this.#boxes;
  }

  /** The messages in all mailboxes, oldest first. */
  get letters(): ReadonlyMap<number, InboxMessage> {
    return this.#letters;
  }

  /** The outbox, oldest first. */
  get outgoing(): ReadonlyMap<number, OutboxMessage> {
    return this.#outgoing;
  }

  /** The senders and recipients of the stored messages. */
  get machines(): ReadonlySet<NodeId> {
    return new Set([...this.#senders.keys(), ...this.#outgoing.values().map(({ to }) => to)]);
  }

  /** The last stored name of each machine. */
  get names(): ReadonlyMap<NodeId, string> {
    return this.#names;
  }

  hasSeen(from: NodeId, key: string): boolean {
    return this.#seen.get(from)?.has(key) ?? false;
  }

  /** Returns why there is no space for this incoming message; null if there is. */
  checkInboxLimits(from: NodeId, { box, body }: Pick<InboxMessage, 'box' | 'body'>): Failure | null {
    const bytes = Buffer.byteLength(body);
    const existing = this.#boxes.get(box);
    if (existing === undefined && this.#boxes.size >= boxesMax)
      return limitFailure(msg('messaging.tooManyMailboxes', { max: boxesMax }));
    if (isOver(existing, bytes, boxMax))
      return limitFailure(msg('messaging.mailboxFull', { box, max: formatAmount(boxMax) }));
    if (isOver(this.#senders.get(from), bytes, senderMax))
      return limitFailure(msg('messaging.senderQuotaFull', { max: formatAmount(senderMax) }));
    return isOver(this.#inboxTotal, bytes, allBoxesMax)
      ? limitFailure(msg('messaging.mailboxesFull', { max: formatAmount(allBoxesMax) }))
      : null;
  }

  /** Returns why the outbox cannot take another message; null if it can. */
  checkOutboxLimit(body: string): Failure | null {
    if (!isOver(this.#outboxTotal, Buffer.byteLength(body), outgoingMax)) return null;
    const message = msg('messaging.outboxFull', { max: formatAmount(outgoingMax) });
    return makeFailure('limit-reached', message, msg('messaging.cancelPending'));
  }

  apply(record: MailRecord): void {
    if ('id' in record) this.#nextId = Math.max(this.#nextId, record.id + 1);
    switch (record.type) {
      case 'came': {
        const { type: _type, ...letter } = record;
        this.#remember(letter.from, letter.key);
        this.#letters.set(letter.id, letter);
        return this.#count(letter, 1);
      }
      case 'gone': {
        const letter = this.#letters.get(record.id);
        if (letter === undefined) return;
        this.#letters.delete(record.id);
        return this.#count(letter, -1);
      }
      case 'sending': {
        const { type: _type, ...outgoing } = record;
        const before = this.#outgoing.get(record.id);
        if (before !== undefined) add(this.#outboxTotal, before, -1);
        this.#outgoing.set(record.id, outgoing);
        return add(this.#outboxTotal, outgoing, 1);
      }
      case 'sent': {
        const known = this.#outgoing.get(record.id);
        if (known === undefined) return;
        this.#outgoing.delete(record.id);
        return add(this.#outboxTotal, known, -1);
      }
      case 'named':
        this.#names.set(record.node, record.name);
        return;
      case 'known':
        this.#nextId = record.nextId;
        for (const [from, keys] of record.seen) this.#seen.set(from, new Set(keys));
    }
  }

  /** Returns the shortest list of records that rebuilds this state, for compaction. */
  records(): readonly MailRecord[] {
    const seen = [...this.#seen].map(([from, keys]) => [from, [...keys]] as const);
    return [
      ...[...this.#letters.values()].map((letter) => ({ type: 'came' as const, ...letter })),
      ...[...this.#outgoing.values()].map((outgoing) => ({ type: 'sending' as const, ...outgoing })),
      ...[...this.#names].map(([node, name]) => ({ type: 'named' as const, node, name })),
      { type: 'known', nextId: this.#nextId, seen },
    ];
  }

  #remember(from: NodeId, key: string): void {
    const keys = this.#seen.get(from) ?? new Set();
    this.#seen.set(from, keys.add(key));
    for (const oldest of keys) {
      if (keys.size <= seenMax) return;
      keys.delete(oldest);
    }
  }

  #count(letter: InboxMessage, sign: 1 | -1): void {
    const box = this.#boxes.get(letter.box) ?? { messages: 0, bytes: 0, letters: new Map(), from: new Map() };
    if (sign === 1) box.letters.set(letter.id, letter);
    else box.letters.delete(letter.id);
    add(box, letter, sign);
    if (box.messages === 0) this.#boxes.delete(letter.box);
    else this.#boxes.set(letter.box, box);
    add(this.#inboxTotal, letter, sign);
    for (const senders of [box.from, this.#senders]) {
      const amount = senders.get(letter.from) ?? { messages: 0, bytes: 0 };
      add(amount, letter, sign);
      if (amount.messages === 0) senders.delete(letter.from);
      else senders.set(letter.from, amount);
    }
  }
}

function add(amount: Amount, { body }: Pick<InboxMessage, 'body'>, sign: 1 | -1): void {
  amount.messages += sign;
  amount.bytes += sign * Buffer.byteLength(body);
}

const isOver = (amount: Amount | undefined, bytes: number, max: Amount): boolean =>
  amount !== undefined && (amount.messages >= max.messages || amount.bytes + bytes > max.bytes);

const formatAmount = ({ messages, bytes }: Amount): Text =>
  msg('messaging.messagesOrBytes', { messages: messages.toLocaleString('en'), bytes: byteAmount(bytes) });

const limitFailure = (what: Text): Failure =>
  makeFailure('limit-reached', msg('messaging.noSpace', { what }), msg('messaging.resendAfterReading'));

export type MailPayload = Pick<InboxMessage, 'key' | 'box' | 'body' | 'isLine'>;
/** For each message: null if it is on the receiver's disk, otherwise why not. */
export type MailAcks = readonly (Failure | null)[];
