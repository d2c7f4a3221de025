import { ownerOf } from '../../../shared/domain/ids.ts';
import { postsPerMessageMax } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ReplayStart } from './dropped-posts.ts';
import { sequenceSourceOf, TopicCursor, totalCountFields } from './topic-cursor.ts';
import type { PostItem, TopicHistory, TopicHistoryItem } from './topic-history.ts';

/** What is buffered for a slow subscriber: a few seconds of a publisher at full speed. Beyond this, it misses the oldest. */
const unreadMax = 50_000;
const unreadCharsMax = 60_000_000;
/** Separates topic and source in a cursor's keys. Topic names cannot contain control characters. */
const separator = '\t';
/** How far a publisher's clock may be behind. */
const clockSkewMs = 5_000;

export interface SubscriptionRequest {
  readonly topic: string;
  /** Whether to follow a family of topics: all whose names start with `topic`. */
  readonly prefix?: boolean | undefined;
  readonly sinceMs: number;
  readonly from?: number | undefined;
  readonly cursor?: Readonly<Record<string, number>> | undefined;
}

/** A number is a count of items that were dropped unread. */
type Delivery = readonly [topic: string, item: TopicHistoryItem | number];

/** One subscriber's position in a topic or a family of topics, and what it has not read yet. */
export class Subscription {
  readonly request: SubscriptionRequest;
  readonly #clock: Clock;
  readonly #cursors = new Map<string, TopicCursor>();
  /** Items replayed from the histories, with the time by which those of several topics are merged. */
  readonly #backlog: { topic: string; item: TopicHistoryItem; at: number }[] = [];
  /** Items that have arrived since the subscription began. */
  readonly #unread: { topic: string; item: TopicHistoryItem }[] = [];
  #unreadChars = 0;
  /** Reports of the posts that the replay lacks. */
  readonly #missedAtStart: Delivery[] = [];
  /** For each topic, how many unread items were dropped and not yet reported. */
  readonly #dropped = new Map<string, number>();
  /** The time of the oldest post that the subscriber has asked for. A node that starts fetches far older ones. */
  readonly #oldest: number;
  #wake = (): void => undefined;

  constructor(request: SubscriptionRequest, clock: Clock) {
    this.#clock = clock;
    this.request = request;
    const isByTime = request.cursor === undefined && request.from === undefined;
    const requestedOldest = isByTime ? Math.max(0, clock.wall() - request.sinceMs - clockSkewMs) : 0;
    const { oldest = requestedOldest, ...positions } = request.cursor ?? {};
    this.#oldest = oldest;

    const byTopic = Map.groupBy(Object.entries(positions), ([key]) =>
      request.prefix === true ? key.slice(0, key.indexOf(separator)) : request.topic,
    );
    for (const [topic, entries] of byTopic) {
      const read = entries.map(([key, number]) => [key.slice(this.keyOf(topic, '').length), number] as const);
      this.#cursors.set(topic, new TopicCursor(Object.fromEntries(read)));
    }
  }

  /** The cursor with which a subscriber resumes. */
  get cursor(): Record<string, number> {
    const positions = [...this.#cursors].flatMap(([topic, { read }]) => Object.entries(this.cursorFields(topic, read)));
    return { ...Object.fromEntries(positions), oldest: this.#oldest };
  }

  /** A source numbers each topic separately, so the cursor of a family names both. */
  keyOf(topic: string, source: string): string {
    return this.request.prefix === true ? `${topic}${separator}${source}` : source;
  }

  cursorFields(topic: string, read: Readonly<Record<string, number>>): Record<string, number> {
    return Object.fromEntries(Object.entries(read).map(([source, number]) => [this.keyOf(topic, source), number]));
  }

  follows(topic: string): boolean {
    return this.request.prefix === true ? topic.startsWith(this.request.topic) : topic === this.request.topic;
  }

  /** Queues the requested part of a topic's history. `marks` and `latestTotal` tell how many posts the topic has had. */
  replay(
    topic: string,
    history: TopicHistory,
    marks: Readonly<Record<string, number>>,
    latestTotal: PostItem | null,
  ): void {
    const sourcesInHistory = new Set(history.items.filter((item) => item.type === 'post').map(sequenceSourceOf));
    const marksOutsideHistory = Object.entries(marks).filter(([source]) => !sourcesInHistory.has(source));

    const first = history.end - history.items.length;
    let position = first;
    if (this.request.cursor === undefined) {
      const start = this.#replayStart();
      position =
        start === null
          ? history.end
          : Math.min(history.positionAtTime(start.since), history.positionOfPost(start.from));
      const cursor = new TopicCursor(
        { ...Object.fromEntries(marksOutsideHistory), ...totalCountFields(0, latestTotal?.totalCount ?? 0) },
        this.#clock.wall(),
        start,
      );
      if (start !== null) {
        for (const missed of history.missedSince(start, latestTotal)) this.#missedAtStart.push([topic, missed]);
        for (const item of history.items) if (item.type === 'post') cursor.startAt(item);
      }
      for (const skipped of history.items.slice(0, position - first)) cursor.advance(skipped);
      this.#cursors.set(topic, cursor);
    }

    // These sources may never post again, so no gap would show what a resuming subscriber has missed.
    for (const [source, number] of marksOutsideHistory) {
      const count = this.#cursorOf(topic).skipTo(source, number);
      if (count > 0) this.#missedAtStart.push([topic, { type: 'missed', sender: ownerOf(source), count }]);
    }

    // Topics are merged by time, but each keeps its order even if the clocks of its publishers differ.
    let at = 0;
    for (const item of history.from(position)) {
      if (item.type === 'post') at = Math.max(at, item.at);
      this.#backlog.push({ topic, item, at });
    }
  }

  add(topic: string, item: TopicHistoryItem): void {
    this.#unread.push({ topic, item });
    this.#unreadChars += charsOf(item);
    while (this.#unread.length > unreadMax || this.#unreadChars > unreadCharsMax) {
      for (const lost of this.#takeOldest()) this.#dropped.set(lost.topic, (this.#dropped.get(lost.topic) ?? 0) + 1);
    }
    this.#wake();
  }

  /** Yields the replayed items, and then new ones as they arrive, until `signal` aborts. The cursor moves as a batch is read. */
  async *read(signal: AbortSignal): AsyncGenerator<Iterable<Delivery>> {
    const stop = (): void => this.#wake();
    signal.addEventListener('abort', stop, { once: true });
    try {
      yield this.#missedAtStart;
      yield this.#advance(this.#backlog.splice(0).sort((one, other) => one.at - other.at));
      while (!signal.aborted) {
        if (this.#unread.length === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
        const dropped = [...this.#dropped].map(([topic, item]) => ({ topic, item }));
        this.#dropped.clear();
        yield this.#advance([...dropped, ...this.#takeOldest()]);
      }
    } finally {
      signal.removeEventListener('abort', stop);
    }
  }

  /** Null if the subscriber wants only new posts. */
  #replayStart(): ReplayStart | null {
    const { sinceMs, from = Infinity } = this.request;
    const since = sinceMs === 0 ? Infinity : this.#clock.wall() - sinceMs;
    return since === Infinity && from === Infinity ? null : { since, from };
  }

  #takeOldest(): readonly { topic: string; item: TopicHistoryItem }[] {
    const oldest = this.#unread.splice(0, postsPerMessageMax);
    for (const { item } of oldest) this.#unreadChars -= charsOf(item);
    return oldest;
  }

  #cursorOf(topic: string): TopicCursor {
    const cursor = this.#cursors.get(topic) ?? new TopicCursor(totalCountFields(0, 0), this.#oldest);
    this.#cursors.set(topic, cursor);
    return cursor;
  }

  *#advance(items: readonly { topic: string; item: TopicHistoryItem | number }[]): Generator<Delivery> {
    for (const { topic, item } of items) {
      const cursor = this.#cursorOf(topic);
      if (typeof item === 'number') {
        cursor.dropped(item);
        yield [topic, item];
      } else for (const delivered of cursor.advance(item, this.#oldest)) yield [topic, delivered];
    }
  }
}

const charsOf = (item: TopicHistoryItem): number => (item.type === 'post' ? item.body.length : 0);
