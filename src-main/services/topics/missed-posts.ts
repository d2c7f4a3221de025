/** Builds the request and the response of a catch-up, in which one machine fetches the posts that it has missed from another. */
import { ownerOf, type NodeId } from '../../../shared/domain/ids.ts';
import type { TopicPost } from '../../core/topics/topic-order-buffer.ts';
import type { RequestOf } from '../../formats/request-type.ts';
import { requests } from '../../formats/requests.ts';
import { postSourcesMax } from '../../formats/swarm-requests.ts';
import type { LastPosts } from './last-posts.ts';
import type { OwnPosts } from './own-posts.ts';
import { encodePost, messageOf } from './post-codec.ts';
import type { TopicTable } from './topic-table.ts';

/** For each topic, the number of the last post that a machine has read from each source. */
type Marks = RequestOf<typeof requests.missedPosts>['marks'];

/** Where this machine keeps posts that others may fetch. */
export interface PostStores {
  readonly table: TopicTable;
  readonly ownPosts: OwnPosts;
  readonly lastPosts: LastPosts;
}

/** This machine's marks, as many as fit in a request. The posts of the topics that are left out are sent again. */
export function marksToSend(table: TopicTable): Marks {
  const names = new Set([...table.retained.keys(), ...table.evictedNames.toReversed(), ...table.declinedNames]);
  const entries: [topic: string, marks: Readonly<Record<string, number>>][] = [];
  let bytes = JSON.stringify({ marks: {} }).length;
  for (const name of names) {
    const marks = limitedMarksOf(table, name);
    bytes += Buffer.byteLength(JSON.stringify([name, marks]));
    if (bytes > requests.missedPosts.request.bytesMax) break;
    entries.push([name, marks]);
  }
  return Object.fromEntries(entries);
}

/**
 * A topic's marks, for at most `postSourcesMax` sources: the receiver ignores all of them if there are more. Sources with
 * posts in the history are preferred, since other machines are likely to have those posts too, and then the newest ones.
 * The posts of the sources that are left out are sent again, and the order buffer discards them as duplicates.
 */
function limitedMarksOf(table: TopicTable, name: string): Readonly<Record<string, number>> {
  const marks = table.catchUpMarksOf(name);
  const entries = Object.entries(marks);
  if (entries.length <= postSourcesMax) return marks;

  const lastPositions = new Map(postsInHistory(table, name).map(({ source }, position) => [source, position]));
  const rankOf = (source: string): number => lastPositions.get(source) ?? -1;
  return Object.fromEntries(entries.toSorted(([a], [b]) => rankOf(a) - rankOf(b)).slice(-postSourcesMax));
}

/** Whether a member's marks show that it has published posts which this machine wants and has not read. */
export function lacksPostsOf(table: TopicTable, member: NodeId, memberMarks: Marks): boolean {
  return Object.entries(memberMarks).some(([name, topicMarks]) => {
    if (!table.wantsOldPosts(name)) return false;
    const localMarks = table.orderBufferOf(name)?.marks;
    return Object.entries(topicMarks ?? {}).some(
      ([source, number]) => ownerOf(source) === member && number > (localMarks?.[source] ?? 0),
    );
  });
}

/** The signed messages with the posts that a member has not read yet, as many as fit in a response. */
export function messagesAfter(stores: PostStores, memberMarks: Marks): object[] {
  const { table, ownPosts, lastPosts } = stores;
  const messages: object[] = [];
  let bytes = JSON.stringify({ posts: [] }).length;
  for (const topic of new Set([...table.retained.keys(), ...ownPosts.topics, ...lastPosts.topics])) {
    const topicMarks = memberMarks[topic];
    // The posts of a batch share one message, and so one signature.
    const sentSignatures = new Set<string>();
    for (const post of retainedPosts(stores, topic)) {
      const isRead = (topicMarks?.[post.source] ?? 0) >= post.number;
      if (isRead || sentSignatures.has(post.signature)) continue;
      bytes += encodePost({ topic, post }).length + ','.length;
      if (bytes > requests.missedPosts.response.bytesMax) return messages;
      sentSignatures.add(post.signature);
      messages.push(messageOf({ topic, post }));
    }
  }
  return messages;
}

/**
 * All posts of a topic that this machine has: first the stored posts that are older than the history, then the history,
 * and then the stored posts that still wait to enter it. A post may occur more than once.
 */
function retainedPosts({ table, ownPosts, lastPosts }: PostStores, topic: string): readonly TopicPost[] {
  const inHistory = postsInHistory(table, topic);
  const firstInHistory = new Map(inHistory.toReversed().map(({ source, number }) => [source, number]));
  const stored = [...ownPosts.messageEnds(topic), ...lastPosts.of(topic)];
  const older = stored.filter(({ source, number }) => number < (firstInHistory.get(source) ?? Infinity));
  return [...older, ...inHistory, ...stored];
}

function postsInHistory(table: TopicTable, topic: string): readonly TopicPost[] {
  const items = table.retained.get(topic)?.history.items ?? [];
  return items.flatMap((item) => (item.type === 'post' && item.post !== null ? [item.post] : []));
}
