import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import {
  unicodeText,
  fencedFields,
  nodeRefSchema,
  procedure,
  textSchema,
  viewOf,
  wallTimeSchema,
} from './common-schemas.ts';
import { listedMessagesMax } from '../domain/queue-limits.ts';

const nameSchema = z
  .string()
  .check(z.minLength(1), z.maxLength(200), z.regex(/^[^\p{Cc}]*$/u, 'has no control characters'));
const count = z.int().check(z.gte(0));
const delayMsMax = 30 * 24 * 3_600_000;

export const queueSchema = z.object({
  name: z.string(),
  /** Message counts by state. `resting` messages are delayed; `failed` ones wait for a user to retry or purge them. */
  ready: z.number(),
  taken: z.number(),
  resting: z.number(),
  failed: z.number(),
  /** Messages completed since the queue was created. */
  done: z.number(),
  /** The number of consumers waiting for a message. */
  waiting: z.number(),
  bytes: z.number(),
});
export type Queue = z.infer<typeof queueSchema>;

const messageSchema = z.object({
  id: z.number(),
  /** For a large message, only its first line; empty if the message is not text. */
  body: z.string(),
  /** The full size, if `body` is not the whole message. */
  bytes: z.optional(z.number()),
  state: z.enum(['ready', 'taken', 'resting', 'failed']),
  /** The machine that is currently processing the message. */
  taker: z.nullable(nodeRefSchema),
  priority: z.number(),
  key: z.string(),
  tries: z.number(),
  triesMax: z.number(),
  /** Why the last try failed. */
  reason: textSchema,
  by: nodeRefSchema,
  at: wallTimeSchema,
});
export type QueueMessage = z.infer<typeof messageSchema>;

const takenSchema = z.object({
  id: z.number(),
  /** Pass this token to `settle`, because the message may have gone to another consumer by then. */
  token: z.number(),
  body: z.string(),
  /**
   * For a message above 1 MiB or not text: a read-only file with the whole message, valid until it is settled. `body`
   * is then its first line.
   */
  file: z.optional(z.string()),
  /** `body` is a line. Add a newline if you pass it to a command. */
  isLine: z.optional(z.boolean()),
  tries: z.number(),
  by: nodeRefSchema,
  at: wallTimeSchema,
  /** The `SKEIN_TREE` value for a guarded process, as with locks. */
  mark: z.string(),
  /**
   * This is the last try and the previous consumer died on the message: process no other message in the same process
   * meanwhile.
   */
  alone: z.optional(z.boolean()),
});
export type TakenMessage = z.infer<typeof takenSchema>;

const outcomeSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('done') }),
  z.object({
    type: z.literal('back'),
    /** A program was missing. If that happens twice, the message goes to the end of the queue. */
    lacksProgram: z.optional(z.boolean()),
  }),
  z.object({ type: z.literal('failed'), reason: z.string().check(z.maxLength(400)) }),
]);
export type MessageOutcome = z.infer<typeof outcomeSchema>;

const queuesViewSchema = z.object({ queues: z.array(queueSchema) });

const showSchema = z.object({
  queue: nameSchema,
  limit: z._default(z.int().check(z.gte(1), z.lte(listedMessagesMax)), 100),
});

/** Durable work queues. Every machine stores the messages, and each is committed by a majority. */
export const queues = {
  /** Lists the queues with their message counts. */
  list: procedure.output(viewOf(queuesViewSchema)),
  /** Streams the list of queues whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(queuesViewSchema))),
  /** Lists a queue's messages, oldest first, up to `limit` per state. */
  show: procedure.input(showSchema).output(z.object({ queue: queueSchema, messages: z.array(messageSchema) })),
  /** Streams this machine's copy of a queue's messages whenever it changes. `queue` is null while there is no such queue. */
  watchOne: procedure
    .input(showSchema)
    .output(eventIterator(viewOf(z.object({ queue: z.nullable(queueSchema), messages: z.array(messageSchema) })))),
  /** Enqueues the messages atomically and in order. Returns how many were new; a message with a known key is skipped. */
  put: procedure
    .input(
      z.object({
        queue: nameSchema,
        messages: z
          .array(
            z.object({
              body: z._default(unicodeText(1_048_576), ''),
              /** `body` is a line, so a command reads it with a newline at its end. */
              isLine: z.optional(z.boolean()),
              /** Absolute path of a local file to use as the message, up to 1 GiB of arbitrary bytes; `body` is then ignored. */
              file: z.optional(z.string().check(z.minLength(1), z.maxLength(4_096))),
              priority: z._default(z.int().check(z.gte(0), z.lte(9)), 0),
              key: z._default(z.string().check(z.maxLength(200)), ''),
              retries: z._default(count.check(z.lte(100)), 5),
              delayMs: z._default(count.check(z.lte(delayMsMax)), 0),
            }),
          )
          .check(z.minLength(1), z.maxLength(64)),
        ...fencedFields,
      }),
    )
    .output(z.object({ count: z.number() })),
  /**
   * Streams messages one at a time, each after the previous one is settled. When the subscription ends, an unsettled
   * message is requeued, counting as a failed try if `begin` was called for it. For a client without `callsBegin`, the
   * try counts as failed from the third time that it abandons the same message as the first of a subscription.
   */
  take: procedure
    .input(z.object({ queue: nameSchema, callsBegin: z._default(z.boolean(), false) }))
    .output(eventIterator(takenSchema)),
  /**
   * Reports that processing of a message starts. With `guard`, the node kills the processes that carry its `mark`, and
   * the process tree of `pid`, before the message can go to another consumer; call it before starting the process, and
   * again with the `pid`. Fails with `precondition-failed` if this client no longer holds the message: wait for the
   * next one.
   */
  begin: procedure
    .input(
      z.object({
        queue: nameSchema,
        id: count,
        token: count,
        guard: z._default(z.boolean(), false),
        pid: z.optional(z.int().check(z.gte(2))),
      }),
    )
    .output(z.object({})),
  /**
   * Reports the outcome of a message. Fails with `precondition-failed` if the message has since gone to another
   * consumer.
   */
  settle: procedure
    .input(
      z.object({
        queue: nameSchema,
        id: count,
        token: count,
        outcome: outcomeSchema,
      }),
    )
    .output(z.object({})),
  /** Deletes all messages that no consumer holds, or only the failed ones. An empty queue is removed. */
  purge: procedure
    .input(z.object({ queue: nameSchema, failedOnly: z._default(z.boolean(), false), ...fencedFields }))
    .output(z.object({ count: z.number() })),
  /** Deletes one message, unless a consumer holds it. */
  remove: procedure
    .input(z.object({ queue: nameSchema, id: count, ...fencedFields }))
    .output(z.object({ count: z.number() })),
  /** Requeues the failed messages in `ids`, or all failed messages. */
  retry: procedure
    .input(z.object({ queue: nameSchema, ids: z.optional(z.array(count).check(z.maxLength(1_000))), ...fencedFields }))
    .output(z.object({ count: z.number() })),
};
