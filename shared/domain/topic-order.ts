import type { Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';

/**
 * Ordering guarantees for a topic's subscribers. `none`: posts are delivered as they arrive, and lost ones are not
 * recovered. `sender`: FIFO per sender. `causal`: also after every post that the sender had read. `total`: the same
 * order for all subscribers; needs a quorum.
 */
export const topicOrders = ['none', 'sender', 'causal', 'total'] as const;
export type TopicOrder = (typeof topicOrders)[number];

export const topicOrderLabels: Readonly<Record<TopicOrder, Text>> = {
  none: msg('messaging.unordered'),
  sender: msg('messaging.fifoOrder'),
  causal: msg('messaging.causalOrder'),
  total: msg('messaging.totalOrder'),
};
