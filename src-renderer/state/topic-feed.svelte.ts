import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { TopicEvent } from '../../shared/contract/topics.ts';
import type { Failure } from '../../shared/domain/failure.ts';

const shownMax = 500;
const pastMs = 24 * 3_600_000;

export interface TopicFeedItem {
  readonly id: number;
  readonly news: Exclude<TopicEvent, { type: 'listening' }>;
}

/** The messages of one topic, oldest first, while it is being watched. */
export class TopicFeed {
  items = $state.raw<readonly TopicFeedItem[]>([]);
  failure = $state.raw<Failure | null>(null);
  #abort: AbortController | null = null;
  #count = 0;

  async follow(client: SkeinClient, topic: string): Promise<void> {
    this.stop();
    const abort = new AbortController();
    this.#abort = abort;
    this.items = [];
    this.failure = null;
    try {
      const frames = await client.topics.subscribe({ topic, sinceMs: pastMs }, { signal: abort.signal });
      for await (const news of frames) {
        if (news.type !== 'listening') this.items = [...this.items, { id: ++this.#count, news }].slice(-shownMax);
      }
    } catch (error) {
      if (!abort.signal.aborted) this.failure = failureOf(error);
    }
  }

  stop(): void {
    this.#abort?.abort();
    this.#abort = null;
  }
}
