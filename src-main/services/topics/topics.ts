import { FailureError, fail, valueOf } from '../../../shared/domain/failure.ts';
import { kvKey, slot, type NodeId, type SwarmId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { TopicOrder } from '../../../shared/domain/topic-order.ts';
import { revisionOf, type KvChange } from '../../core/kv/records.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { Feed, type News, type Post } from '../../core/topics/feed.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { Signer } from '../../swarm/signature.ts';
import type { Replica } from '../log/replica.ts';
import { isRecord, StreamReader, writeMessage } from '../common/stream-messages.ts';
import {
  checkBodySize,
  heardPost,
  isMarks,
  isUnordered,
  postBytes,
  readPost,
  signPost,
  unorderedSource,
  type Addressed,
} from './posts.ts';
import { Listeners } from './listeners.ts';
import { Shelf, type Shown } from './shelf.ts';

export const postsTopic = 'skein/posts/1';
const streamName = 'posts';
/** Posts of the order `total` are the changes of one key for each topic. */
const keyPrefix = 'skein/topics/';

const topicsMax = 200;
const reviewMs = 200;
const firstLookMs = 500;
const calmMs = 5_000;
/** So long after the last news, others are asked at each calm look, and once in such a time later: a lost post may have no successor that shows it. */
const livelyMs = 60_000;
const answerWithinMs = 5_000;
const requestBytesMax = 256 * 1_024;
const answerBytesMax = 8 * 1_024 * 1_024;
/** Machines that are asked for what this one missed: any may lack something itself. */
const askedMax = 2;

interface Topic {
  readonly feed: Feed;
  readonly shelf: Shelf;
  readonly listeners: Set<() => void>;
  /** Of this machine's latest post, and of the latest without an order. */
  number: number;
  unordered: number;
}

export interface TopicsOptions {
  readonly signer: Signer;
  readonly swarm: SwarmId;
  /** This run of this machine. */
  readonly source: string;
  readonly broadcast: Broadcast;
  readonly streams: ByteStreams;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connected: () => readonly NodeId[];
  readonly roleOf: (node: NodeId) => Role | null;
  readonly changed: () => void;
}

/** What members tell whoever listens. Every machine keeps the latest of all topics, for readers and for those that were away. */
export class Topics {
  readonly listeners: Listeners;
  readonly #options: TopicsOptions;
  readonly #topics = new Map<string, Topic>();
  /** What came in before this machine had asked what there was. */
  #early: Addressed[] | null = [];
  #wasAlone = true;
  #newsAt: Instant;
  #askedAt: Instant;
  #turn = 0;
  #isHurried = false;
  #isStopped = false;
  #revision = 0;
  #cancel: (() => void) | null = null;
  #unsubscribe: (() => void) | null = null;

  constructor(options: TopicsOptions) {
    this.#options = options;
    this.#newsAt = this.#askedAt = options.clock.now();
    options.broadcast.subscribe(postsTopic, (_from, bytes) => {
      const heard = heardPost(options.swarm, bytes);
      if (heard !== null && this.#maySpeak(heard)) this.#accept(heard);
    });
    options.streams.handle(streamName, (stream) => this.#serve(stream));
    this.listeners = new Listeners({
      ...{ self: options.signer.id, streams: options.streams, connected: options.connected },
      countHere: (name) => this.#topics.get(name)?.listeners.size ?? 0,
    });
  }

  start(): void {
    const { replica } = this.#options;
    this.#readAll();
    this.#unsubscribe = replica.onEvent((event) => this.#applied(event));
    this.#look(firstLookMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
    this.#unsubscribe?.();
  }

  /** By name: what this machine has of them. */
  get shelves(): ReadonlyMap<string, Shelf> {
    return new Map([...this.#topics].map(([name, { shelf }]) => [name, shelf]));
  }

  /** Answers the number of the post. Throws where it cannot be told that it is out. */
  async publish(name: string, body: string, order: TopicOrder, signal: AbortSignal): Promise<number> {
    const { signer, swarm, source, broadcast, replica, clock, roleOf } = this.#options;
    const { id: self } = signer;
    if (roleOf(self) === 'observer')
      throw new FailureError(fail('not-authorised', 'Observers may read topics, and publish nothing.').failure);
    if (order === 'total') {
      const put = { type: 'put', key: kvKey(`${keyPrefix}${name}`), value: body, session: null } as const;
      const command = {
        type: 'kv-transacted',
        by: self,
        compares: [],
        thenOperations: [put],
        elseOperations: [],
      } as const;
      const answer = valueOf(await replica.propose(command, { signal }));
      return answer.type === 'kv-transacted' ? answer.revision : 0;
    }
    checkBodySize(body);
    const topic = this.#topic(name);
    const after = order === 'causal' ? topic.feed.marks : {};
    const place =
      order === 'none'
        ? { source: unorderedSource(source), number: ++topic.unordered }
        : { source, number: ++topic.number };
    const draft = { sender: self, ...place, at: clock.wall(), after, body };
    const post = signPost(signer, swarm, name, draft);
    broadcast.publish(postsTopic, postBytes({ topic: name, post }));
    if (order === 'none') this.#showAtOnce(name, post);
    else this.#show(name, topic.feed.accept(post, clock.now()));
    return post.number;
  }

  /** News from that number on, as they come, until `signal` aborts. */
  async *listen(
    name: string,
    from: (shelf: Shelf) => number,
    signal: AbortSignal,
  ): AsyncGenerator<Shown | number | 'listening'> {
    const topic = this.#topic(name);
    let wake = (): void => undefined;
    const listener = (): void => wake();
    topic.listeners.add(listener);
    signal.addEventListener('abort', listener, { once: true });
    let next = from(topic.shelf);
    try {
      yield 'listening';
      while (!signal.aborted) {
        const more = new Promise<void>((resolve) => (wake = resolve));
        const { items, gone } = topic.shelf.from(next);
        if (gone > 0) yield gone;
        next += gone;
        for (const item of items) {
          yield item;
          next += 1;
        }
        if (items.length === 0) await more;
      }
    } finally {
      signal.removeEventListener('abort', listener);
      topic.listeners.delete(listener);
    }
  }

  #maySpeak({ post: { sender } }: Addressed): boolean {
    const role = this.#options.roleOf(sender);
    return role !== null && role !== 'observer';
  }

  #topic(name: string): Topic {
    const known = this.#topics.get(name);
    if (known !== undefined) return known;
    if (this.#topics.size >= topicsMax) {
      const quiet = [...this.#topics].find(([, { listeners }]) => listeners.size === 0);
      if (quiet !== undefined) this.#topics.delete(quiet[0]);
    }
    const topic: Topic = { feed: new Feed(), shelf: new Shelf(), listeners: new Set(), number: 0, unordered: 0 };
    this.#topics.set(name, topic);
    return topic;
  }

  #accept({ topic: name, post }: Addressed): void {
    const { source } = this.#options;
    if (isUnordered(post)) {
      if (post.source !== unorderedSource(source)) this.#showAtOnce(name, post);
      return;
    }
    if (this.#early !== null) return void this.#early.push({ topic: name, post });
    if (post.source === source) return;
    const { feed } = this.#topic(name);
    this.#show(name, feed.accept(post, this.#options.clock.now()));
    if (feed.isWaiting && !this.#isHurried) this.#look(reviewMs);
  }

  /** Without the post itself, which nobody is to be given later. */
  #showAtOnce(name: string, post: Post): void {
    this.#put(name, { type: 'post', order: 'none', post: null, ...pick(post) });
  }

  #show(name: string, news: readonly News[]): void {
    for (const one of news) {
      if (one.type === 'missed') this.#put(name, one);
      else {
        const { post } = one;
        const order = Object.keys(post.after).length === 0 ? 'sender' : 'causal';
        this.#put(name, { type: 'post', order, post, ...pick(post) });
      }
    }
  }

  #put(name: string, item: Shown): void {
    const { shelf, listeners } = this.#topic(name);
    shelf.add(item);
    this.#newsAt = this.#options.clock.now();
    for (const wake of listeners) wake();
    this.#options.changed();
  }

  #applied(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#readAll();
    if (event.type !== 'applied') return;
    for (const change of event.events) if (change.type === 'kv-changed') this.#read(change.changes);
  }

  /** All that the log still has and this machine has not read. */
  #readAll(): void {
    const { kv } = this.#options.replica.state();
    const from = slot(Math.max(kv.oldestRevision, this.#revision + 1));
    this.#read(kv.changesFrom(from, Number.MAX_SAFE_INTEGER) ?? []);
  }

  #read(changes: readonly KvChange[]): void {
    for (const change of changes) {
      this.#revision = Math.max(this.#revision, revisionOf(change));
      if (change.type !== 'put' || !change.entry.key.startsWith(keyPrefix)) continue;
      const { key, by: sender, at, revision: number, value: body } = change.entry;
      this.#put(key.slice(keyPrefix.length), { type: 'post', order: 'total', post: null, sender, at, number, body });
    }
  }

  /** Asks the others when this machine is new here or was alone, and for what is missing in between. */
  #look(afterMs: number): void {
    const { clock, connected, logger } = this.#options;
    this.#cancel?.();
    this.#isHurried = afterMs === reviewMs;
    this.#cancel = clock.setTimer(afterMs, () => {
      const isAlone = connected().length === 0;
      const mustCatchUp = !isAlone && this.#wasAlone;
      this.#wasAlone = isAlone;
      const now = clock.now();
      if (mustCatchUp) this.#newsAt = now;
      const isWaiting = [...this.#topics.values()].some(({ feed }) => feed.isWaiting);
      const isDue = now - this.#askedAt >= (now - this.#newsAt < livelyMs ? calmMs : livelyMs);
      const asked = mustCatchUp || isWaiting ? this.#catchUp(askedMax) : isDue ? this.#catchUp(1) : Promise.resolve();
      void asked
        .catch((cause: unknown) => logger.debug('posts that were missed could not be had', { cause: String(cause) }))
        .finally(() => {
          // A live post accepted before the first catch-up would hide the earlier posts of its sender for good.
          if (!isAlone) {
            const early = this.#early ?? [];
            this.#early = null;
            for (const one of early) this.#accept(one);
          }
          for (const [name, { feed }] of this.#topics) this.#show(name, feed.review(now));
          if (this.#isStopped) return;
          const isStillWaiting = [...this.#topics.values()].some(({ feed }) => feed.isWaiting);
          this.#look(isStillWaiting ? reviewMs : isAlone ? firstLookMs : calmMs);
        });
    });
  }

  /** Asks that many others, in turn. */
  async #catchUp(count: number): Promise<void> {
    const { streams, connected, swarm, clock } = this.#options;
    this.#askedAt = clock.now();
    const nodes = connected();
    const first = this.#turn++ % Math.max(1, nodes.length);
    const marks = Object.fromEntries([...this.#topics].map(([name, { feed }]) => [name, feed.marks]));
    for (const node of [...nodes.slice(first), ...nodes.slice(0, first)].slice(0, count)) {
      const stream = await streams.open(node, streamName, { timeoutMs: answerWithinMs });
      try {
        await writeMessage(stream, { marks });
        const answer = await new StreamReader(stream).message(answerBytesMax);
        const posts = isRecord(answer) && Array.isArray(answer['posts']) ? answer['posts'] : [];
        for (const post of posts.flatMap((value) => readPost(swarm, value) ?? []))
          if (this.#maySpeak(post)) this.#take(post);
        await stream.closeWrite();
      } catch (error) {
        stream.abort('no posts came');
        throw error;
      }
    }
  }

  /** From somebody who kept it. A topic that had to go here does not come back so, or another would go for it each time. */
  #take({ topic: name, post }: Addressed): void {
    const { source, clock } = this.#options;
    const hasRoom = this.#topics.has(name) || this.#topics.size < topicsMax;
    if (hasRoom && post.source !== source && !isUnordered(post))
      this.#show(name, this.#topic(name).feed.accept(post, clock.now()));
  }

  /** Tells another member what it has not read yet. */
  async #serve(stream: ByteStream): Promise<void> {
    const request = await new StreamReader(stream).message(requestBytesMax);
    const marks = isRecord(request) && isRecord(request['marks']) ? request['marks'] : {};
    const posts: object[] = [];
    let bytes = JSON.stringify({ posts }).length;
    for (const [topic, { shelf }] of this.#topics) {
      const read = marks[topic];
      for (const item of shelf.items) {
        if (item.type !== 'post' || item.post === null) continue;
        const { source, number } = item.post;
        if (isMarks(read) && (read[source] ?? 0) >= number) continue;
        if (bytes <= answerBytesMax) bytes += postBytes({ topic, post: item.post }).length + ','.length;
        if (bytes > answerBytesMax) break;
        posts.push({ topic, ...item.post });
      }
    }
    await writeMessage(stream, { posts });
    await stream.closeWrite();
  }
}

const pick = ({ sender, at, number, body }: Addressed['post']) => ({ sender, at, number, body });
