import { backoffMs } from '../../../shared/domain/backoff.ts';
import type { NodeId, SwarmId } from '../../../shared/domain/ids.ts';
import type { PostSource, TopicPost } from '../../core/topics/topic-order-buffer.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { Compactor } from '../../store/compaction.ts';
import type { LineLog } from '../../store/line-log.ts';
import { decodePosts, encodePost, type AddressedPost } from './post-codec.ts';
import { charsMax, itemsMax, rememberedTopicsMax, topicsMax } from './topic-history.ts';

/** The time within which an accepted post is on disk, as docs/topics.md states it. */
const windowMs = 200;
/** Writes start at least this far apart, so that a stream of posts shares them. The rest of the window is for the disk. */
const collectMs = 50;
const retry = { firstMs: 1_000, longestMs: 60_000 };
/** Each run is a source, which every catch-up and every causal post of the topic has to name. */
const runsMax = 32;
/** The limits per topic alone would allow gigabytes. This leaves room for the largest message in each of the remembered topics. */
const totalBytesMax = 256 * 1_024 * 1_024;
const compactionSlackBytes = 4 * 1_024 * 1_024;
const linesPerWrite = 512;

/** Consecutive posts that share a signature. Each message is one line of the file. */
interface Message {
  readonly first: AddressedPost;
  readonly last: TopicPost;
  readonly count: number;
  readonly chars: number;
  readonly bytes: number;
}

interface StoredTopic {
  /** The last message of a run outlasts the limits, because its number tells subscribers how many they have missed. */
  readonly runs: Map<PostSource, { readonly earlier: Message[]; latest: Message }>;
  /** The posts and characters in the `earlier` messages of all runs. */
  count: number;
  chars: number;
}

export interface OwnPostsOptions {
  readonly log: Pick<LineLog, 'lines' | 'append' | 'replace' | 'close'>;
  readonly self: NodeId;
  readonly swarm: SwarmId;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * This machine's recent ordered posts, on disk. They are retained apart from the history, where the posts of others
 * could displace them before any member has fetched them.
 */
export class OwnPosts {
  readonly #options: OwnPostsOptions;
  /** The topic with the latest post comes last. */
  readonly #topics = new Map<string, StoredTopic>();
  /** The latest topics, in the same order. The others keep only the last message of each run. */
  readonly #recent = new Set<string>();
  #retainedBytes = 0;
  readonly #compactor = new Compactor({
    slack: compactionSlackBytes,
    liveSize: () => this.#retainedBytes,
    rewrite: () => this.#options.log.replace(textOf(this.#messages())),
  });
  /** Unless the file is known to be intact, the next write replaces it, which also syncs its folder. */
  #isIntact = false;
  #unwritten: string[] = [];
  /** When the oldest post that waits for a write was added. */
  #unwrittenSince: Instant | null = null;
  /** When the oldest post that is being written was added. */
  #writingSince: Instant | null = null;
  #lastWriteAt = -Infinity;
  /** Whether the last write took so long that the next may miss the window, as on an overloaded machine. */
  #isSlow = false;
  #nextWrite: Promise<void> | null = null;
  #lastWrite: Promise<void> = Promise.resolve();
  #failures = 0;
  #cancelTimer: (() => void) | null = null;
  #isClosed = false;

  constructor(options: OwnPostsOptions) {
    this.#options = options;
  }

  /** Reads the file, and returns the retained posts. Damaged lines are skipped. Never rejects. */
  async load(): Promise<readonly AddressedPost[]> {
    const { log, swarm, self, logger } = this.#options;
    let hasVerified = false;
    const postsOf = new WeakMap<AddressedPost, readonly AddressedPost[]>();
    try {
      for await (const { line } of log.lines()) {
        // One signature shows that the file belongs to this swarm. Checking all would delay the start.
        const posts = decodePosts(swarm, line, hasVerified ? self : undefined);
        if (posts[0]?.post.sender !== self) continue;
        hasVerified = true;
        this.#isIntact = true;
        this.#compactor.count(line.length);
        postsOf.set(posts[0], posts);
        this.#retain(posts, line.length);
      }
    } catch (cause) {
      logger.warn('could not read the stored posts', { cause: String(cause) });
    }
    return this.#messages().flatMap(({ first }) => postsOf.get(first) ?? []);
  }

  get topics(): Iterable<string> {
    return this.#topics.keys();
  }

  /** The last post of each retained message of a topic, oldest first. */
  messageEnds(topic: string): readonly TopicPost[] {
    return messagesOf(this.#topics.get(topic)).map(({ last }) => last);
  }

  /** Whether the disk works, but is too slow to store a new post within `windowMs`. */
  get isBehind(): boolean {
    const since = this.#writingSince ?? this.#unwrittenSince;
    if (this.#failures > 0 || since === null) return false;
    return this.#isSlow || this.#options.clock.now() - since >= windowMs;
  }

  /** Adds the posts of one message, and writes it soon. */
  add(posts: readonly AddressedPost[], encoded: Buffer): void {
    this.#retain(posts, encoded.length);
    if (this.#isIntact) this.#unwritten.push(encoded.toString());
    const now = this.#options.clock.now();
    this.#unwrittenSince ??= now;
    const waitMs = this.#lastWriteAt + collectMs - now;
    if (waitMs > 0 || this.#failures > 0) this.#syncAfter(Math.max(0, waitMs));
    else if (this.#nextWrite === null) this.sync().catch(() => undefined);
  }

  /** Resolves once all posts that were added are on disk. Throws `disk-full` or `disk-failed`. */
  sync(): Promise<void> {
    if (this.#unwrittenSince === null || this.#isClosed) return this.#lastWrite;
    if (this.#nextWrite === null) {
      const write = () => this.#write();
      this.#nextWrite = this.#lastWrite.then(write, write);
      this.#lastWrite = this.#nextWrite;
    }
    return this.#nextWrite;
  }

  /** Writes what is left if it can. Never rejects. */
  async close(): Promise<void> {
    const written = this.sync();
    this.#isClosed = true;
    this.#cancelTimer?.();
    await written.catch(() => undefined);
    await this.#options.log.close();
  }

  #syncAfter(afterMs: number): void {
    if (this.#isClosed) return;
    this.#cancelTimer ??= this.#options.clock.setTimer(afterMs, () => void this.sync().catch(() => undefined));
  }

  #clearTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  async #write(): Promise<void> {
    const { log, logger, clock } = this.#options;
    this.#lastWriteAt = clock.now();
    const text = this.#unwritten.splice(0).join('\n');
    const wasIntact = this.#isIntact;
    this.#isIntact = true;
    this.#writingSince = this.#unwrittenSince;
    this.#unwrittenSince = null;
    this.#nextWrite = null;
    this.#clearTimer();
    try {
      if (wasIntact) await this.#compactor.write(Buffer.byteLength(text), () => log.append(text, true));
      else await this.#compactor.compact();
      this.#failures = 0;
      this.#isSlow = clock.now() - this.#lastWriteAt >= windowMs / 2;
    } catch (cause) {
      this.#failures += 1;
      if (this.#failures === 1) logger.warn('could not store posts', { cause: String(cause) });
      this.#isIntact = false;
      this.#unwritten = [];
      this.#unwrittenSince = this.#writingSince;
      this.#clearTimer();
      this.#syncAfter(backoffMs(retry, this.#failures));
      throw cause;
    } finally {
      this.#writingSince = null;
    }
  }

  #messages(): Message[] {
    return [...this.#topics.values()].flatMap(messagesOf);
  }

  #retain(posts: readonly AddressedPost[], bytes: number): void {
    const first = posts[0];
    const last = posts.at(-1)?.post;
    if (first === undefined || last === undefined) return;
    const chars = posts.reduce((sum, { post }) => sum + post.body.length, 0);
    const latest = { first, last, count: posts.length, chars, bytes };
    const topic: StoredTopic = this.#topics.get(first.topic) ?? { runs: new Map(), count: 0, chars: 0 };
    this.#topics.delete(first.topic);
    this.#topics.set(first.topic, topic);
    this.#retainedBytes += bytes;
    const run = topic.runs.get(last.source);
    if (run === undefined) topic.runs.set(last.source, { earlier: [], latest });
    else {
      topic.count += run.latest.count;
      topic.chars += run.latest.chars;
      run.earlier.push(run.latest);
      run.latest = latest;
    }

    this.#trim(topic, itemsMax);
    this.#recent.delete(first.topic);
    this.#recent.add(first.topic);
    this.#trimOldTopics();
    this.#trimToTotalBytes();
  }

  #trimOldTopics(): void {
    for (const name of this.#recent) {
      if (this.#recent.size <= topicsMax) break;
      this.#recent.delete(name);
      const topic = this.#topics.get(name);
      if (topic !== undefined) this.#trim(topic, 0);
    }
    for (const [name, oldest] of this.#topics) {
      if (this.#topics.size <= rememberedTopicsMax) break;
      for (const message of messagesOf(oldest)) this.#retainedBytes -= message.bytes;
      this.#topics.delete(name);
    }
  }

  /** Drops earlier messages first, because their loss is reported to subscribers. Drops old runs only if that is not enough. */
  #trimToTotalBytes(): void {
    for (const name of this.#recent) {
      if (this.#retainedBytes <= totalBytesMax) return;
      const topic = this.#topics.get(name);
      if (topic !== undefined) this.#trim(topic, 0);
    }
    for (const topic of this.#topics.values()) {
      if (this.#retainedBytes <= totalBytesMax) return;
      this.#trim(topic, 0, 1);
    }
  }

  /** Drops the oldest messages of a topic until at most `countMax` posts remain besides each run's last message. */
  #trim(topic: StoredTopic, countMax: number, keptRunsMax = runsMax): void {
    for (const [source, { earlier, latest }] of topic.runs) {
      const isTooOld = topic.runs.size > keptRunsMax;
      while (isTooOld || topic.count > countMax || topic.chars > charsMax) {
        const oldest = earlier.shift();
        if (oldest === undefined) break;
        topic.count -= oldest.count;
        topic.chars -= oldest.chars;
        this.#retainedBytes -= oldest.bytes;
      }
      if (isTooOld) {
        topic.runs.delete(source);
        this.#retainedBytes -= latest.bytes;
      }
    }
  }
}

const messagesOf = (topic: StoredTopic | undefined): Message[] =>
  [...(topic?.runs.values() ?? [])].flatMap(({ earlier, latest }) => [...earlier, latest]);

async function* textOf(messages: Message[]): AsyncGenerator<string> {
  while (messages.length > 0)
    yield messages
      .splice(0, linesPerWrite)
      .map(({ first }) => `${encodePost(first).toString()}\n`)
      .join('');
}
