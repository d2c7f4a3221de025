import { fencingToken } from '../../../shared/domain/ids.ts';
import type { FencingToken, NodeId, QueueName, SessionId, Slot, WallTime } from '../../../shared/domain/ids.ts';
import { utf8Bytes } from '../machine/utf8-bytes.ts';
import type { MessageOutcome, NewMessage } from './commands.ts';
import { claimedAs, machineLostReason } from './records.ts';
import type { MessagePlace, QueueMessage, QueueSnapshot, SessionLoss, Taken, Taker } from './records.ts';
import { Turns } from './turns.ts';

export interface QueueMoment {
  readonly slot: Slot;
  readonly at: WallTime;
}

/** Keys of messages that are done are remembered for so many more. */
const doneKeysMax = 1_000;
const firstRestMs = 1_000;
const longestRestMs = 300_000;

/** Messages, by id, whose text is kept as one for snapshots. */
export const messagesPerBlock = 256;
const blockOf = (id: number): number => Math.floor(id / messagesPerBlock);

/** After a failure a message rests, each time for twice as long. */
const restMs = (tries: number): number => Math.min(longestRestMs, firstRestMs * 2 ** Math.min(20, tries - 1));
const restKey = (since: Slot, delayMs: number): string => `${since}/${delayMs}`;
const takerKey = ({ session, owner }: Taker): string => `${session} ${owner}`;
const isSame = (left: Taker, right: Taker): boolean => takerKey(left) === takerKey(right);
const bytesOf = ({ body, key }: Pick<QueueMessage, 'body' | 'key'>): number => utf8Bytes(body) + utf8Bytes(key);

/** Messages and the programs that take them, one each at a time. Everything follows from the entries applied to it. */
export class Queue {
  readonly name: QueueName;
  readonly #messages = new Map<number, QueueMessage>();
  /** What snapshots say of each block of messages; null since something changed there. */
  readonly blocks = new Map<number, string | null>();
  readonly #ready = new Turns();
  readonly #resting = new Map<string, { readonly since: Slot; readonly delayMs: number; readonly ids: Set<number> }>();
  /** By program. */
  readonly #taken = new Map<string, number>();
  #takers: Taker[] = [];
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

  /** By id: a message keeps its place in the map. */
  get messages(): Iterable<QueueMessage> {
    return this.#messages.values();
  }

  /** Of the message that comes next. */
  get nextId(): number {
    return this.#nextId;
  }

  get size(): number {
    return this.#messages.size;
  }

  /** How many messages are where. */
  get counts(): Readonly<Record<MessagePlace['type'], number>> {
    return this.#counts;
  }

  get takers(): readonly Taker[] {
    return this.#takers;
  }

  /** UTF-8 bytes of all that every machine keeps of it. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Of messages that lie in the stores of some. */
  get largeBytes(): number {
    return this.#largeBytes;
  }

  /** Adds those under which machines keep messages. */
  noteTickets(tickets: Set<string>): void {
    if (this.#largeBytes === 0) return;
    let last = '';
    for (const { large } of this.#messages.values()) {
      // Those that came together have the same.
      if (large === undefined || large.ticket === last) continue;
      last = large.ticket;
      tickets.add(last);
    }
  }

  /** How many were done since it was made. */
  get done(): number {
    return this.#done;
  }

  /** Nothing would be lost if it were forgotten but the keys of what is done. */
  get isIdle(): boolean {
    return this.#messages.size === 0 && this.#takers.length === 0;
  }

  /** Somebody waited for messages that never came, perhaps under a name that was mistyped. */
  get isUnused(): boolean {
    return this.isIdle && this.#nextId === 1;
  }

  get(id: number): QueueMessage | null {
    return this.#messages.get(id) ?? null;
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  get rests(): readonly { readonly since: Slot; readonly delayMs: number }[] {
    return [...this.#resting.values()];
  }

  put({ delayMs, ...given }: NewMessage, by: NodeId, { slot, at }: QueueMoment): void {
    const place: MessagePlace = delayMs > 0 ? { type: 'resting', since: slot, delayMs } : { type: 'ready' };
    if (given.key !== '') this.#keys.add(given.key);
    this.#weigh(given, 1);
    this.#hold({ ...given, id: this.#nextId++, by, at, tries: 0, reason: '', place });
  }

  isAwaitedBy(taker: Taker): boolean {
    return this.#takers.some((waiting) => isSame(waiting, taker));
  }

  want(taker: Taker): void {
    if (this.#heldBy(taker) === null && !this.isAwaitedBy(taker)) this.#takers.push(taker);
  }

  /** Answers whether it waited or had a message. */
  leave(taker: Taker): boolean {
    const before = this.#takers.length;
    this.#takers = this.#takers.filter((waiting) => !isSame(waiting, taker));
    const held = this.#heldBy(taker);
    if (held !== null) this.#move({ ...held, tries: held.tries - 1 }, { type: 'ready' });
    return held !== null || this.#takers.length < before;
  }

  /** False for whoever no longer has the message. */
  settle(id: number, by: SessionId, token: FencingToken, outcome: MessageOutcome, moment: QueueMoment): boolean {
    const message = this.get(id);
    if (message?.place.type !== 'taken' || message.place.session !== by || message.place.token !== token) return false;
    if (outcome.type === 'done') {
      this.#remove(message);
      this.#done += 1;
      if (message.key !== '') this.#rememberKey(message.key);
    } else if (outcome.type === 'back') {
      this.#move({ ...message, tries: message.tries - 1 }, { type: 'ready' });
    } else {
      this.#fail(message, outcome.reason, restMs(message.tries), moment);
    }
    return true;
  }

  /** Answers how many it got. */
  claim({ session, owner }: Taker, most: number, moment: QueueMoment): number {
    for (let count = 0; count < most; count++) {
      const message = this.#nextReady();
      if (message === null) return count;
      this.#give(message, { session, owner: claimedAs(owner, count) }, moment);
    }
    return most;
  }

  /** Under another name the message of a program is no longer its own. False where it has none. */
  rename(taker: Taker, owner: string): boolean {
    const held = this.#heldBy(taker);
    if (held?.place.type !== 'taken') return false;
    this.#move(held, { ...held.place, owner });
    return true;
  }

  /** Releases the messages that the session's takers hold, except those whose owner `stays`. */
  endSession(session: SessionId, loss: SessionLoss, moment: QueueMoment, stays: (owner: string) => boolean): boolean {
    const before = this.#takers.length;
    this.#takers = this.#takers.filter((taker) => taker.session !== session);
    const lost = [...this.#taken.values()].flatMap((id) => this.get(id) ?? []);
    const own = lost.filter(({ place }) => place.type === 'taken' && place.session === session && !stays(place.owner));
    for (const message of own) this.#lose(message, loss, moment);
    return own.length > 0 || this.#takers.length < before;
  }

  endRest(since: Slot, delayMs: number): boolean {
    const rest = this.#resting.get(restKey(since, delayMs));
    for (const id of rest?.ids ?? []) {
      const message = this.get(id);
      if (message !== null) this.#move(message, { type: 'ready' });
    }
    return rest !== undefined;
  }

  /** Answers how many. Those that a program has stay. */
  purge(failedOnly: boolean): number {
    const gone = [...this.messages].filter(({ place }) =>
      failedOnly ? place.type === 'failed' : place.type !== 'taken',
    );
    for (const message of gone) {
      this.#remove(message);
      this.#keys.delete(message.key);
    }
    return gone.length;
  }

  retry(ids: readonly number[] | null): number {
    const failed = [...(ids ?? this.#messages.keys())]
      .flatMap((id) => this.get(id) ?? [])
      .filter(({ place }) => place.type === 'failed');
    for (const message of failed) this.#move({ ...message, tries: 0 }, { type: 'ready' });
    return failed.length;
  }

  /** Gives what is ready to those that wait, in turn. */
  deliver(moment: QueueMoment): readonly Taken[] {
    const given: Taken[] = [];
    while (this.#takers.length > 0) {
      const message = this.#nextReady();
      const taker = message === null ? undefined : this.#takers.shift();
      if (message === null || taker === undefined) break;
      given.push(this.#give(message, taker, moment));
    }
    return given;
  }

  /** The message that this program has; it is told again whoever asks again. */
  heldBy(taker: Taker): Taken | null {
    const held = this.#heldBy(taker);
    if (held?.place.type !== 'taken') return null;
    return { ...taker, queue: this.name, message: held.id, token: held.place.token };
  }

  toSnapshot(): QueueSnapshot {
    return {
      name: this.name,
      nextId: this.#nextId,
      messages: [...this.messages],
      takers: this.#takers,
      doneKeys: this.#doneKeys,
      done: this.#done,
    };
  }

  static restore({ name, nextId, messages, takers, doneKeys, done }: QueueSnapshot): Queue {
    const queue = new Queue(name);
    queue.#nextId = nextId;
    queue.#takers = [...takers];
    queue.#doneKeys = [...doneKeys];
    queue.#done = done;
    for (const message of messages) {
      queue.#hold(message);
      queue.#weigh(message, 1);
    }
    for (const key of [...doneKeys, ...messages.map((message) => message.key)]) if (key !== '') queue.#keys.add(key);
    return queue;
  }

  #give(message: QueueMessage, taker: Taker, { slot, at }: QueueMoment): Taken {
    const token = fencingToken(slot);
    this.#move({ ...message, tries: message.tries + 1 }, { type: 'taken', ...taker, token, at });
    return { ...taker, queue: this.name, message: message.id, token };
  }

  #heldBy(taker: Taker): QueueMessage | null {
    return this.get(this.#taken.get(takerKey(taker)) ?? 0);
  }

  /** Those that were taken away are still among the turns. */
  #nextReady(): QueueMessage | null {
    for (let id = this.#ready.take(); id !== null; id = this.#ready.take()) {
      const message = this.get(id);
      if (message?.place.type === 'ready') return message;
    }
    return null;
  }

  #lose(message: QueueMessage, loss: SessionLoss, moment: QueueMoment): void {
    const { tries, reason } = message;
    if (loss === 'closed') return this.#move({ ...message, tries: tries - 1 }, { type: 'ready' });
    const delayMs = loss === 'legacy' ? 0 : restMs(tries);
    if (loss === 'expired' && (tries === 1 || reason !== machineLostReason))
      this.#move({ ...message, reason: machineLostReason }, { type: 'resting', since: moment.slot, delayMs });
    else this.#fail(message, machineLostReason, delayMs, moment);
  }

  #fail(message: QueueMessage, reason: string, delayMs: number, { slot, at }: QueueMoment): void {
    const isOver = message.tries > message.retries;
    const rest: MessagePlace = delayMs === 0 ? { type: 'ready' } : { type: 'resting', since: slot, delayMs };
    this.#move({ ...message, reason }, isOver ? { type: 'failed', at } : rest);
  }

  #move(message: QueueMessage, place: MessagePlace): void {
    this.#letGo(message);
    this.#hold({ ...message, place });
  }

  #hold(message: QueueMessage): void {
    const { id, priority, place } = message;
    this.#messages.set(id, message);
    this.blocks.set(blockOf(id), null);
    this.#counts[place.type] += 1;
    if (place.type === 'ready') this.#ready.add(id, priority);
    else if (place.type === 'taken') this.#taken.set(takerKey(place), id);
    else if (place.type === 'resting') {
      const key = restKey(place.since, place.delayMs);
      const rest = this.#resting.get(key) ?? { since: place.since, delayMs: place.delayMs, ids: new Set<number>() };
      rest.ids.add(id);
      this.#resting.set(key, rest);
    }
  }

  /** Undoes what `#hold` notes beside the message itself. */
  #letGo({ id, place }: QueueMessage): void {
    this.#counts[place.type] -= 1;
    if (place.type === 'taken') this.#taken.delete(takerKey(place));
    if (place.type !== 'resting') return;
    const key = restKey(place.since, place.delayMs);
    const rest = this.#resting.get(key);
    rest?.ids.delete(id);
    if (rest?.ids.size === 0) this.#resting.delete(key);
  }

  #remove(message: QueueMessage): void {
    this.#letGo(message);
    this.#messages.delete(message.id);
    this.blocks.set(blockOf(message.id), null);
    this.#weigh(message, -1);
    if (this.#messages.size === 0) this.#ready.clear();
  }

  #weigh(message: Pick<QueueMessage, 'body' | 'key' | 'large'>, sign: 1 | -1): void {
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
