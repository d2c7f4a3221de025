import { FailureError, unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import { kvKey, ownerOf, slot, type NodeId, type SwarmId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { TopicOrder } from '../../../shared/domain/topic-order.ts';
import { msg } from '../../../shared/language/msg.ts';
import { revisionOf, type KvChange } from '../../core/kv/records.ts';
import { prefixRange } from '../../core/kv/sorted-keys.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { TopicOrderBuffer, type TopicDelivery, type TopicPost } from '../../core/topics/topic-order-buffer.ts';
import type { RequestOf } from '../../formats/request-type.ts';
import { postsPerMessageMax, requests } from '../../formats/requests.ts';
import { postSourcesMax } from '../../formats/swarm-requests.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Signer } from '../../swarm/signature.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { Replica } from '../replica/replica.ts';
import { EarlyPosts } from './early-posts.ts';
import { LastPosts } from './last-posts.ts';
import { OwnPosts, type OwnPostsOptions } from './own-posts.ts';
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
import { PostNumbers } from './post-numbers.ts';
import { SubscriberCounts } from './subscriber-counts.ts';
import type { Subscription } from './subscription.ts';
import { rememberedTopicsMax, TopicHistory, topicsMax, type TopicHistoryItem } from './topic-history.ts';

export const postsTopic = 'skein/posts/1';
/** Posts with the order `total` are stored as changes of one key per topic. */
const keyPrefix = 'skein/topics/';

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
}

type Marks = RequestOf<typeof requests.missedPosts>['marks'];

export interface TopicsOptions {
  readonly signer: Signer;
  readonly swarm: SwarmId;
  /** Identifies this run of this node. */
  readonly source: string;
  /** Stores this machine's posts. */
  readonly log: OwnPostsOptions['log'];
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
 * machines that were offline. Only the publisher stores a post on disk.
 */
export class Topics {
  readonly listeners: SubscriberCounts;
  readonly #options: TopicsOptions;
  readonly #topics = new Map<string, Topic>();
  /** Evicted topics keep their marks, so that their posts are not fetched and delivered again. */
  readonly #evicted = new Map<string, TopicOrderBuffer>();
  /** The marks of fetched posts for which there was no room. They are fetched again only once they are wanted. */
  readonly #declined = new Map<string, Record<string, number>>();
  readonly #subscriptions = new Set<Subscription>();
  readonly #own: OwnPosts;
  readonly #lastOfOthers = new LastPosts();
  readonly #numbers = { ordered: new PostNumbers(), unordered: new PostNumbers() };
  /** Members that may have posts that no other machine has. */
  readonly #toAsk = new Set<NodeId>();
  readonly #earlyPosts = new EarlyPosts();
  /** The posts of this turn of the event loop, which share one signature. */
  #batch: { name: string; order: TopicOrder; bodies: string[]; bytes: number; firstNumber: Promise<number> } | null =
    null;
  #wereConnected: readonly NodeId[] = [];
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
    this.#own = new OwnPosts({ ...options, self: options.signer.id });
    this.#lastPostAt = this.#lastCatchUpAt = options.clock.now();
    const receive = (from: NodeId, bytes: Uint8Array): void => {
      for (const received of decodePosts(options.swarm, bytes, from))
        if (this.#mayPublish(received)) this.#accept(received);
    };
    options.broadcast.subscribe(postsTopic, receive, { passOn: true });
    options.rpc.serve(requests.missedPosts, ({ marks }, { peer }) => {
      if (this.#lacksPostsOf(peer, marks)) this.#toAsk.add(peer);
      return { posts: this.#postsAfter(marks) };
    });
    this.listeners = new SubscriberCounts({
      self: options.signer.id,
      rpc: options.rpc,
      connected: options.connected,
      countHere: (name) => this.#subscribersOf(name).length,
    });
  }

  /** Puts the posts of earlier runs into the history. */
  async restore(): Promise<void> {
    for (const post of await this.#own.load()) this.#acceptPast(post);
  }

  start(): void {
    const { replica } = this.#options;
    this.#readAll();
    this.#unsubscribe = replica.onEvent((event) => this.#applied(event));
    this.#schedulePoll(firstPollMs);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancel?.();
    this.#unsubscribe?.();
    await this.#batch?.firstNumber.catch(() => undefined);
    await this.#own.close();
  }

  /** This machine's history of each topic, by name. */
  get histories(): ReadonlyMap<string, TopicHistory> {
    return new Map([...this.#topics].map(([name, { history }]) => [name, history]));
  }

  /** Gives a subscription the history that it asks for, and new items until the returned function is called. */
  subscribe(subscription: Subscription): () => void {
    const { topic, prefix, sinceMs, from, cursor } = subscription.request;
    if (prefix !== true) {
      // Without its marks, an evicted topic's history is fetched again.
      if (sinceMs > 0 || from !== undefined || cursor !== undefined) this.#evicted.delete(topic);
      this.#topic(topic);
    }
    const { kv } = this.#options.replica.state();
    const inLog = kv.list(prefixRange(keyPrefix + topic), kv.size).map(({ key }) => key.slice(keyPrefix.length));
    for (const name of new Set([...this.#topics.keys(), ...this.#evicted.keys(), ...inLog])) {
      if (!subscription.follows(name)) continue;
      const history = this.#topics.get(name)?.history ?? new TopicHistory();
      subscription.replay(
        name,
        history,
        this.#feedOf(name)?.marks ?? {},
        kv.get(kvKey(keyPrefix + name))?.version ?? 0,
      );
    }
    this.#subscriptions.add(subscription);
    if ([...this.#declined.keys()].some((name) => subscription.follows(name)))
      for (const node of this.#options.connected()) this.#toAsk.add(node);
    return () => this.#subscriptions.delete(subscription);
  }

  /** Returns the post's number. Throws if publication cannot be confirmed. */
  async publish(name: string, body: string, order: TopicOrder, signal: AbortSignal): Promise<number> {
    const { signer, replica, roleOf } = this.#options;
    const { id: self } = signer;
    if (roleOf(self) === 'observer') throw failureError('not-authorised', msg('messaging.observersMayNotPublish'));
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
    if (this.#isStopped) throw failureError('cancelled', msg('messaging.postWhileStopping'));
    const bytes = checkBodySize(body) + ','.length;
    const postsMax = replica.state().levels.can.batchedPosts ? postsPerMessageMax : 1;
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
    const number = (await batch.firstNumber) + position;
    if (order === 'none') return number;
    if (this.#isStopped || this.#options.connected().length === 0) await this.#own.sync().catch(notStored);
    else if (this.#own.isBehind) await this.#own.sync().catch(() => undefined);
    return number;
  }

  /** Signs and broadcasts posts as one message. Returns the number of the first. */
  #send(name: string, order: TopicOrder, bodies: readonly string[]): number {
    const { signer, swarm, source, broadcast, clock } = this.#options;
    const topic = this.#topic(name);
    const number = this.#numbers[order === 'none' ? 'unordered' : 'ordered'].take(name, bodies.length);
    const after = order === 'none' ? {} : this.#predecessorsOf(name, order, number);
    const draft = {
      sender: signer.id,
      source: order === 'none' ? unorderedSource(source) : source,
      number,
      at: clock.wall(),
      after,
    };
    const posts = signPosts(signer, swarm, name, { ...draft, body: bodies.length === 1 ? bodies.join() : bodies });
    if (posts[0] === undefined) return number;
    const encoded = encodePost(posts[0]);
    broadcast.publish(postsTopic, encoded);
    if (order !== 'none') this.#own.add(posts, encoded);
    for (const { post } of posts)
      if (order === 'none') this.#deliverUnordered(name, post);
      else this.#deliver(name, topic.feed.accept(post, clock.now()));
    return number;
  }

  /** A run's first post follows the last one of the run before, so that subscribers notice if they lack that. */
  #predecessorsOf(name: string, order: TopicOrder, number: number): TopicPost['after'] {
    const previous = number === 1 ? this.#own.messageEnds(name).at(-1) : undefined;
    const own = previous === undefined ? {} : { [previous.source]: previous.number };
    if (order !== 'causal') return own;
    const read = Object.entries(this.#topic(name).feed.marks).slice(2 - postSourcesMax);
    return { ...Object.fromEntries(read), ...own, [this.#options.source]: number - 1 };
  }

  #subscribersOf(name: string): readonly Subscription[] {
    return [...this.#subscriptions].filter((subscription) => subscription.follows(name));
  }

  #feedOf(name: string): TopicOrderBuffer | undefined {
    return this.#topics.get(name)?.feed ?? this.#evicted.get(name);
  }

  #mayPublish({ post: { sender } }: AddressedPost): boolean {
    const role = this.#options.roleOf(sender);
    return role !== null && role !== 'observer';
  }

  #topic(name: string): Topic {
    const known = this.#topics.get(name);
    if (known !== undefined) return known;
    const topic: Topic = { feed: this.#evicted.get(name) ?? new TopicOrderBuffer(), history: new TopicHistory() };
    this.#evicted.delete(name);
    this.#declined.delete(name);
    this.#makeRoom();
    this.#topics.set(name, topic);
    return topic;
  }

  /** A family may have any number of topics, so only a subscription by name keeps a topic's history. */
  #makeRoom(): void {
    for (const [name, { feed }] of this.#topics) {
      if (this.#topics.size < topicsMax) break;
      if (feed.isWaiting || this.#subscribersOf(name).some(({ request }) => request.topic === name)) continue;
      this.#topics.delete(name);
      this.#evicted.set(name, feed);
    }
    for (const name of this.#evicted.keys()) {
      if (this.#evicted.size <= rememberedTopicsMax) break;
      this.#evicted.delete(name);
    }
  }

  #accept({ topic: name, post }: AddressedPost): void {
    const { source } = this.#options;
    if (isUnordered(post)) {
      if (post.source !== unorderedSource(source)) this.#deliverUnordered(name, post);
      return;
    }
    if (this.#earlyPosts.isBuffering) {
      this.#earlyPosts.add({ topic: name, post });
      // A full buffer drops nothing. Each topic's order buffer takes over, and reports older posts that come too late.
      if (this.#earlyPosts.isFull) this.#releaseEarlyPosts();
      return;
    }
    if (post.source === source) return;
    const { feed } = this.#topic(name);
    // The source may have begun while this machine was away, so its earlier posts are fetched first.
    feed.trackSource(post.source);
    const isEarlierRun = (other: string): boolean => post.number === 1 && ownerOf(other) === post.sender;
    this.#deliver(name, feed.accept(post, this.#options.clock.now(), isEarlierRun));
    if (feed.isWaiting && !this.#isPollingFast) this.#schedulePoll(reviewMs);
  }

  #releaseEarlyPosts(): void {
    for (const post of this.#earlyPosts.release()) this.#accept(post);
  }

  /** The signed post is not retained, because unordered posts are never served in a catch-up. */
  #deliverUnordered(name: string, post: TopicPost): void {
    this.#append(name, { type: 'post', order: 'none', post: null, ...displayFields(post) });
  }

  #deliver(name: string, news: readonly TopicDelivery[], isLate = false): void {
    for (const one of news) {
      if (one.type === 'missed') this.#append(name, one);
      else {
        const { post } = one;
        this.#retainAsLast(name, post);
        this.#append(name, { type: 'post', order: orderOf(post), post, isLate, ...displayFields(post) });
      }
    }
  }

  #retainAsLast(name: string, post: TopicPost): void {
    if (post.sender !== this.#options.signer.id && !isUnordered(post)) this.#lastOfOthers.add(name, post);
  }

  #append(name: string, item: TopicHistoryItem): void {
    this.#topic(name).history.add(item);
    this.#lastPostAt = this.#options.clock.now();
    for (const subscription of this.#subscriptions) if (subscription.follows(name)) subscription.add(name, item);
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
   * Schedules a poll that catches up from other machines: from each one that has connected, and whenever posts are
   * missing.
   */
  #schedulePoll(afterMs: number): void {
    const { clock, connected } = this.#options;
    this.#cancel?.();
    this.#isPollingFast = afterMs === reviewMs;
    this.#cancel = clock.setTimer(afterMs, () => {
      const nodes = connected();
      const isAlone = nodes.length === 0;
      for (const node of nodes) if (!this.#wereConnected.includes(node)) this.#toAsk.add(node);
      this.#wereConnected = nodes;
      const now = clock.now();
      if (nodes.some((node) => this.#toAsk.has(node))) this.#lastPostAt = now;
      const senders = new Set([...this.#topics.values()].flatMap(({ feed }) => feed.waitingSenders));
      const isDue =
        now - this.#lastCatchUpAt >= (now - this.#lastPostAt < activeWindowMs ? idlePollMs : activeWindowMs);
      const first = nodes.filter((node) => this.#toAsk.has(node) || senders.has(node));
      this.#toAsk.clear();
      void this.#catchUp(
        new Set([...first, ...this.#nextInTurn(nodes, senders.size > 0 ? catchUpPeersMax : Number(isDue))]),
      ).finally(() => {
        if (!isAlone) this.#releaseEarlyPosts();
        for (const [name, { feed }] of this.#topics) this.#deliver(name, feed.drain(now), true);
        if (this.#isStopped) return;
        const isStillWaiting = [...this.#topics.values()].some(({ feed }) => feed.isWaiting);
        this.#schedulePoll(isStillWaiting ? reviewMs : isAlone ? firstPollMs : idlePollMs);
      });
    });
  }

  /** Returns `count` of the machines, in round-robin order. */
  #nextInTurn(nodes: readonly NodeId[], count: number): readonly NodeId[] {
    if (count === 0) return [];
    const first = this.#roundRobin++ % Math.max(1, nodes.length);
    return [...nodes.slice(first), ...nodes.slice(0, first)].slice(0, count);
  }

  /** Asks these machines for missed posts, one after the other. One that fails is asked again with the next poll. */
  async #catchUp(nodes: ReadonlySet<NodeId>): Promise<void> {
    const { rpc, swarm, clock, logger } = this.#options;
    for (const node of nodes) {
      this.#lastCatchUpAt = clock.now();
      try {
        const { posts } = await rpc.ask(requests.missedPosts, node, { marks: this.#marks() });
        for (const post of posts.flatMap((value) => parseSignedPosts(swarm, value)))
          if (this.#mayPublish(post)) this.#acceptFetched(post);
      } catch (cause) {
        this.#toAsk.add(node);
        logger.debug('could not fetch missed posts', { cause: String(cause) });
      }
    }
  }

  /** What this machine has read, as far as it fits in a request. The posts of the other topics are sent again. */
  #marks(): Marks {
    let bytes = JSON.stringify({ marks: {} }).length;
    const names = new Set([...this.#topics.keys(), ...[...this.#evicted.keys()].reverse(), ...this.#declined.keys()]);
    const all = [...names].map((name) => [name, this.#marksOf(name)] as const);
    const fits = (entry: object): boolean =>
      (bytes += Buffer.byteLength(JSON.stringify(entry))) <= requests.missedPosts.request.bytesMax;
    return Object.fromEntries(all.filter(fits));
  }

  #marksOf(name: string): Readonly<Record<string, number>> {
    const read = this.#feedOf(name)?.marks ?? {};
    const declined = this.#declined.get(name);
    return declined === undefined || this.#wantsPast(name) ? read : { ...read, ...declined };
  }

  /** Whether a member's marks name posts of its own that this machine has not read. */
  #lacksPostsOf(node: NodeId, marks: Marks): boolean {
    return Object.entries(marks).some(([name, theirs]) => {
      if (!this.#wantsPast(name)) return false;
      const ours = this.#feedOf(name)?.marks;
      return Object.entries(theirs ?? {}).some(
        ([source, number]) => ownerOf(source) === node && number > (ours?.[source] ?? 0),
      );
    });
  }

  /** Old posts evict no topic unless somebody follows them, or each catch-up would evict another. */
  #wantsPast(name: string): boolean {
    return this.#topics.has(name) || this.#topics.size < topicsMax || this.#subscribersOf(name).length > 0;
  }

  #acceptFetched({ topic: name, post }: AddressedPost): void {
    if (this.#wantsPast(name)) return this.#acceptPast({ topic: name, post });
    this.#retainAsLast(name, post);
    if (this.#declined.size >= rememberedTopicsMax && !this.#declined.has(name)) return;
    const number = Math.max(post.number, this.#marksOf(name)[post.source] ?? 0);
    this.#declined.set(name, { ...this.#declined.get(name), [post.source]: number });
  }

  /** Accepts a post from a catch-up or from the disk. What it replies to may come from another machine, a little later. */
  #acceptPast({ topic: name, post }: AddressedPost): void {
    const { source, clock } = this.#options;
    if (post.source === source || isUnordered(post)) return;
    if (this.#feedOf(name)?.hasRead(post) === true) return;
    const news = this.#topic(name).feed.accept(post, clock.now(), () => true);
    this.#deliver(name, news, true);
  }

  /** The posts that another member has not read yet, as many as fit in a response. */
  #postsAfter(marks: Marks): object[] {
    const { bytesMax } = requests.missedPosts.response;
    const posts: object[] = [];
    let bytes = JSON.stringify({ posts }).length;
    for (const topic of new Set([...this.#topics.keys(), ...this.#own.topics, ...this.#lastOfOthers.topics])) {
      const read = marks[topic];
      const sent = new Set<string>();
      for (const post of this.#retainedPosts(topic)) {
        if ((read?.[post.source] ?? 0) >= post.number || sent.has(post.signature)) continue;
        bytes += encodePost({ topic, post }).length + ','.length;
        if (bytes > bytesMax) return posts;
        sent.add(post.signature);
        posts.push(messageOf({ topic, post }));
      }
    }
    return posts;
  }

  /** A topic's history, between the stored posts that have left it and those that still wait to enter it. */
  #retainedPosts(topic: string): readonly TopicPost[] {
    const items = this.#topics.get(topic)?.history.items ?? [];
    const delivered = items.flatMap((item) => (item.type === 'post' ? (item.post ?? []) : []));
    const firstOf = new Map(delivered.toReversed().map(({ source, number }) => [source, number]));
    const stored = [...this.#own.messageEnds(topic), ...this.#lastOfOthers.of(topic)];
    const older = stored.filter(({ source, number }) => number < (firstOf.get(source) ?? Infinity));
    return [...older, ...delivered, ...stored];
  }
}

/** The post has reached this machine's subscribers, so the failure is not definite. */
function notStored(cause: unknown): never {
  const hint = cause instanceof FailureError ? cause.failure.message : undefined;
  throw failureError('unknown-outcome', msg('messaging.postNotStored'), hint, cause);
}

/** With the order `sender`, a post follows at most an earlier run of its publisher. */
const orderOf = ({ after, source, sender }: TopicPost): TopicOrder =>
  Object.keys(after).some((other) => other === source || ownerOf(other) !== sender) ? 'causal' : 'sender';

const displayFields = ({ sender, at, number, body }: AddressedPost['post']) => ({ sender, at, number, body });
