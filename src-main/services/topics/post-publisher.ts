import { FailureError, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId, SwarmId } from '../../../shared/domain/ids.ts';
import type { TopicOrder } from '../../../shared/domain/topic-order.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { TopicPost } from '../../core/topics/topic-order-buffer.ts';
import { postsPerMessageMax } from '../../formats/requests.ts';
import { postSourcesMax } from '../../formats/swarm-requests.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Signer } from '../../swarm/signature.ts';
import type { Replica } from '../replica/replica.ts';
import type { OwnPosts } from './own-posts.ts';
import { bodyBytesMax, checkBodySize, encodePost, signPosts, unorderedSource } from './post-codec.ts';
import { PostNumbers } from './post-numbers.ts';
import type { TopicTable } from './topic-table.ts';

/** The gossip topic that carries the posts of all of the users' topics. */
export const postsTopic = 'skein/posts/1';

/** A causal post also names this run and the previous run of its publisher as predecessors. */
const readSourcesMax = postSourcesMax - 2;

type BroadcastOrder = Exclude<TopicOrder, 'total'>;

/** Posts of one turn of the event loop, which are sent as one message with one signature. */
interface Batch {
  readonly topic: string;
  readonly order: BroadcastOrder;
  readonly bodies: string[];
  bytes: number;
  /** Resolves to the number of the first post once the batch has been sent. */
  readonly firstNumber: Promise<number>;
}

export interface PostPublisherOptions {
  readonly signer: Signer;
  readonly swarm: SwarmId;
  /** Identifies this run of this node. */
  readonly source: string;
  readonly broadcast: Broadcast;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly connected: () => readonly NodeId[];
  readonly table: TopicTable;
  readonly ownPosts: OwnPosts;
  /** Passes a post that has been sent to this machine's own subscribers. */
  readonly deliverLocally: (topic: string, post: TopicPost) => void;
}

/** Batches, numbers, signs, broadcasts and stores this machine's posts. For the order `total`, see `TotalOrderPosts`. */
export class PostPublisher {
  readonly #options: PostPublisherOptions;
  readonly #orderedNumbers = new PostNumbers();
  readonly #unorderedNumbers = new PostNumbers();
  #openBatch: Batch | null = null;
  #isStopped = false;

  constructor(options: PostPublisherOptions) {
    this.#options = options;
  }

  /** Refuses further posts, and waits until the accepted ones have been sent. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#openBatch?.firstNumber.catch(() => undefined);
  }

  /** Returns the post's number. Throws if publication cannot be confirmed. */
  async publish(topic: string, body: string, order: BroadcastOrder): Promise<number> {
    const { ownPosts, connected } = this.#options;
    if (this.#isStopped) throw failureError('cancelled', msg('messaging.postWhileStopping'));

    const bytes = checkBodySize(body) + ','.length;
    const batch = this.#batchFor(topic, order, bytes);
    const position = batch.bodies.length;
    batch.bodies.push(body);
    batch.bytes += bytes;
    const number = (await batch.firstNumber) + position;
    if (order === 'none') return number;

    const mayBeOnlyCopy = this.#isStopped || connected().length === 0;
    if (mayBeOnlyCopy) await ownPosts.sync().catch(throwNotStored);
    else if (ownPosts.isBehind) await ownPosts.sync().catch(() => undefined);
    return number;
  }

  /** Returns the open batch if a post of this size can join it, and otherwise opens a new one. */
  #batchFor(topic: string, order: BroadcastOrder, bytes: number): Batch {
    const open = this.#openBatch;
    if (open?.topic === topic && open.order === order) {
      const hasRoom = open.bodies.length < postsPerMessageMax && open.bytes + bytes <= bodyBytesMax;
      if (hasRoom) return open;
    }

    const bodies: string[] = [];
    const firstNumber = new Promise((resolve) => setImmediate(resolve)).then(() => {
      if (this.#openBatch?.bodies === bodies) this.#openBatch = null;
      return this.#send(topic, order, bodies);
    });
    this.#openBatch = { topic, order, bodies, bytes: 0, firstNumber };
    return this.#openBatch;
  }

  /** Signs and broadcasts posts as one message. Returns the number of the first. */
  #send(topic: string, order: BroadcastOrder, bodies: readonly string[]): number {
    const { signer, swarm, source, broadcast, clock, table, ownPosts, deliverLocally } = this.#options;
    const isOrdered = order !== 'none';
    const { orderBuffer } = table.open(topic);
    const numbers = isOrdered ? this.#orderedNumbers : this.#unorderedNumbers;
    const number = numbers.take(topic, bodies.length);

    let after: TopicPost['after'] = isOrdered ? this.#endOfPreviousRun(topic, number) : {};
    if (order === 'causal') {
      const read = Object.entries(orderBuffer.marks).slice(-readSourcesMax);
      after = { ...Object.fromEntries(read), ...after, [source]: number - 1 };
    }

    const posts = signPosts(signer, swarm, topic, {
      sender: signer.id,
      source: isOrdered ? source : unorderedSource(source),
      number,
      at: clock.wall(),
      after,
      body: bodies.length === 1 ? bodies.join() : bodies,
    });
    if (posts[0] === undefined) return number;

    // Any post of a batch encodes as the whole message.
    const encoded = encodePost(posts[0]);
    broadcast.publish(postsTopic, encoded);
    if (isOrdered) ownPosts.add(posts, encoded);
    for (const { post } of posts) deliverLocally(topic, post);
    return number;
  }

  /** A run's first post names the last post of the previous run as a predecessor, so that subscribers notice if they lack it. */
  #endOfPreviousRun(topic: string, number: number): TopicPost['after'] {
    const previous = number === 1 ? this.#options.ownPosts.messageEnds(topic).at(-1) : undefined;
    return previous === undefined ? {} : { [previous.source]: previous.number };
  }
}

/** The post has reached this machine's subscribers, so the failure is not definite. */
function throwNotStored(cause: unknown): never {
  const hint = cause instanceof FailureError ? cause.failure.message : undefined;
  throw failureError('unknown-outcome', msg('messaging.postNotStored'), hint, cause);
}
