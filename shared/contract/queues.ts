import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { nodeRefSchema, procedure, viewOf, wallTimeSchema } from './base.ts';

const nameSchema = z
  .string()
  .check(z.minLength(1), z.maxLength(200), z.regex(/^[^\p{Cc}]*$/u, 'has no control characters'));
const count = z.int().check(z.gte(0));
const delayMsMax = 30 * 24 * 3_600_000;

export const queueSchema = z.object({
  name: z.string(),
  /** Messages by where they are; `resting` ones wait for their time, `failed` ones for a person. */
  ready: z.number(),
  taken: z.number(),
  resting: z.number(),
  failed: z.number(),
  /** Since it was made. */
  done: z.number(),
  /** Programs that wait for a message. */
  waiting: z.number(),
  bytes: z.number(),
});
export type Queue = z.infer<typeof queueSchema>;

const messageSchema = z.object({
  id: z.number(),
  /** Of a large message its first line; empty where it is no text. */
  body: z.string(),
  /** How large it is, where `body` is not all of it. */
  bytes: z.optional(z.number()),
  state: z.enum(['ready', 'taken', 'resting', 'failed']),
  /** Who has it now. */
  taker: z.nullable(nodeRefSchema),
  priority: z.number(),
  key: z.string(),
  tries: z.number(),
  triesMax: z.number(),
  /** Why the last try came to nothing. */
  reason: z.string(),
  by: nodeRefSchema,
  at: wallTimeSchema,
});
export type QueueMessage = z.infer<typeof messageSchema>;

const takenSchema = z.object({
  id: z.number(),
  /** To be given back with `settle`: somebody else may have the message by then. */
  token: z.number(),
  body: z.string(),
  /** Where all of it lies until it is settled, to be read only, if it is above 1 MiB or no text: then `body` is its first line. */
  file: z.optional(z.string()),
  tries: z.number(),
  by: nodeRefSchema,
  at: wallTimeSchema,
  /** For `SKEIN_TREE` of a guarded process, as with locks. Absent on nodes that do not have `begin`. */
  mark: z.optional(z.string()),
  /** Its last try, and the one before died with its taker: work on no other message in the same process meanwhile. */
  alone: z.optional(z.boolean()),
});
export type TakenMessage = z.infer<typeof takenSchema>;

const outcomeSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('done') }),
  z.object({ type: z.literal('back') }),
  z.object({ type: z.literal('failed'), reason: z.string().check(z.maxLength(400)) }),
]);
export type MessageOutcome = z.infer<typeof outcomeSchema>;

const queuesViewSchema = z.object({ queues: z.array(queueSchema) });

/** Messages that wait until a program has dealt with them. Every machine keeps them; a majority has agreed on each. */
export const queues = {
  list: procedure.output(viewOf(queuesViewSchema)),
  watch: procedure.output(eventIterator(viewOf(queuesViewSchema))),
  /** The messages of one queue, the oldest first, up to `limit` of each state. */
  show: procedure
    .input(z.object({ queue: nameSchema, limit: z._default(z.int().check(z.gte(1), z.lte(1_000)), 100) }))
    .output(z.object({ queue: queueSchema, messages: z.array(messageSchema) })),
  /** All or none, in their order. Answers how many were new: a message whose key is known is passed over. */
  put: procedure
    .input(
      z.object({
        queue: nameSchema,
        messages: z
          .array(
            z.object({
              body: z._default(z.string().check(z.maxLength(1_048_576)), ''),
              /** Path of a file of this machine that is the message, up to 1 GiB of any bytes; `body` is passed over. */
              file: z.optional(z.string().check(z.minLength(1), z.maxLength(4_096))),
              priority: z._default(z.int().check(z.gte(0), z.lte(9)), 0),
              key: z._default(z.string().check(z.maxLength(200)), ''),
              retries: z._default(count.check(z.lte(100)), 5),
              delayMs: z._default(count.check(z.lte(delayMsMax)), 0),
            }),
          )
          .check(z.minLength(1), z.maxLength(64)),
      }),
    )
    .output(z.object({ count: z.number() })),
  /**
   * One message after the other, each when the one before is settled, until the subscription ends. Then an unsettled message goes
   * back, as a failed try if `begin` was called for it. For a client without `callsBegin`, the try fails from the third time that
   * it abandons the same message as the first of a subscription.
   */
  take: procedure
    .input(z.object({ queue: nameSchema, callsBegin: z._default(z.boolean(), false) }))
    .output(eventIterator(takenSchema)),
  /**
   * Says that work on a message begins. With `guard` the node ends the processes that carry its `mark`, and the process tree of `pid`,
   * before the message can go to another taker; call it before starting the process, and again with the `pid`. Fails as
   * `precondition-failed` where the message is no longer this client's: wait for the next one.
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
  /** What came of a message. Fails as `precondition-failed` where it has been given to somebody else since. */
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
  /** Takes away all that nobody has, or only what failed; an empty queue goes. */
  purge: procedure
    .input(z.object({ queue: nameSchema, failedOnly: z._default(z.boolean(), false) }))
    .output(z.object({ count: z.number() })),
  /** Gives failed messages another turn: these, or all. */
  retry: procedure
    .input(z.object({ queue: nameSchema, ids: z.optional(z.array(count).check(z.maxLength(1_000))) }))
    .output(z.object({ count: z.number() })),
};
