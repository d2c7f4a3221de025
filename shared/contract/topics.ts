import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { topicOrders } from '../domain/topic-order.ts';
import { nodeRefSchema, procedure, viewOf, wallTimeSchema } from './base.ts';

const nameSchema = z
  .string()
  .check(z.minLength(1), z.maxLength(100), z.regex(/^[^\p{Cc}]*$/u, 'has no control characters'));
const orderSchema = z.enum(topicOrders);

export const topicSchema = z.object({
  name: z.string(),
  /** Of the latest post: whoever publishes chooses it. */
  order: orderSchema,
  /** Posts that this machine still has. */
  kept: z.number(),
  perMinute: z.number(),
  lastAt: wallTimeSchema,
  lastBy: nodeRefSchema,
});
export type Topic = z.infer<typeof topicSchema>;

/** How far a subscriber has read: the number of the last post from each `source`. */
const cursorSchema = z.record(z.string(), z.number());

export const topicNewsSchema = z.discriminatedUnion('type', [
  /** Comes first: what is told from now on is heard. */
  z.object({ type: z.literal('listening'), cursor: z.optional(cursorSchema) }),
  z.object({
    type: z.literal('post'),
    sender: nodeRefSchema,
    at: wallTimeSchema,
    order: orderSchema,
    /** In the order of its sender; of all, for the order `total`. */
    number: z.number(),
    /** The sequence that `number` belongs to; absent for the order `none`. */
    source: z.optional(z.string()),
    body: z.string(),
  }),
  /** So many posts are gone for good; null: of several senders, as this reader was too slow. */
  z.object({ type: z.literal('missed'), sender: z.nullable(nodeRefSchema), count: z.number() }),
]);
export type TopicNews = z.infer<typeof topicNewsSchema>;

const topicsViewSchema = z.object({ topics: z.array(topicSchema) });

/** Texts for whoever listens. Nobody has to, and nothing waits for a reader. */
export const topics = {
  list: procedure.output(viewOf(topicsViewSchema)),
  watch: procedure.output(eventIterator(viewOf(topicsViewSchema))),
  /**
   * The body has at most 12,000 characters, and at most 60,000 bytes as a JSON string, where most control characters take six. With
   * the order `total` it has at most 16,384 bytes in UTF-8.
   */
  publish: procedure
    .input(
      z.object({
        topic: nameSchema,
        body: z.string().check(z.maxLength(12_000)),
        order: z._default(orderSchema, 'sender'),
      }),
    )
    .output(z.object({ number: z.number() })),
  /** Machines on which somebody listens now, and how many programs and windows do. Those of an earlier version do not say. */
  listeners: procedure
    .input(z.object({ topic: nameSchema }))
    .output(z.object({ machines: z.array(z.object({ ...nodeRefSchema.shape, count: z.number() })) })),
  /**
   * What comes from now on, after all that is kept since `sinceMs` milliseconds ago, or since the first post with the number `from` or
   * a higher one.
   */
  subscribe: procedure
    .input(
      z.object({
        topic: nameSchema,
        sinceMs: z._default(z.int().check(z.gte(0)), 0),
        from: z.optional(z.int().check(z.gte(0))),
        /**
         * Resumes an earlier subscription, in place of `sinceMs` and `from`: the `cursor` of its `listening`, updated with the
         * `source` and `number` of each post since.
         */
        cursor: z.optional(cursorSchema),
      }),
    )
    .output(eventIterator(topicNewsSchema)),
};
