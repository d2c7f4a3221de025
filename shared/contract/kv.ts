import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import {
  unicodeText,
  fencedFields,
  nodeRefSchema,
  procedure,
  provenanceSchema,
  viewOf,
  wallTimeSchema,
} from './common-schemas.ts';

const keySchema = unicodeText(512).check(z.minLength(1));
const valueSchema = unicodeText(16_384);
const revisionSchema = z.int().check(z.gte(0));
const tokenSchema = z.int().check(z.gte(1));

/** The current state of a key. Revisions are log slots, so they order the changes of all keys. */
export const kvEntrySchema = z.object({
  key: z.string(),
  value: z.string(),
  created: z.number(),
  revision: z.number(),
  /** The number of puts since the key was created, including the first. */
  version: z.number(),
  /** The machine whose session the key is bound to; null for a persistent key. */
  endsWith: z.nullable(nodeRefSchema),
  by: nodeRefSchema,
  at: wallTimeSchema,
});
export type KvEntry = z.infer<typeof kvEntrySchema>;

export const kvChangeSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('put'), entry: kvEntrySchema }),
  z.object({
    type: z.literal('removed'),
    key: z.string(),
    revision: z.number(),
    cause: z.enum(['deleted', 'session-ended']),
    by: nodeRefSchema,
    at: wallTimeSchema,
  }),
]);
export type KvChange = z.infer<typeof kvChangeSchema>;

const relationSchema = z.enum(['equal', 'not-equal', 'less', 'greater']);

/**
 * A condition for a transaction's `then` branch. A missing key has revision, creation and version 0 and equals no
 * value.
 */
export const kvCompareSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('value'),
    key: keySchema,
    relation: z._default(z.enum(['equal', 'not-equal']), 'equal'),
    value: valueSchema,
  }),
  z.object({
    type: z.literal('revision'),
    key: keySchema,
    relation: z._default(relationSchema, 'equal'),
    revision: revisionSchema,
  }),
  z.object({
    type: z.literal('created'),
    key: keySchema,
    relation: z._default(relationSchema, 'equal'),
    revision: revisionSchema,
  }),
  z.object({
    type: z.literal('version'),
    key: keySchema,
    relation: z._default(relationSchema, 'equal'),
    version: revisionSchema,
  }),
  /** True if the lock is currently held with this fencing token, so a writer that lost its lock writes nothing. */
  z.object({ type: z.literal('lock'), name: z.string().check(z.minLength(1), z.maxLength(200)), token: tokenSchema }),
]);

export const kvOperationSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('put'),
    key: keySchema,
    value: valueSchema,
    /** The key is removed when this machine's current session ends. */
    withSession: z._default(z.boolean(), false),
  }),
  z.object({ type: z.literal('delete'), key: keySchema }),
  z.object({ type: z.literal('get'), key: keySchema }),
]);

const compares = z.array(kvCompareSchema).check(z.maxLength(64));
const operations = z.array(kvOperationSchema).check(z.maxLength(64));

export const kvTransactionSchema = z.object({
  compares: z._default(compares, []),
  thenOperations: z._default(operations, []),
  elseOperations: z._default(operations, []),
  ...fencedFields,
});
export type KvTransactionInput = z.input<typeof kvTransactionSchema>;

/** The result of one operation. `previous` is the revision that was replaced, or 0 if the key did not exist. */
export const kvOperationResultSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('put'), key: z.string(), previous: z.number(), version: z.number() }),
  z.object({ type: z.literal('deleted'), key: z.string(), previous: z.number() }),
  z.object({ type: z.literal('got'), key: z.string(), entry: z.nullable(kvEntrySchema) }),
]);

/**
 * With `stale`, the local copy is returned immediately with its age. Otherwise the read reflects every write completed
 * before it.
 */
const stale = z._default(z.boolean(), false);

const rangeFields = {
  /** Selects keys with this prefix. Cannot be combined with `from` or `to`. */
  prefix: z.optional(z.string().check(z.maxLength(512))),
  /** Start of the range, inclusive. */
  from: z.optional(z.string().check(z.maxLength(512))),
  /** End of the range, exclusive. */
  to: z.optional(z.string().check(z.maxLength(512))),
};

export const kvWatchFrameSchema = z.object({
  /** All changes up to this slot have been delivered; resume a watch from the next slot. */
  through: z.number(),
  /** In log order; a revision is never split across frames. Empty in the first frame of a watch that starts from now. */
  changes: z.array(kvChangeSchema),
});
export type KvWatchFrame = z.infer<typeof kvWatchFrameSchema>;

/** Values longer than 120 characters are shortened, and end with an ellipsis. */
const keysViewSchema = z.object({
  /** The first 200 keys, in code-unit order. */
  entries: z.array(kvEntrySchema),
  /** The number of keys, including those that are not listed. */
  total: z.number(),
  /** The last 50 changes since the subscription began, newest first. */
  changes: z.array(kvChangeSchema),
});
export type KeysView = z.infer<typeof keysViewSchema>;

export const kv = {
  /** Returns the value of a key. */
  get: procedure
    .input(z.object({ key: keySchema, stale }))
    .output(z.object({ entry: z.nullable(kvEntrySchema), provenance: provenanceSchema })),
  /** Lists the keys of a range in code-unit order. `next` is the start of the following page, or null at the end. */
  range: procedure
    .input(
      z.object({
        ...rangeFields,
        limit: z._default(z.int().check(z.gte(1), z.lte(1_000)), 100),
        /** Returns empty strings instead of the values. */
        keysOnly: z._default(z.boolean(), false),
        stale,
      }),
    )
    .output(
      z.object({
        entries: z.array(kvEntrySchema),
        /** The number of keys in the whole range. */
        total: z.number(),
        next: z.nullable(z.string()),
        provenance: provenanceSchema,
      }),
    ),
  /** Sets the value of a key. */
  put: procedure
    .input(
      z.object({ key: keySchema, value: valueSchema, withSession: z._default(z.boolean(), false), ...fencedFields }),
    )
    .output(z.object({ revision: z.number(), previous: z.number(), version: z.number() })),
  /**
   * Puts only if the key still has the given `revision` (0 for a missing key) or `expected` value (null for a missing
   * key). Otherwise fails with `precondition-failed`.
   */
  compareAndSet: procedure
    .input(
      z.object({
        key: keySchema,
        value: valueSchema,
        revision: z.optional(revisionSchema),
        expected: z.optional(z.nullable(valueSchema)),
        withSession: z._default(z.boolean(), false),
        ...fencedFields,
      }),
    )
    .output(z.object({ revision: z.number(), version: z.number() })),
  /**
   * Deletes a key. If `revision` is given, deletes only if the key still has that revision; otherwise fails with
   * `precondition-failed`.
   */
  delete: procedure
    .input(z.object({ key: keySchema, revision: z.optional(tokenSchema), ...fencedFields }))
    .output(z.object({ deleted: z.boolean(), revision: z.number() })),
  /** Operates atomically on several keys in one log entry; `succeeded` tells which branch was taken. */
  transact: procedure
    .input(kvTransactionSchema)
    .output(z.object({ succeeded: z.boolean(), revision: z.number(), answers: z.array(kvOperationResultSchema) })),
  /**
   * Streams every change in a range from `fromRevision` (default: now), without gaps. If those changes are no longer
   * retained, fails with `precondition-failed` and names the oldest available revision.
   */
  watch: procedure
    .input(z.object({ ...rangeFields, key: z.optional(keySchema), fromRevision: z.optional(tokenSchema) }))
    .output(eventIterator(kvWatchFrameSchema)),
  /**
   * Streams this machine's copy of the keys with a prefix, for display. Skein's own keys are listed only if the prefix
   * starts with `skein/` or `barrier/`.
   */
  watchKeys: procedure
    .input(z.object({ prefix: z._default(z.string().check(z.maxLength(512)), '') }))
    .output(eventIterator(viewOf(keysViewSchema))),
  /** Streams this machine's copy of one key whenever it changes. */
  watchOne: procedure
    .input(z.object({ key: keySchema }))
    .output(eventIterator(viewOf(z.object({ entry: z.nullable(kvEntrySchema) })))),
  /** Returns how full the store is, and the oldest revision a watch can start from. */
  usage: procedure.output(
    z.object({
      keys: z.number(),
      keysMax: z.number(),
      bytes: z.number(),
      bytesMax: z.number(),
      oldestRevision: z.number(),
      provenance: provenanceSchema,
    }),
  ),
};
