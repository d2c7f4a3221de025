import type { Topic as TopicView, TopicEvent } from '../../../shared/contract/topics.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { listAndWatch, type ChangeNotifier } from '../common/live-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { provenanceOf } from '../common/provenance.ts';
import type { Replica } from '../replica/replica.ts';
import { Subscription } from './subscription.ts';
import { sequenceSourceOf, totalCountFields } from './topic-cursor.ts';
import type { TopicHistoryItem } from './topic-history.ts';
import type { Topics } from './topics.ts';

const minuteMs = 60_000;

export interface TopicsDependencies {
  readonly clock: Clock;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly hints: Pick<PeerHints, 'dataAgeMs'>;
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
    return changes.frame(provenanceOf(peer), { topics });
  };
  return {
    ...listAndWatch(holder, changes, view),
    publish: async ({ topic, body, order }, call) => ({
      number: await requirePeer(holder).topics.publish(topic, body, order, call),
    }),
    listeners: async ({ topic }) => {
      const { topics, membership } = requirePeer(holder);
      const machines = await topics.subscriberCounts.query(topic);
      return { machines: machines.map(({ node, count }) => ({ ...nodeRef(membership, node), count })) };
    },
    subscribe: (request, { signal }) => {
      let { cursor } = request;
      return fromEachPeer(holder, signal, async function* ({ topics, membership, clock }, until) {
        const subscription = new Subscription({ ...request, cursor }, clock);
        const unsubscribe = topics.subscribe(subscription);
        try {
          yield { type: 'listening', cursor: subscription.cursor };
          for await (const batch of subscription.read(until))
            for (const [topic, item] of batch) yield toSubscriberEvent(membership, subscription, topic, item);
        } finally {
          unsubscribe();
        }
        cursor = subscription.cursor;
      });
    },
  };
}

function toSubscriberEvent(
  membership: MembershipSet,
  subscription: Subscription,
  topic: string,
  item: TopicHistoryItem | number,
): TopicEvent {
  // Only the subscriber of a family of topics needs the name.
  const topicField = subscription.request.prefix === true ? { topic } : {};
  if (typeof item === 'number') return { type: 'missed', ...topicField, sender: null, count: item };
  if (item.type === 'missed')
    return { ...item, ...topicField, sender: item.sender === null ? null : nodeRef(membership, item.sender) };
  const sender = nodeRef(membership, item.sender);
  const { at, order, number, body, totalCount } = item;
  const source = sequenceSourceOf(item);
  return {
    type: 'post',
    ...topicField,
    sender,
    at,
    order,
    number,
    body,
    ...(source === undefined ? {} : { source: subscription.keyOf(topic, source) }),
    ...(totalCount !== undefined && { cursor: subscription.cursorFields(topic, totalCountFields(number, totalCount)) }),
  };
}

function topicViews({ topics, membership, clock }: TopicsDependencies): TopicView[] {
  const now = clock.wall();
  return [...topics.histories]
    .flatMap(([name, { items, totals }]): TopicView[] => {
      const posts = items.filter((item) => item.type === 'post');
      // After a restart, the history has the posts in the order in which they were fetched.
      const last = posts.toSorted((one, other) => one.at - other.at).at(-1);
      if (last === undefined) return [];
      const perMinute = posts.filter(({ at }) => at > now - minuteMs).length;
      const { order, at: lastAt } = last;
      return [
        { name, order, kept: posts.length, ...totals, perMinute, lastAt, lastBy: nodeRef(membership, last.sender) },
      ];
    })
    .sort((left, right) => right.lastAt - left.lastAt);
}
