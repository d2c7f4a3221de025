import { fail, FailureError, unwrapResult } from '../../../shared/domain/failure.ts';
import { kvKey, slot, type NodeId, type SwarmId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { TopicOrder } from '../../../shared/domain/topic-order.ts';
import { msg } from '../../../shared/language/msg.ts';
import { revisionOf, type KvChange } from '../../core/kv/records.ts';
import { level34 } from '../../core/levels/feature-levels.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { TopicOrderBuffer, type TopicDelivery, type TopicPost } from '../../core/topics/topic-order-buffer.ts';
import type { RequestOf } from '../../formats/request-type.ts';
import { postsPerMessageMax, requests } from '../../formats/requests.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Signer } from '../../swarm/signature.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { Replica } from '../replica/replica.ts';
import {
  bodyBytesMax,
  checkBodySize,
  decodePosts,
  encodePost,
  isUnordered,
  messageOf,
  parseSignedPosts,
  signPosts,
  unorderedSource,
  type AddressedPost,
} from './post-codec.ts';
import { SubscriberCounts } from './subscriber-counts.ts';
import { sequenceSourceOf, totalCountFields } from './topic-cursor.ts';
import { TopicHistory, type TopicHistoryItem } from './topic-history.ts';

export const postsTopic = 'skein/posts/1';
/** Posts with the order `total` are stored as changes of one key per topic. */
const keyPrefix = 'skein/topics/';

const topicsMax = 200;
/** Items buffered for a slow subscriber. Beyond this, it misses the oldest. */
const unreadMax = 5_000;
const reviewMs = 200;
const firstPollMs = 500;
const idlePollMs = 5_000;
/**
 * For this long after the last post, every idle poll asks another machine for missed posts; afterwards only one poll
 * per such period does. A lost post may have no successor that reveals the gap.
 */
const activeWindowMs = 60_000;
/** How many machines are asked for missed posts, since any one of them may lack some too. */
const catchUpPeersMax = 2;

interface Topic {
  readonly feed: TopicOrderBuffer;
  readonly history: TopicHistory;
  readonly listeners: Set<(item: TopicHistoryItem) => void>;
  /** The number of this machine's latest ordered post; `unordered` counts its unordered ones. */
  number: number;
  unordered: number;
}

export interface TopicsOptions {
  readonly signer: Signer;
  readonly swarm: SwarmId;
  /** Identifies this run of this node. */
  readonly source: string;
  readonly broadcast: Broadcast;
  readonly rpc: PeerRpc;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connected: () => readonly NodeId[];
  readonly roleOf: (node: NodeId) => Role | null;
  readonly changed: () => void;
}

/**
 * Publish/subscribe among members. Every machine retains the latest posts of all topics, for its subscribers and for
 * machines that were offline.
 */
export class Topics {
  readonly listeners: SubscriberCounts;
  readonly #options: TopicsOptions;
  readonly #topics = new Map<string, Topic>();
  /** Posts received before the first catch-up; null afterwards. */
  #bufferedPosts: AddressedPost[] | null = [];
  /** The posts of this turn of the event loop, which share one signature. */
  #batch: { name: string; order: TopicOrder; bodies: string[]; bytes: number; firstNumber: Promise<number> } | null =
    null;
  #wasAlone = true;
  #lastPostAt: Instant;
  #lastCatchUpAt: Instant;
  #roundRobin = 0;
  #isPollingFast = false;
  #isStopped = false;
  #revision = 0;
  #cancel: (() => void) | null = null;
  #unsubscribe: (() => void) | null = null;

  constructor(options: TopicsOptions) {
    this.#options = options;
    this.#lastPostAt = this.#lastCatchUpAt = options.clock.now();
    options.broadcast.subscribe(postsTopic, (from, bytes) => {
      for (const received of decodePosts(options.swarm, bytes, from))
        if (this.#mayPublish(received)) this.#accept(received);
    });
    options.rpc.serve(requests.missedPosts, ({ marks }) => ({ posts: this.#postsAfter(marks) }));
    this.listeners = new SubscriberCounts({
      ...{ self: options.signer.id, rpc: options.rpc, connected: options.connected },
      countHere: (name) => this.#topics.get(name)?.listeners.size ?? 0,
    });
  }

  start(): void {
    const { replica } = this.#options;
    this.#readAll();
    this.#unsubscribe = replica.onEvent((event) => this.#applied(event));
    this.#schedulePoll(firstPollMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
    this.#unsubscribe?.();
  }

  /** This machine's history of each topic, by name. */
  get histories(): ReadonlyMap<string, TopicHistory> {
    return new Map([...this.#topics].map(([name, { history }]) => [name, history]));
  }

  /** The cursor of a subscriber that starts before the retained posts. */
  cursorBeforeHistory(name: string): Record<string, number> {
    const { feed, history } = this.#topic(name);
    const retained = new Set(history.items.map((item) => item.type === 'post' && sequenceSourceOf(item)));
    const total = this.#options.replica.state().kv.get(kvKey(`${keyPrefix}${name}`));
    const marks = Object.entries(feed.marks).filter(([source]) => !retained.has(source));
    return { ...Object.fromEntries(marks), ...totalCountFields(0, total?.version ?? 0) };
  }

  /** Returns the post's number. Throws if publication cannot be confirmed. */
  async publish(name: string, body: string, order: TopicOrder, signal: AbortSignal): Promise<number> {
    const { signer, replica, roleOf } = this.#options;
    const { id: self } = signer;
    if (roleOf(self) === 'observer')
      throw new FailureError(fail('not-authorised', msg('messaging.observersMayNotPublish')).failure);
    if (order === 'total') {
      const put = { type: 'put', key: kvKey(`${keyPrefix}${name}`), value: body, session: null } as const;
      const command = {
        type: 'kv-transacted',
        by: self,
        compares: [],
        thenOperations: [put],
        elseOperations: [],
      } as const;
      const answer = unwrapResult(await replica.propose(command, { signal, isWithdrawable: true }));
      return answer.type === 'kv-transacted' ? answer.revision : 0;
    }
    const bytes = checkBodySize(body) + ','.length;
    const postsMax = replica.state().levels.level >= level34 ? postsPerMessageMax : 1;
    let batch = this.#batch;
    if (
      batch?.name !== name ||
      batch.order !== order ||
      batch.bodies.length >= postsMax ||
      batch.bytes + bytes > bodyBytesMax
    ) {
      const bodies: string[] = [];
      const firstNumber = new Promise((resolve) => setImmediate(resolve)).then(() => {
        if (this.#batch?.bodies === bodies) this.#batch = null;
        return this.#send(name, order, bodies);
      });
      batch = this.#batch = { name, order, bodies, bytes: 0, firstNumber };
    }
    batch.bytes += bytes;
    const position = batch.bodies.push(body) - 1;
    return (await batch.firstNumber) + position;
  }

  /** Signs and broadcasts posts as one message. Returns the number of the first. */
  #send(name: string, order: TopicOrder, bodies: readonly string[]): number {
    const { signer, swarm, source, broadcast, clock } = this.#options;
    const topic = this.#topic(name);
    const after = order === 'causal' ? topic.feed.marks : {};
    const number = (topic[order === 'none' ? 'unordered' : 'number'] += bodies.length) - bodies.length + 1;
    const draft = {
      sender: signer.id,
      source: order === 'none' ? unorderedSource(source) : source,
      number,
      at: clock.wall(),
      after,
    };
    const posts = signPosts(signer, swarm, name, { ...draft, body: bodies.length === 1 ? bodies.join() : bodies });
    if (posts[0] !== undefined) broadcast.publish(postsTopic, encodePost(posts[0]));
    for (const { post } of posts)
      if (order === 'none') this.#deliverUnordered(name, post);
      else this.#deliver(name, topic.feed.accept(post, clock.now()));
    return number;
  }

  /**
   * Yields batches of a topic's items from the position that `from` returns, and new ones as they arrive, until `signal` aborts. A
   * number is a count of items dropped unread.
   */
  async *listen(
    name: string,
    from: (history: TopicHistory) => number,
    signal: AbortSignal,
  ): AsyncGenerator<readonly (TopicHistoryItem | number | 'listening')[]> {
    const topic = this.#topic(name);
    let wake = (): void => undefined;
    const stop = (): void => wake();
    const unread = topic.history.from(from(topic.history));
    let dropped = 0;
    const listener = (item: TopicHistoryItem): void => {
      if (unread.push(item) > unreadMax) dropped += unread.splice(0, postsPerMessageMax).length;
      wake();
    };
    topic.listeners.add(listener);
    signal.addEventListener('abort', stop, { once: true });
    try {
      yield ['listening'];
      while (!signal.aborted) {
        if (unread.length === 0) await new Promise<void>((resolve) => (wake = resolve));
        const items = [...(dropped > 0 ? [dropped] : []), ...unread.splice(0, postsPerMessageMax)];
        dropped = 0;
        yield items;
      }
    } finally {
      signal.removeEventListener('abort', stop);
      topic.listeners.delete(listener);
    }
  }

  #mayPublish({ post: { sender } }: AddressedPost): boolean {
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
    const topic: Topic = {
      feed: new TopicOrderBuffer(),
      history: new TopicHistory(),
      listeners: new Set(),
      number: 0,
      unordered: 0,
    };
    this.#topics.set(name, topic);
    return topic;
  }

  #accept({ topic: name, post }: AddressedPost): void {
    const { source } = this.#options;
    if (isUnordered(post)) {
      if (post.source !== unorderedSource(source)) this.#deliverUnordered(name, post);
      return;
    }
    if (this.#bufferedPosts !== null) return void this.#bufferedPosts.push({ topic: name, post });
    if (post.source === source) return;
    const { feed } = this.#topic(name);
    // The source may have begun while this machine was away, so its earlier posts are fetched first.
    feed.trackSource(post.source);
    this.#deliver(name, feed.accept(post, this.#options.clock.now()));
    if (feed.isWaiting && !this.#isPollingFast) this.#schedulePoll(reviewMs);
  }

  /** The signed post is not retained, because unordered posts are never served in a catch-up. */
  #deliverUnordered(name: string, post: TopicPost): void {
    this.#append(name, { type: 'post', order: 'none', post: null, ...displayFields(post) });
  }

  #deliver(name: string, news: readonly TopicDelivery[]): void {
    for (const one of news) {
      if (one.type === 'missed') this.#append(name, one);
      else {
        const { post } = one;
        const order = Object.keys(post.after).length === 0 ? 'sender' : 'causal';
        this.#append(name, { type: 'post', order, post, ...displayFields(post) });
      }
    }
  }

  #append(name: string, item: TopicHistoryItem): void {
    const { history, listeners } = this.#topic(name);
    history.add(item);
    this.#lastPostAt = this.#options.clock.now();
    for (const listener of listeners) listener(item);
    this.#options.changed();
  }

  #applied(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#readAll();
    if (event.type !== 'applied') return;
    for (const change of event.events) if (change.type === 'kv-changed') this.#read(change.changes);
  }

  /** Reads all key changes that the log still has and this machine has not read yet. */
  #readAll(): void {
    const { kv } = this.#options.replica.state();
    const from = slot(Math.max(kv.oldestRevision, this.#revision + 1));
    this.#read(kv.changesFrom(from, Number.MAX_SAFE_INTEGER) ?? []);
  }

  #read(changes: readonly KvChange[]): void {
    for (const change of changes) {
      this.#revision = Math.max(this.#revision, revisionOf(change));
      if (change.type !== 'put' || !change.entry.key.startsWith(keyPrefix)) continue;
      const { key, by: sender, at, revision: number, value: body, version: totalCount } = change.entry;
      this.#append(key.slice(keyPrefix.length), {
        type: 'post',
        order: 'total',
        post: null,
        sender,
        at,
        number,
        body,
        totalCount,
      });
    }
  }

  /**
   * Schedules a poll that catches up from other machines: after starting or being alone, and whenever posts are
   * missing.
   */
  #schedulePoll(afterMs: number): void {
    const { clock, connected, logger } = this.#options;
    this.#cancel?.();
    this.#isPollingFast = afterMs === reviewMs;
    this.#cancel = clock.setTimer(afterMs, () => {
      const isAlone = connected().length === 0;
      const mustCatchUp = !isAlone && this.#wasAlone;
      this.#wasAlone = isAlone;
      const now = clock.now();
      if (mustCatchUp) this.#lastPostAt = now;
      const isWaiting = [...this.#topics.values()].some(({ feed }) => feed.isWaiting);
      const isDue =
        now - this.#lastCatchUpAt >= (now - this.#lastPostAt < activeWindowMs ? idlePollMs : activeWindowMs);
      const asked =
        mustCatchUp || isWaiting ? this.#catchUp(catchUpPeersMax) : isDue ? this.#catchUp(1) : Promise.resolve();
      void asked
        .catch((cause: unknown) => logger.debug('could not fetch missed posts', { cause: String(cause) }))
        .finally(() => {
          // A live post accepted before the first catch-up would hide the earlier posts of its sender for good.
          if (!isAlone) {
            const early = this.#bufferedPosts ?? [];
            this.#bufferedPosts = null;
            for (const one of early) this.#accept(one);
          }
          for (const [name, { feed }] of this.#topics) this.#deliver(name, feed.drain(now));
          if (this.#isStopped) return;
          const isStillWaiting = [...this.#topics.values()].some(({ feed }) => feed.isWaiting);
          this.#schedulePoll(isStillWaiting ? reviewMs : isAlone ? firstPollMs : idlePollMs);
        });
    });
  }

  /** Asks `count` other machines for missed posts, in round-robin order. */
  async #catchUp(count: number): Promise<void> {
    const { rpc, connected, swarm, clock } = this.#options;
    this.#lastCatchUpAt = clock.now();
    const nodes = connected();
    const first = this.#roundRobin++ % Math.max(1, nodes.length);
    const marks = Object.fromEntries([...this.#topics].map(([name, { feed }]) => [name, feed.marks]));
    for (const node of [...nodes.slice(first), ...nodes.slice(0, first)].slice(0, count)) {
      const { posts } = await rpc.ask(requests.missedPosts, node, { marks });
      for (const post of posts.flatMap((value) => parseSignedPosts(swarm, value)))
        if (this.#mayPublish(post)) this.#acceptCaughtUp(post);
    }
  }

  /** Accepts a post from a catch-up. An evicted topic is not recreated this way, or each catch-up would evict another. */
  #acceptCaughtUp({ topic: name, post }: AddressedPost): void {
    const { source, clock } = this.#options;
    const hasCapacity = this.#topics.has(name) || this.#topics.size < topicsMax;
    if (hasCapacity && post.source !== source && !isUnordered(post))
      this.#deliver(name, this.#topic(name).feed.accept(post, clock.now()));
  }

  /** The posts that another member has not read yet, as many as fit in a response. */
  #postsAfter(marks: RequestOf<typeof requests.missedPosts>['marks']): object[] {
    const { bytesMax } = requests.missedPosts.response;
    const posts: object[] = [];
    let bytes = JSON.stringify({ posts }).length;
    for (const [topic, { history }] of this.#topics) {
      const read = marks[topic];
      for (const item of history.items) {
        if (item.type !== 'post' || item.post === null) continue;
        const { source, number } = item.post;
        if ((read?.[source] ?? 0) >= number) continue;
        const message = messageOf({ topic, post: item.post });
        if (message === posts.at(-1)) continue;
        if (bytes <= bytesMax) bytes += encodePost({ topic, post: item.post }).length + ','.length;
        if (bytes > bytesMax) break;
        posts.push(message);
      }
    }
    return posts;
  }
}

const displayFields = ({ sender, at, number, body }: AddressedPost['post']) => ({ sender, at, number, body });
