import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { topicOrders } from '../domain/topic-order.ts';
import { unicodeText, fencedFields, nodeRefSchema, procedure, viewOf, wallTimeSchema } from './common-schemas.ts';

const nameSchema = z
  .string()
  .check(z.minLength(1), z.maxLength(100), z.regex(/^[^\p{Cc}]*$/u, 'has no control characters'));
const orderSchema = z.enum(topicOrders);

export const topicSchema = z.object({
  name: z.string(),
  /** The ordering of the latest post; each publisher chooses its own. */
  order: orderSchema,
  /** The number of posts that this machine retains. */
  kept: z.number(),
  /** The posts that have entered this machine's history, and those that it had to skip. */
  received: z.number(),
  missed: z.number(),
  perMinute: z.number(),
  lastAt: wallTimeSchema,
  lastBy: nodeRefSchema,
});
export type Topic = z.infer<typeof topicSchema>;

/** How far a subscriber has read: the number of the last post from each `source`. */
const cursorSchema = z.record(z.string(), z.number());

export const topicEventSchema = z.discriminatedUnion('type', [
  /** The first event: the subscription is active, and receives everything published from now on. */
  z.object({ type: z.literal('listening'), cursor: cursorSchema }),
  z.object({
    type: z.literal('post'),
    /** Present in a subscription with `prefix`. */
    topic: z.optional(z.string()),
    sender: nodeRefSchema,
    at: wallTimeSchema,
    order: orderSchema,
    /** The sequence number per sender, or across all senders for the order `total`. */
    number: z.number(),
    /** The sequence that `number` belongs to; absent for the order `none`. */
    source: z.optional(z.string()),
    /** Further entries for the subscriber's cursor, with which missed posts of the order `total` are counted. */
    cursor: z.optional(cursorSchema),
    body: z.string(),
  }),
  /**
   * `count` posts were lost permanently, or are too old to be replayed. `sender` is null if they may have come from several
   * senders.
   */
  z.object({
    type: z.literal('missed'),
    topic: z.optional(z.string()),
    sender: z.nullable(nodeRefSchema),
    count: z.number(),
    /** Set if some of them may be older than the subscriber has asked for. */
    isUpperBound: z.optional(z.boolean()),
  }),
]);
export type TopicEvent = z.infer<typeof topicEventSchema>;

const topicsViewSchema = z.object({ topics: z.array(topicSchema) });

/** Publish/subscribe for text messages. A topic needs no subscribers, and publishers never wait for them. */
export const topics = {
  /** Lists the topics that this machine knows. */
  list: procedure.output(viewOf(topicsViewSchema)),
  /** Streams the list of topics whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(topicsViewSchema))),
  /**
   * Publishes a post on a topic. The body has at most 12,000 characters, and at most 60,000 bytes as a JSON string,
   * where most control characters take six. With the order `total` it has at most 16,384 bytes in UTF-8.
   */
  publish: procedure
    .input(
      z.object({
        topic: nameSchema,
        body: unicodeText(12_000),
        order: z._default(orderSchema, 'sender'),
        ...fencedFields,
      }),
    )
    .output(z.object({ number: z.number() })),
  /** Lists the machines that currently have subscribers, with the number of clients and windows on each. */
  listeners: procedure
    .input(z.object({ topic: nameSchema }))
    .output(z.object({ machines: z.array(z.object({ ...nodeRefSchema.shape, count: z.number() })) })),
  /**
   * Streams new posts, after replaying the retained ones from the last `sinceMs` milliseconds, or from the first post
   * whose number is at least `from`. A `missed` event counts the requested posts that are no longer retained.
   */
  subscribe: procedure
    .input(
      z.object({
        topic: nameSchema,
        /** Follows every topic whose name starts with `topic`, including new ones. */
        prefix: z.optional(z.boolean()),
        sinceMs: z._default(z.int().check(z.gte(0)), 0),
        from: z.optional(z.int().check(z.gte(0))),
        /**
         * Resumes an earlier subscription, in place of `sinceMs` and `from`: the `cursor` of its `listening`, updated with the
         * `source` and `number` of each post since.
         */
        cursor: z.optional(cursorSchema),
      }),
    )
    .output(eventIterator(topicEventSchema)),
};
