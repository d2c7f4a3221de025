import { expect, onTestFinished, test } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { TopicFeed } from '../../../src-renderer/state/topic-feed.svelte.ts';

test('a feed shows the posts that the node keeps, however old they are', async () => {
  const ageMs = 30 * 24 * 3_600_000;
  const post = { type: 'post', at: Date.now() - ageMs, order: 'sender', number: 1, body: 'long ago' };
  async function* subscribe({ sinceMs = 0, from = Infinity }) {
    yield { type: 'listening', cursor: {} };
    if (sinceMs >= ageMs || from <= post.number) yield post;
  }
  const feed = new TopicFeed();
  onTestFinished(() => feed.stop());
  void feed.follow({ topics: { subscribe } } as unknown as SkeinClient, 'door');
  await expect.poll(() => feed.items.map(({ news }) => news)).toEqual([post]);
});
