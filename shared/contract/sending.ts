import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { userTransferStates, transferTextCharsMax } from '../domain/user-transfer.ts';
import { fencedFields, nodeRefSchema, procedure, textSchema, viewOf, wallTimeSchema } from './common-schemas.ts';
import { uploadIdSchema } from './uploads.ts';

export const userTransferSchema = z.object({
  /** Unique on this machine only. */
  id: z.number(),
  /** True if the transfer comes from `machine`, false if it goes there. */
  incoming: z.boolean(),
  machine: nodeRefSchema,
  at: wallTimeSchema,
  /** The message; null if files are sent. */
  text: z.nullable(z.string()),
  /** The first few files and folders that the sender selected, and their total number. */
  names: z.array(z.string()),
  nameCount: z.number(),
  /** The number of files, including those inside folders. */
  fileCount: z.number(),
  bytes: z.number(),
  state: z.enum(userTransferStates),
  /** Bytes transferred so far. */
  arrived: z.number(),
  bytesPerSecond: z.number(),
  /** Sentences about problems or anything else worth knowing; normally empty. */
  note: textSchema,
  /** The local paths of the received files and folders. */
  paths: z.array(z.string()),
  /** Whether the user of this machine has seen the incoming transfer. */
  seen: z.boolean(),
});
export type UserTransfer = z.infer<typeof userTransferSchema>;

const sendingViewSchema = z.object({
  /** The transfers, newest first. */
  parcels: z.array(userTransferSchema),
  /** Machines whose files are accepted without asking. */
  always: z.array(nodeRefSchema),
});
export type SendingView = z.infer<typeof sendingViewSchema>;

const machineText = z.string().check(z.minLength(1), z.maxLength(200));
const pathText = z.string().check(z.minLength(1), z.maxLength(4_096));
const selected = z.object({ id: z.number() });

const contentSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('text'), text: z.string().check(z.minLength(1), z.maxLength(transferTextCharsMax)) }),
  z.object({
    type: z.literal('files'),
    /** The folder that relative paths and patterns are resolved against. */
    cwd: pathText,
    paths: z.array(pathText).check(z.minLength(1), z.maxLength(10_000)),
    /** The name that a single file gets on the recipient. */
    name: z.optional(
      z.string().check(z.minLength(1), z.maxLength(255), z.regex(/^(?!\.{1,2}$)[^/\0]+$/, 'is no name for a file')),
    ),
  }),
  /** Files uploaded from a browser; see `uploads.ts`. */
  z.object({ type: z.literal('upload'), upload: uploadIdSchema }),
]);

/** Sends files and text to the users of other machines. */
export const sending = {
  /** Lists incoming and outgoing transfers. */
  list: procedure.output(viewOf(sendingViewSchema)),
  /** Streams the list of transfers whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(sendingViewSchema))),
  /**
   * Sends files or a text to another machine. Returns once the transfer has started; use `watch` to follow it. Without
   * `wait`, fails if the recipient is offline.
   */
  send: procedure
    .input(z.object({ to: machineText, content: contentSchema, wait: z._default(z.boolean(), false), ...fencedFields }))
    .output(selected),
  /** Accepts a transfer request; with `always`, also all future requests from the same sender. */
  accept: procedure
    .input(z.object({ id: z.number(), always: z._default(z.boolean(), false), ...fencedFields }))
    .output(selected),
  /** Declines a transfer request. */
  decline: procedure.input(z.extend(selected, fencedFields)).output(selected),
  /** Cancels a transfer in progress. */
  cancel: procedure.input(z.extend(selected, fencedFields)).output(selected),
  /** Marks an incoming transfer as seen. */
  see: procedure.input(selected).output(selected),
  /** Removes a finished transfer from the list. Received files stay on disk. */
  forget: procedure.input(z.extend(selected, fencedFields)).output(selected),
  /** Sets whether files from a machine are accepted without asking. */
  trust: procedure
    .input(z.object({ machine: machineText, always: z.boolean(), ...fencedFields }))
    .output(z.object({ always: z.array(nodeRefSchema) })),
};
