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

const boxName = z
  .string()
  .check(z.minLength(1), z.maxLength(200), z.regex(/^[^\p{Cc}]*$/u, 'has no control characters'));
const id = z.int().check(z.gte(1));

export const mailboxSchema = z.object({
  name: z.string(),
  messages: z.number(),
  bytes: z.number(),
  oldestAt: wallTimeSchema,
  /** Message counts per sender. */
  from: z.array(z.object({ machine: nodeRefSchema, messages: z.number() })),
  /** Whether a client is currently reading the mailbox. */
  isRead: z.boolean(),
});
export type Mailbox = z.infer<typeof mailboxSchema>;

export const outgoingMessageSchema = z.object({
  id: z.number(),
  to: nodeRefSchema,
  box: z.string(),
  /** The first 200 characters of the body, with an ellipsis if it is longer. */
  preview: z.optional(z.string()),
  bytes: z.number(),
  at: wallTimeSchema,
  /** No delivery is attempted, usually because the recipient is not in the swarm. It resumes if the recipient joins again. */
  isGivenUp: z.boolean(),
  /** Why the message is still undelivered; empty while it is in transit. */
  reason: textSchema,
});
export type OutgoingMessage = z.infer<typeof outgoingMessageSchema>;

const mailViewSchema = z.object({
  /** This machine's non-empty mailboxes. */
  boxes: z.array(mailboxSchema),
  /** Messages not yet delivered to other machines, oldest first. */
  outbox: z.array(outgoingMessageSchema),
});
export type MailView = z.infer<typeof mailViewSchema>;

const messageSchema = z.object({
  id: z.number(),
  from: nodeRefSchema,
  /** When the message arrived on this machine. */
  at: wallTimeSchema,
  body: z.string(),
  /** `body` is a line. Add a newline if you pass it to a command. */
  isLine: z.optional(z.boolean()),
});
export type MailMessage = z.infer<typeof messageSchema>;

export const mailEventSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('message'), ...messageSchema.shape }),
  /** The mailbox is currently empty. */
  z.object({ type: z.literal('empty') }),
  /** Another client is reading this mailbox; this client is next. */
  z.object({ type: z.literal('behind') }),
]);

const showSchema = z.object({
  box: boxName,
  limit: z._default(z.int().check(z.gte(1), z.lte(1_000)), 100),
  newestFirst: z._default(z.boolean(), false),
});
const messagesSchema = z.object({ messages: z.array(messageSchema) });

/** Messages between clients, addressed to a named machine, which stores them until they are read. */
export const mail = {
  /** Lists this machine's mailboxes and its outbox. */
  list: procedure.output(viewOf(mailViewSchema)),
  /** Streams the mailboxes and the outbox whenever they change. */
  watch: procedure.output(eventIterator(viewOf(mailViewSchema))),
  /**
   * Sends a message to a mailbox on a machine. Returns `arrived: true` once the message is on the recipient's disk. If
   * that is not possible now, returns false and delivers the message later; with `wait`, returns only after delivery.
   * If the recipient refuses the message, the call fails and the message is dropped.
   */
  send: procedure
    .input(
      z.object({
        to: z.string().check(z.minLength(1), z.maxLength(200)),
        box: boxName,
        body: unicodeText(65_536),
        /** `body` is a line, so a command reads it with a newline at its end. */
        isLine: z.optional(z.boolean()),
        wait: z._default(z.boolean(), false),
        /** Idempotency key: sending again to this mailbox with the same key does not create a second message. */
        key: z.optional(unicodeText(200).check(z.minLength(1))),
        ...fencedFields,
      }),
    )
    .output(z.object({ id: z.number(), arrived: z.boolean(), reason: textSchema })),
  /** Withdraws a message from the outbox, where it otherwise stays until it is delivered. */
  withdraw: procedure.input(z.object({ id, ...fencedFields })).output(z.object({})),
  /** Lists messages without removing them: either the next to be read, or the newest. */
  show: procedure.input(showSchema).output(messagesSchema),
  /** Streams the messages of `show` whenever they change. */
  watchOne: procedure.input(showSchema).output(eventIterator(viewOf(messagesSchema))),
  /**
   * Streams messages one at a time, each after the previous one is confirmed. An unconfirmed message is redelivered to
   * the next reader.
   */
  read: procedure.input(z.object({ box: boxName })).output(eventIterator(mailEventSchema)),
  /** Acknowledges and deletes a message. Idempotent. */
  confirm: procedure.input(z.object({ id })).output(z.object({})),
  /** Deletes one message, or all messages in the mailbox. */
  clear: procedure
    .input(z.object({ box: boxName, id: z.optional(id), ...fencedFields }))
    .output(z.object({ count: z.number() })),
};
