import type { TopicEvent } from '../../shared/contract/topics.ts';

export interface TopicFeedItem {
  readonly id: number;
  readonly news: Exclude<TopicEvent, { type: 'listening' }>;
}

/**
 * Sorts a topic's items by time, because a node that has restarted delivers old posts one source after another. The
 * posts of one source, and the causal posts, keep their order of delivery even if the publishers' clocks differ.
 */
export function inTimeOrder(delivered: readonly TopicFeedItem[]): readonly TopicFeedItem[] {
  const latestOfSource = new Map<string, number>();
  let latestCausal = 0;
  let at = 0;
  const timed = delivered.map((item) => {
    const { news } = item;
    // A gap has no time, and stays behind the item before it.
    if (news.type === 'post') {
      const { source, order } = news;
      at = Math.max(news.at, latestOfSource.get(source ?? '') ?? 0, order === 'causal' ? latestCausal : 0);
      if (source !== undefined) latestOfSource.set(source, at);
      if (order === 'causal') latestCausal = at;
    }
    return { item, at };
  });
  return timed.sort((one, other) => one.at - other.at).map(({ item }) => item);
}

/** The posts before those that a feed shows, whether the node no longer has them or the feed has no room. */
export interface EarlierPosts {
  readonly count: number;
  readonly isUpperBound: boolean;
}

export const noEarlierPosts: EarlierPosts = { count: 0, isUpperBound: false };

/** Keeps the last `max` items. The others, and the gaps that precede the first post, are added to `earlier`. */
export function keepLatest(
  items: readonly TopicFeedItem[],
  max: number,
  earlier: EarlierPosts,
): { readonly items: readonly TopicFeedItem[]; readonly earlier: EarlierPosts } {
  let { count, isUpperBound } = earlier;
  let start = 0;
  for (const { news } of items) {
    if (start >= items.length - max && news.type === 'post') break;
    count += news.type === 'post' ? 1 : news.count;
    isUpperBound ||= news.type === 'missed' && news.isUpperBound === true;
    start += 1;
  }
  return { items: items.slice(start), earlier: { count, isUpperBound } };
}
