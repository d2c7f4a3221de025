import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { waitFor } from './live-view.svelte.ts';
import { inTimeOrder, keepLatest, noEarlierPosts, type TopicFeedItem } from './topic-posts.ts';

const shownMax = 500;
/** As many as a node replays, since the latest posts may be the first to arrive. */
const keptMax = 1_000;
const retryMs = 2_000;
/** Posts arrive one at a time, and each render lays out the whole list. Those within this time share a render. */
const renderDelayMs = 15;

/** The messages of one topic, oldest first, while it is being watched. */
export class TopicFeed {
  items = $state.raw<readonly TopicFeedItem[]>([]);
  earlier = $state.raw(noEarlierPosts);
  failure = $state.raw<Failure | null>(null);
  #abort: AbortController | null = null;
  #delivered: TopicFeedItem[] = [];
  #discarded = noEarlierPosts;
  #count = 0;
  #isRenderDue = false;

  async follow(client: SkeinClient, topic: string): Promise<void> {
    this.stop();
    const abort = new AbortController();
    this.#abort = abort;
    const { signal } = abort;
    while (!signal.aborted) {
      try {
        for await (const news of await client.topics.subscribe({ topic, from: 0 }, { signal })) {
          this.failure = null;
          // Every subscription replays the history.
          if (news.type === 'listening') {
            this.#delivered = [];
            this.#discarded = noEarlierPosts;
          } else this.#delivered.push({ id: ++this.#count, news });
          this.#renderSoon();
        }
      } catch (error) {
        if (!signal.aborted) this.failure = failureOf(error);
      }
      await waitFor(retryMs, signal);
    }
  }

  stop(): void {
    this.#abort?.abort();
    this.#abort = null;
  }

  #renderSoon(): void {
    if (this.#isRenderDue) return;
    this.#isRenderDue = true;
    setTimeout(() => {
      this.#isRenderDue = false;
      const kept = keepLatest(this.#delivered, keptMax, this.#discarded);
      this.#delivered = [...kept.items];
      this.#discarded = kept.earlier;
      const shown = keepLatest(inTimeOrder(kept.items), shownMax, kept.earlier);
      this.items = shown.items;
      this.earlier = shown.earlier;
    }, renderDelayMs);
  }
}
