import { failureError } from '../../../shared/domain/failure.ts';
import { ownerOf, type NodeId, type SwarmId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { TopicOrder } from '../../../shared/domain/topic-order.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { TopicDelivery, TopicPost } from '../../core/topics/topic-order-buffer.ts';
import { requests } from '../../formats/requests.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Signer } from '../../swarm/signature.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { Replica } from '../replica/replica.ts';
import { CatchUpPoller } from './catch-up-poller.ts';
import { EarlyPosts } from './early-posts.ts';
import { LastPosts } from './last-posts.ts';
import { lacksPostsOf, messagesAfter } from './missed-posts.ts';
import { OwnPosts, type OwnPostsOptions } from './own-posts.ts';
import { decodePosts, isUnordered, unorderedSource, type AddressedPost } from './post-codec.ts';
import { PostPublisher, postsTopic } from './post-publisher.ts';
import { SubscriberCounts } from './subscriber-counts.ts';
import type { Subscription } from './subscription.ts';
import { TopicHistory, type TopicHistoryItem } from './topic-history.ts';
import { TopicTable } from './topic-table.ts';
import { TotalOrderPosts } from './total-order-posts.ts';
import type { Call } from '../../api/service-interfaces.ts';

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
 *
 * This class passes posts through their topic's order buffer into its history and to the subscriptions. They come from
 * the broadcast, from this machine's `PostPublisher`, from the `CatchUpPoller` and from `TotalOrderPosts`.
 */
export class Topics {
  readonly subscriberCounts: SubscriberCounts;
  readonly #options: TopicsOptions;
  readonly #subscriptions = new Set<Subscription>();
  readonly #table = new TopicTable((name) => this.#subscribersOf(name));
  readonly #lastPosts = new LastPosts();
  readonly #earlyPosts = new EarlyPosts();
  readonly #ownPosts: OwnPosts;
  readonly #publisher: PostPublisher;
  readonly #totalOrder: TotalOrderPosts;
  readonly #catchUp: CatchUpPoller;

  constructor(options: TopicsOptions) {
    const { signer, swarm, broadcast, rpc, replica, connected } = options;
    const self = signer.id;
    const table = this.#table;
    this.#options = options;
    this.#ownPosts = new OwnPosts({ ...options, self });
    this.#publisher = new PostPublisher({
      ...options,
      table,
      ownPosts: this.#ownPosts,
      deliverLocally: (name, post) => this.#acceptOwn(name, post),
    });
    this.#totalOrder = new TotalOrderPosts({ self, replica, onPost: (name, item) => this.#append(name, item) });
    this.#catchUp = new CatchUpPoller({
      ...options,
      table,
      onFetched: (post) => this.#acceptFetched(post),
      onPolled: ({ startedAt, wasAlone }) => {
        if (!wasAlone) this.#releaseEarlyPosts();
        this.#deliverOverdue(startedAt);
      },
    });

    const receive = (from: NodeId, bytes: Uint8Array): void => {
      for (const received of decodePosts(swarm, bytes, from))
        if (this.#mayPublish(received.post.sender)) this.#acceptBroadcast(received);
    };
    broadcast.subscribe(postsTopic, receive, { passOn: true });
    rpc.serve(requests.missedPosts, ({ marks }, { peer }) => {
      if (lacksPostsOf(table, peer, marks)) this.#catchUp.askInNextPoll(peer);
      return { posts: messagesAfter({ table, ownPosts: this.#ownPosts, lastPosts: this.#lastPosts }, marks) };
    });
    const countHere = (name: string): number => this.#subscribersOf(name).length;
    this.subscriberCounts = new SubscriberCounts({ self, rpc, connected, countHere });
  }

  /** Puts the posts of earlier runs into the history. */
  async restore(): Promise<void> {
    for (const post of await this.#ownPosts.load()) this.#acceptOld(post);
  }

  start(): void {
    this.#totalOrder.start();
    this.#catchUp.start();
  }

  async stop(): Promise<void> {
    this.#catchUp.stop();
    this.#totalOrder.stop();
    await this.#publisher.stop();
    await this.#ownPosts.close();
  }

  /** This machine's history of each topic, by name. */
  get histories(): ReadonlyMap<string, TopicHistory> {
    return new Map([...this.#table.retained].map(([name, { history }]) => [name, history]));
  }

  /** Gives a subscription the history that it asks for, and new items until the returned function is called. */
  subscribe(subscription: Subscription): () => void {
    const { topic, prefix, sinceMs, from, cursor } = subscription.request;
    const table = this.#table;
    if (prefix !== true) {
      const wantsHistory = sinceMs > 0 || from !== undefined || cursor !== undefined;
      if (wantsHistory) table.forgetEvicted(topic);
      table.open(topic);
    }

    const names = [...table.retained.keys(), ...table.evictedNames, ...this.#totalOrder.topicsStartingWith(topic)];
    for (const name of new Set(names)) {
      if (!subscription.follows(name)) continue;
      const history = table.historyOf(name) ?? new TopicHistory();
      const marks = table.orderBufferOf(name)?.marks ?? {};
      subscription.replay(name, history, marks, this.#totalOrder.latestOf(name));
    }
    this.#subscriptions.add(subscription);

    const wantsDeclinedPosts = table.declinedNames.some((name) => subscription.follows(name));
    if (wantsDeclinedPosts) for (const node of this.#options.connected()) this.#catchUp.askInNextPoll(node);
    return () => this.#subscriptions.delete(subscription);
  }

  /** Returns the post's number. Throws if publication cannot be confirmed. */
  async publish(name: string, body: string, order: TopicOrder, call: Call): Promise<number> {
    const { signer, roleOf } = this.#options;
    if (roleOf(signer.id) === 'observer') throw failureError('not-authorised', msg('messaging.observersMayNotPublish'));
    if (order === 'total') return this.#totalOrder.publish(name, body, call);
    return this.#publisher.publish(name, body, order);
  }

  #subscribersOf(name: string): readonly Subscription[] {
    return [...this.#subscriptions].filter((subscription) => subscription.follows(name));
  }

  #mayPublish(sender: NodeId): boolean {
    const role = this.#options.roleOf(sender);
    return role !== null && role !== 'observer';
  }

  /** Accepts a post that this machine has just sent. */
  #acceptOwn(name: string, post: TopicPost): void {
    if (isUnordered(post)) this.#deliverUnordered(name, post);
    else this.#deliver(name, this.#table.open(name).orderBuffer.accept(post, this.#options.clock.now()));
  }

  #acceptBroadcast({ topic: name, post }: AddressedPost): void {
    const { source, clock } = this.#options;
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

    const { orderBuffer } = this.#table.open(name);
    // The source may have begun while this machine was away, so its earlier posts are fetched first.
    orderBuffer.trackSource(post.source);
    const isEarlierRun = (other: string): boolean => post.number === 1 && ownerOf(other) === post.sender;
    this.#deliver(name, orderBuffer.accept(post, clock.now(), isEarlierRun));
    if (orderBuffer.isWaiting) this.#catchUp.pollSoon();
  }

  #releaseEarlyPosts(): void {
    for (const post of this.#earlyPosts.release()) this.#acceptBroadcast(post);
  }

  #acceptFetched(fetched: AddressedPost): void {
    if (!this.#mayPublish(fetched.post.sender)) return;
    if (this.#table.wantsOldPosts(fetched.topic)) {
      this.#acceptOld(fetched);
    } else {
      this.#retainAsLast(fetched.topic, fetched.post);
      this.#table.decline(fetched);
    }
  }

  /** Accepts a post from a catch-up or from the disk. */
  #acceptOld({ topic: name, post }: AddressedPost): void {
    const { source, clock } = this.#options;
    if (post.source === source || isUnordered(post)) return;
    if (this.#table.orderBufferOf(name)?.hasRead(post) === true) return;
    // The post waits even for predecessors from unknown sources, since another machine may supply them a little later.
    const deliveries = this.#table.open(name).orderBuffer.accept(post, clock.now(), () => true);
    this.#deliver(name, deliveries, { isLate: true });
  }

  /** Delivers the posts that have waited too long for their predecessors, and reports those as missed. */
  #deliverOverdue(now: Instant): void {
    for (const [name, { orderBuffer }] of this.#table.retained)
      this.#deliver(name, orderBuffer.drain(now), { isLate: true });
  }

  /** The signed post is not retained, because unordered posts are never served in a catch-up. */
  #deliverUnordered(name: string, post: TopicPost): void {
    this.#append(name, { type: 'post', order: 'none', post: null, ...displayFields(post) });
  }

  #deliver(name: string, deliveries: readonly TopicDelivery[], { isLate = false } = {}): void {
    for (const delivery of deliveries) {
      if (delivery.type === 'missed') {
        this.#append(name, delivery);
      } else {
        const { post } = delivery;
        this.#retainAsLast(name, post);
        this.#append(name, { type: 'post', order: orderOf(post), post, isLate, ...displayFields(post) });
      }
    }
  }

  #retainAsLast(name: string, post: TopicPost): void {
    if (post.sender !== this.#options.signer.id && !isUnordered(post)) this.#lastPosts.add(name, post);
  }

  /** Adds an item to a topic's history, and passes it to the topic's subscriptions. */
  #append(name: string, item: TopicHistoryItem): void {
    this.#table.open(name).history.add(item);
    this.#catchUp.recordActivity();
    for (const subscription of this.#subscriptions) if (subscription.follows(name)) subscription.add(name, item);
    this.#options.changed();
  }
}

/**
 * A post does not name its order, but its predecessors show it: with the order `sender`, the only possible predecessor
 * is an earlier run of its publisher.
 */
const orderOf = ({ after, source, sender }: TopicPost): TopicOrder =>
  Object.keys(after).some((other) => other === source || ownerOf(other) !== sender) ? 'causal' : 'sender';

const displayFields = ({ sender, at, number, body }: TopicPost) => ({ sender, at, number, body });
