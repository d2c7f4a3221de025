import { Readable } from 'node:stream';
import type { Topic as TopicView, TopicNews } from '../../../shared/contract/topics.ts';
import type { SkeinServices } from '../../api/services.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Changes } from '../common/live-view.ts';
import { nodeRef } from '../common/names.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { provenanceOf } from '../common/provenance.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { Replica } from '../log/replica.ts';
import { Cursor, sourceOf } from './cursor.ts';
import type { Shelf, Shown } from './shelf.ts';
import type { Topics } from './topics.ts';

const minuteMs = 60_000;
/** Posts buffered for a subscriber. In a burst they arrive faster than they are sent on, and would fall off the shelf unread. */
const readAheadMax = 4_000;

export interface TopicsDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly hints: Pick<PeerHints, 'coordinatorSilentMs'>;
  readonly topics: Topics;
}

/** Topics for people and scripts. */
export function createTopicsService(holder: PeerHolder<TopicsDependencies>, changes: Changes): SkeinServices['topics'] {
  const view = () => {
    const peer = holder.current;
    const topics = peer === null ? [] : topicsOf(peer);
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
      const machines = await topics.listeners.of(topic);
      return { machines: machines.map(({ node, count }) => ({ ...nodeRef(membership, node), count })) };
    },
    subscribe: ({ topic, sinceMs, from: number, cursor: resumed }, { signal }) => {
      let read = resumed;
      return fromEachPeer(holder, signal, async function* ({ topics, membership }, until) {
        const cursor = new Cursor(read);
        const start = (shelf: Shelf): number => {
          const first = shelf.end - shelf.items.length;
          if (read !== undefined) return first;
          const position = Math.min(
            sinceMs === 0 ? shelf.end : shelf.since(Date.now() - sinceMs),
            number === undefined ? shelf.end : shelf.fromPost(number),
          );
          for (const skipped of shelf.items.slice(0, position - first)) cursor.advance(skipped);
          return position;
        };
        const items = topics.listen(topic, start, until);
        for await (const item of Readable.from(items, { highWaterMark: readAheadMax }) as AsyncIterable<
          Shown | number | 'listening'
        >) {
          if (item === 'listening') yield { type: 'listening', cursor: cursor.read };
          else if (typeof item === 'number') yield { type: 'missed', sender: null, count: item };
          else for (const shown of cursor.advance(item)) yield newsOf(membership, shown);
        }
        read = cursor.read;
      });
    },
  };
}

function newsOf(membership: MembershipSet, item: Shown): TopicNews {
  const sender = nodeRef(membership, item.sender);
  if (item.type === 'missed') return { type: 'missed', sender, count: item.count };
  const { at, order, number, body } = item;
  const source = sourceOf(item);
  return { type: 'post', sender, at, order, number, body, ...(source === undefined ? {} : { source }) };
}

function topicsOf({ topics, membership }: TopicsDependencies): TopicView[] {
  const now = Date.now();
  return [...topics.shelves]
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
