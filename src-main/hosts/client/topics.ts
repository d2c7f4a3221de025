import type { TopicEvent as NodeEvent } from '../../../shared/contract/topics.ts';
import type { Contract } from './contract.ts';
import type { Skein, TopicEvent } from './skein.ts';

export const createTopics = (api: Contract): Pick<Skein, 'publish' | 'subscribe'> => ({
  async publish(topic, body, { signal, ...options } = {}) {
    await api.topics.publish({ ...options, topic, body }, { signal });
  },
  subscribe: async (topic, { signal, ...start } = {}) =>
    eventsOf(await api.topics.subscribe({ ...start, topic }, { signal }), topic),
});

async function* eventsOf(events: AsyncIterable<NodeEvent>, name: string): AsyncGenerator<TopicEvent, void, void> {
  for await (const event of events) {
    if (event.type === 'listening') continue;
    const { topic = name } = event;
    if (event.type === 'post')
      yield { type: 'post', topic, from: event.sender.name, at: new Date(event.at), body: event.body };
    else {
      const { sender, count, isUpperBound } = event;
      yield {
        type: 'missed',
        topic,
        from: sender?.name ?? null,
        count,
        ...(isUpperBound === true && { isUpperBound }),
      };
    }
  }
}
