import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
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
/** Limit for one sending machine in one mailbox, so that it cannot fill that alone. */
const senderInBoxMax: Amount = { messages: 5_000, bytes: 8 * megabyte };
/** Limit for one sending machine across all mailboxes. It is well above that for one, which nobody may be reading. */
const senderMax: Amount = { messages: 25_000, bytes: 32 * megabyte };
const allBoxesMax: Amount = { messages: 50_000, bytes: 64 * megabyte };
/** The outbox has no common limit, which the mail for a machine that is gone would use up for good. */
const outgoingToBoxMax: Amount = { messages: 5_000, bytes: 32 * megabyte };
const outgoingToMachineMax: Amount = { messages: 20_000, bytes: 64 * megabyte };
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
  readonly #outgoingByMachine = new Map<NodeId, Amount>();
  readonly #outgoingByBox = new Map<string, Amount>();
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
    return new Set([...this.#senders.keys(), ...this.#outgoingByMachine.keys()]);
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
    if (isOver(existing?.from.get(from), bytes, senderInBoxMax))
      return limitFailure(msg('messaging.senderQuotaInBoxFull', { box, max: formatAmount(senderInBoxMax) }));
    if (isOver(this.#senders.get(from), bytes, senderMax))
      return limitFailure(msg('messaging.senderQuotaFull', { max: formatAmount(senderMax) }));
    return isOver(this.#inboxTotal, bytes, allBoxesMax)
      ? limitFailure(msg('messaging.mailboxesFull', { max: formatAmount(allBoxesMax) }))
      : null;
  }

  /** Returns why the outbox cannot take this message for the machine of this name; null if it can. */
  checkOutboxLimits(letter: Pick<OutboxMessage, 'to' | 'box' | 'body'>, machine: string): Failure | null {
    const { to, box, body } = letter;
    const bytes = Buffer.byteLength(body);
    const refusal = (message: Text): Failure =>
      makeFailure('limit-reached', message, msg('messaging.cancelPending', { machine: quoteShellArgument(machine) }));
    if (isOver(this.#outgoingByBox.get(addressOf(letter)), bytes, outgoingToBoxMax))
      return refusal(msg('messaging.outboxFullForBox', { box, machine, max: formatAmount(outgoingToBoxMax) }));
    return isOver(this.#outgoingByMachine.get(to), bytes, outgoingToMachineMax)
      ? refusal(msg('messaging.outboxFull', { machine, max: formatAmount(outgoingToMachineMax) }))
      : null;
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
        if (before !== undefined) this.#countOutgoing(before, -1);
        this.#outgoing.set(record.id, outgoing);
        return this.#countOutgoing(outgoing, 1);
      }
      case 'sent': {
        const known = this.#outgoing.get(record.id);
        if (known === undefined) return;
        this.#outgoing.delete(record.id);
        return this.#countOutgoing(known, -1);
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
    addUnder(box.from, letter.from, letter, sign);
    addUnder(this.#senders, letter.from, letter, sign);
  }

  #countOutgoing(letter: OutboxMessage, sign: 1 | -1): void {
    addUnder(this.#outgoingByMachine, letter.to, letter, sign);
    addUnder(this.#outgoingByBox, addressOf(letter), letter, sign);
  }
}

const addressOf = ({ to, box }: Pick<OutboxMessage, 'to' | 'box'>): string => `${to} ${box}`;

function addUnder<Key>(amounts: Map<Key, Amount>, key: Key, letter: Pick<InboxMessage, 'body'>, sign: 1 | -1): void {
  const amount = amounts.get(key) ?? { messages: 0, bytes: 0 };
  add(amount, letter, sign);
  if (amount.messages === 0) amounts.delete(key);
  else amounts.set(key, amount);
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
