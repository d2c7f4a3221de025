import type { Topic as TopicView, TopicEvent } from '../../../shared/contract/topics.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { ChangeNotifier } from '../common/live-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { provenanceOf } from '../common/provenance.ts';
import type { Replica } from '../replica/replica.ts';
import { sequenceSourceOf, TopicCursor, totalCountFields } from './topic-cursor.ts';
import type { TopicHistory, TopicHistoryItem } from './topic-history.ts';
import type { Topics } from './topics.ts';

const minuteMs = 60_000;

export interface TopicsDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly hints: Pick<PeerHints, 'coordinatorSilentMs'>;
  readonly topics: Topics;
}

/** The `topics` API, for users and scripts. */
export function createTopicsService(
  holder: PeerHolder<TopicsDependencies>,
  changes: ChangeNotifier,
): SkeinServices['topics'] {
  const view = () => {
    const peer = holder.current;
    const topics = peer === null ? [] : topicViews(peer);
    return { sequence: changes.sequence, provenance: provenanceOf(peer), view: { topics } };
  };
  return {
    list: async () => {
      requirePeer(holder);
      return view();
    },
    watch: ({ signal }) => changes.watch(view, signal),
    publish: async ({ topic, body, order }, { signal }) => ({
      number: await requirePeer(holder).topics.publish(topic, body, order, signal),
    }),
    listeners: async ({ topic }) => {
      const { topics, membership } = requirePeer(holder);
      const machines = await topics.listeners.query(topic);
      return { machines: machines.map(({ node, count }) => ({ ...nodeRef(membership, node), count })) };
    },
    subscribe: ({ topic, sinceMs, from: number, cursor: resumed }, { signal }) => {
      let read = resumed;
      return fromEachPeer(holder, signal, async function* ({ topics, membership }, until) {
        const cursor = read ? new TopicCursor(read) : new TopicCursor(topics.cursorBeforeHistory(topic), Date.now());
        const start = (history: TopicHistory): number => {
          const first = history.end - history.items.length;
          if (read !== undefined) return first;
          const position = Math.min(
            sinceMs === 0 ? history.end : history.positionAtTime(Date.now() - sinceMs),
            number === undefined ? history.end : history.positionOfPost(number),
          );
          for (const skipped of history.items.slice(0, position - first)) cursor.advance(skipped);
          return position;
        };
        for await (const items of topics.listen(topic, start, until))
          for (const item of items) {
            if (item === 'listening') yield { type: 'listening', cursor: cursor.read };
            else if (typeof item === 'number') {
              cursor.dropped(item);
              yield { type: 'missed', sender: null, count: item };
            } else for (const delivered of cursor.advance(item)) yield toSubscriberEvent(membership, delivered);
          }
        read = cursor.read;
      });
    },
  };
}

function toSubscriberEvent(membership: MembershipSet, item: TopicHistoryItem): TopicEvent {
  const sender = nodeRef(membership, item.sender);
  if (item.type === 'missed') return { type: 'missed', sender, count: item.count };
  const { at, order, number, body, totalCount } = item;
  const source = sequenceSourceOf(item);
  return {
    type: 'post',
    sender,
    at,
    order,
    number,
    body,
    ...(source === undefined ? {} : { source }),
    ...(totalCount !== undefined && { cursor: totalCountFields(number, totalCount) }),
  };
}

function topicViews({ topics, membership }: TopicsDependencies): TopicView[] {
  const now = Date.now();
  return [...topics.histories]
    .flatMap(([name, { items }]): TopicView[] => {
      const posts = items.filter((item) => item.type === 'post');
      const last = posts.at(-1);
      if (last === undefined) return [];
      const perMinute = posts.filter(({ at }) => at > now - minuteMs).length;
      const { order, at: lastAt } = last;
      return [{ name, order, kept: posts.length, perMinute, lastAt, lastBy: nodeRef(membership, last.sender) }];
    })
    .sort((left, right) => right.lastAt - left.lastAt);
}
